package io.mlog.core.access;

import io.mlog.model.Acl;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Principals;
import io.mlog.model.QuotaEntity;
import io.mlog.model.QuotaKey;
import io.mlog.model.RoleMember;
import io.mlog.model.ScramMechanism;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One change of users, roles, ACLs or quotas. Applying it twice is the same as once. Constructors
 * refuse with {@link MlogException}.
 */
public sealed interface AccessEdit {
    /** Longest name of a user or client, in characters. */
    int NAME_LENGTH = 255;

    /** Whether a broker needs the metadata version of groups and roles to read this edit. */
    default boolean namesGroupOrRole() {
        return switch (this) {
            case AddAcl(var acl) -> !Principals.isWellFormed(acl.principal());
            case RemoveAcl(var acl) -> !Principals.isWellFormed(acl.principal());
            case AddMember _, RemoveMember _ -> true;
            case SetCredential _, RemoveCredential _, SetQuota _, RemoveQuota _ -> false;
        };
    }

    /** Adds a member to a role; the first one creates the role. */
    record AddMember(RoleMember member) implements AccessEdit {}

    /** Removes a member; the role is removed with its last one. */
    record RemoveMember(RoleMember member) implements AccessEdit {}

    /** Adds a rule. */
    record AddAcl(Acl acl) implements AccessEdit {}

    /** Removes a rule. */
    record RemoveAcl(Acl acl) implements AccessEdit {}

    /** Sets a user's credential for its mechanism; the first one makes the user. */
    record SetCredential(String user, Credential credential) implements AccessEdit {
        public SetCredential {
            if (user.isEmpty()
                    || user.length() > NAME_LENGTH
                    || user.chars().anyMatch(Character::isISOControl)) {
                throw new MlogException(
                        ErrorCode.UNACCEPTABLE_CREDENTIAL,
                        "a user name must have 1 to %d characters and no control characters"
                                .formatted(NAME_LENGTH));
            }
            if (Principals.isReserved(user)) {
                throw new MlogException(
                        ErrorCode.UNACCEPTABLE_CREDENTIAL,
                        "the name '%s' is reserved: choose another".formatted(user));
            }
        }
    }

    /** Removes a user's credential; the user goes with the last one. */
    record RemoveCredential(String user, ScramMechanism mechanism) implements AccessEdit {}

    /** Sets a quota. */
    record SetQuota(QuotaEntity entity, QuotaKey key, double value) implements AccessEdit {
        public SetQuota {
            if (!Double.isFinite(value) || value <= 0) {
                throw new MlogException(
                        ErrorCode.INVALID_REQUEST,
                        "%s is %s; it must be above 0".formatted(key.kafkaName(), value));
            }
            if (Stream.of(entity.user(), entity.clientId())
                    .flatMap(Optional::stream)
                    .anyMatch(name -> name.isEmpty() || name.length() > NAME_LENGTH)) {
                throw new MlogException(
                        ErrorCode.INVALID_REQUEST,
                        "the names in a quota must have 1 to %d characters".formatted(NAME_LENGTH));
            }
        }
    }

    /** Removes a quota. */
    record RemoveQuota(QuotaEntity entity, QuotaKey key) implements AccessEdit {}
}
