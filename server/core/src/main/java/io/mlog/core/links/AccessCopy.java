package io.mlog.core.links;

import io.mlog.core.access.AccessEdit;
import io.mlog.core.access.AccessImage;
import io.mlog.core.metadata.image.LinkState;
import io.mlog.core.metadata.image.LinkedTopic;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.Acl;
import io.mlog.model.Operation;
import io.mlog.model.Principals;
import io.mlog.model.QuotaEntity;
import io.mlog.model.QuotaKey;
import io.mlog.model.ResourceType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which ACLs and quotas a link adds and removes. Entries that were created locally stay.
 */
public final class AccessCopy {
    private AccessCopy() {}

    /** The copying ends when the last topic of the link is promoted. */
    public static boolean continues(MetadataImage image, String link) {
        List<LinkedTopic> topics = image.links().topicsOf(link);
        return topics.isEmpty()
                ? !image.links().deletedTopics().containsValue(link)
                : topics.stream().anyMatch(topic -> topic.state() == LinkState.FOLLOWING);
    }

    /**
     * Whether the link may add or remove this ACL. The ACLs that name one local topic follow the
     * source only while the topic does, and has no fence there. For an unknown topic, denying WRITE
     * to all users may be the fence of an earlier cutover.
     */
    public static boolean follows(MetadataImage image, String link, Acl acl) {
        // Revoking access to the retired source must not lock out the clients that have moved.
        if (acl.resourceType() != ResourceType.TOPIC) {
            boolean restricts = acl.allow() == image.access().acls().contains(acl);
            return !restricts
                    || acl.resourceType() == ResourceType.CLUSTER
                    || !usesPromotedTopic(image, link, acl.principal());
        }
        if (acl.prefixed() || acl.name().equals(Acl.ANY)) {
            return !matchesPromotedTopic(image, link, acl);
        }
        Optional<TopicImage> local = image.topic(acl.name());
        return local.isEmpty()
                ? acl.allow()
                        || acl.operation() != Operation.WRITE
                        || !acl.principal().equals(Acl.ANY_USER)
                : image.links()
                        .topic(local.get().id())
                        .filter(topic ->
                                topic.link().equals(link)
                                        && topic.state() == LinkState.FOLLOWING
                                        && topic.sourceFence().isEmpty())
                        .isPresent();
    }

    private static boolean usesPromotedTopic(MetadataImage image, String link, String principal) {
        return image.access().acls().stream()
                .filter(acl -> acl.allow() && acl.resourceType() == ResourceType.TOPIC)
                .filter(acl ->
                        principal.equals(acl.principal())
                                || hasUnknownUsers(principal)
                                || hasUnknownUsers(acl.principal()))
                .anyMatch(acl -> matchesPromotedTopic(image, link, acl));
    }

    /** Any user may be in a group, and through it in a role. */
    private static boolean hasUnknownUsers(String principal) {
        return principal.equals(Acl.ANY_USER) || !Principals.isWellFormed(principal);
    }

    private static boolean matchesPromotedTopic(MetadataImage image, String link, Acl acl) {
        return image.links().topicsOf(link).stream()
                .filter(topic -> topic.state() == LinkState.PROMOTED)
                .flatMap(topic -> image.topic(topic.id()).stream())
                .anyMatch(topic ->
                        acl.prefixed()
                                ? topic.name().startsWith(acl.name())
                                : acl.name().equals(Acl.ANY) || acl.name().equals(topic.name()));
    }

    /** The edits that restrict come first, so that a partial result never allows too much. */
    public static List<AccessEdit> acls(
            Set<Acl> source, Set<Acl> local, Set<Acl> copied, Predicate<Acl> follows) {
        List<AccessEdit> restricting = new ArrayList<>();
        List<AccessEdit> allowing = new ArrayList<>();
        for (Acl acl : source) {
            if (!local.contains(acl) && follows.test(acl)) {
                (acl.allow() ? allowing : restricting).add(new AccessEdit.AddAcl(acl));
            }
        }
        for (Acl acl : copied) {
            if (!source.contains(acl) && follows.test(acl)) {
                (acl.allow() ? restricting : allowing).add(new AccessEdit.RemoveAcl(acl));
            }
        }
        return Stream.concat(restricting.stream(), allowing.stream()).toList();
    }

    /** A quota with another value than the copied one was set locally. */
    public static List<AccessEdit> quotas(
            AccessImage source, AccessImage local, AccessImage copied) {
        List<AccessEdit> edits = new ArrayList<>();
        source.quotas()
                .forEach((entity, values) ->
                        values.forEach((key, value) -> {
                            Double here = value(local, entity, key);
                            if (here == null
                                    || (!here.equals(value)
                                            && here.equals(value(copied, entity, key)))) {
                                edits.add(new AccessEdit.SetQuota(entity, key, value));
                            }
                        }));
        copied.quotas()
                .forEach((entity, values) ->
                        values.forEach((key, value) -> {
                            if (value(source, entity, key) == null
                                    && value.equals(value(local, entity, key))) {
                                edits.add(new AccessEdit.RemoveQuota(entity, key));
                            }
                        }));
        return edits;
    }

    private static @Nullable Double value(AccessImage image, QuotaEntity entity, QuotaKey key) {
        return image.quotas().getOrDefault(entity, Map.of()).get(key);
    }
}
