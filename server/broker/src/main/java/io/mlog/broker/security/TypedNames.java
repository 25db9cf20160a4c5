package io.mlog.broker.security;

import io.mlog.model.Acl;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.QuotaEntity;
import io.mlog.model.ResourceType;
import java.util.regex.Pattern;

/**
 * Rejects a name that looks right in a list, but would not match what its author means. The methods
 * throw INVALID_REQUEST.
 */
final class TypedNames {
    /** Characters that a copy from a file, a document or a web page brings along. */
    private static final Pattern INVISIBLE =
            Pattern.compile("[\\u00AD\\u200B\\u200E\\u200F\\u2060\\uFEFF]");

    private static final Pattern UNUSUAL_SPACE = Pattern.compile("[\\p{Zs}&&[^ ]]");

    private TypedNames() {}

    static String visible(String name) {
        return UNUSUAL_SPACE.matcher(INVISIBLE.matcher(name).replaceAll("")).replaceAll(" ");
    }

    static void require(String what, String name) {
        if (!name.equals(visible(name).strip())) {
            throw invalid(
                    "the %s '%s' has a space at an end, a no-break space or an invisible character, so type it again: '%s'"
                            .formatted(what, name, visible(name).strip()));
        }
    }

    /** The ACLs of topics also apply to schema subjects, which can have any other character. */
    static void requireResource(Acl acl) {
        String name = acl.name();
        require(acl.prefixed() ? "resource prefix" : "resource name", name);
        boolean isTopic = acl.resourceType() == ResourceType.TOPIC;
        if (name.equals(Acl.ANY) ? acl.prefixed() : isTopic && name.contains(Acl.ANY)) {
            throw invalid(
                    "invalid wildcard in '%s': use '*' alone for all names, or a prefix without '*'"
                            .formatted(name));
        }
        if (isTopic && name.contains(",")) {
            throw invalid(
                    "'%s' would match no topic, because it contains a comma: add an ACL for each topic"
                            .formatted(name));
        }
    }

    static void requireEntity(QuotaEntity entity) {
        entity.clientId().ifPresent(clientId -> require("client ID", clientId));
        if (entity.user().filter(Acl.ANY::equals).isPresent()) {
            throw invalid(
                    "the user name '*' would match no client, because quotas have no wildcard: set the quota of the default user");
        }
    }

    private static MlogException invalid(String why) {
        return new MlogException(ErrorCode.INVALID_REQUEST, why);
    }
}
