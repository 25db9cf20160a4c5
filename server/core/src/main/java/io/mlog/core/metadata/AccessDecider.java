package io.mlog.core.metadata;

import io.mlog.core.access.AccessImage;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLimits;
import io.mlog.core.metadata.image.MetadataRecord;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import java.util.List;

/** Decides changes of users, roles, ACLs and quotas: all edits of a command, or none. */
final class AccessDecider {
    private AccessDecider() {}

    static Decision change(MetadataImage image, MetadataCommand.ChangeAccess command) {
        LevelDecider.require(image, command.level());
        if (command.onlyWithoutUsers() && !image.access().users().isEmpty()) {
            return Decision.accept(List.of());
        }
        within("changes in one request", command.edits().size(), MetadataLimits.CHANGES_AT_ONCE);
        AccessImage after = image.access().with(command.edits());
        within("users", after.users().size(), MetadataLimits.USERS);
        within("ACLs", after.acls().size(), MetadataLimits.ACLS);
        within("members of roles", after.members().size(), MetadataLimits.ROLE_MEMBERS);
        within("users and clients with quotas", after.quotas().size(), MetadataLimits.USERS);
        return Decision.accept(List.of(new MetadataRecord.AccessChanged(command.edits())));
    }

    static void within(String what, int count, int most) {
        if (count > most) {
            throw new MlogException(
                    ErrorCode.POLICY_VIOLATION,
                    "the request would result in %d %s; the limit is %d"
                            .formatted(count, what, most));
        }
    }
}
