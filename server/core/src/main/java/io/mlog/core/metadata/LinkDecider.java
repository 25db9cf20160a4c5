package io.mlog.core.metadata;

import io.mlog.core.access.AccessEdit;
import io.mlog.core.access.AccessImage;
import io.mlog.core.metadata.command.LinkStep;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.ImageReplay;
import io.mlog.core.metadata.image.Link;
import io.mlog.core.metadata.image.LinkState;
import io.mlog.core.metadata.image.LinkedTopic;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.MetadataLimits;
import io.mlog.core.metadata.image.MetadataRecord;
import io.mlog.core.metadata.image.ProducerIdRange;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.QuotaEntity;
import io.mlog.model.QuotaKey;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Decides the steps that concern a whole cluster link, and passes on those for one topic. */
final class LinkDecider {
    private LinkDecider() {}

    static Decision change(MetadataImage before, MetadataCommand.ChangeLink command) {
        LevelDecider.require(before, MetadataLevel.LINKS);
        AccessDecider.within(
                "changes in one request", command.steps().size(), MetadataLimits.CHANGES_AT_ONCE);
        List<MetadataRecord> all = new ArrayList<>();
        MetadataImage image = before;
        for (LinkStep step : command.steps()) {
            List<MetadataRecord> records = decide(image, step);
            all.addAll(records);
            image = ImageReplay.replay(image, records);
        }
        return Decision.accept(all);
    }

    private static List<MetadataRecord> decide(MetadataImage image, LinkStep step) {
        return switch (step) {
            case LinkStep.Create(var link) -> create(RestoreDecider.unlessRestoring(image), link);
            case LinkStep.Alter(var expected, var next) -> alter(image, expected, next);
            case LinkStep.Delete delete -> delete(image, delete);
            case LinkStep.CopyAccess copy -> copyAccess(image, copy);
            case LinkStep.MoveGroups move -> moveGroups(image, move);
            case LinkStep.AddTopic add -> LinkedTopicDecider.add(image, add);
            case LinkStep.AdoptTopic adopt -> LinkedTopicDecider.adopt(image, adopt);
            case LinkStep.FenceFor fence -> LinkedTopicDecider.fence(image, fence);
            case LinkStep.UnfenceFor unfence -> LinkedTopicDecider.unfence(image, unfence);
            case LinkStep.Sync sync -> LinkedTopicDecider.sync(image, sync);
            case LinkStep.Transition transition ->
                    new LinkTransitions(image, transition.topic()).decide(transition);
        };
    }

    private static List<MetadataRecord> create(MetadataImage image, Link link) {
        Link present = image.links().byName().get(link.name());
        if (link.equals(present)) {
            return List.of();
        }
        if (present != null) {
            throw rejection(
                    "link '%s' already exists: change it with mlog link alter, or choose another name"
                            .formatted(link.name()));
        }
        if (link.sourceClusterId().equals(image.clusterId())) {
            throw rejection(
                    "the source has the ID of this cluster, %s: a cluster cannot be linked to itself"
                            .formatted(image.clusterId()));
        }
        AccessDecider.within("links", image.links().byName().size() + 1, MetadataLimits.LINKS);
        return List.of(
                new MetadataRecord.ProducerIdsAllocated(ProducerIdRange.nextOwn(image)),
                new MetadataRecord.LinkChanged(checked(link)));
    }

    private static List<MetadataRecord> alter(MetadataImage image, Link expected, Link next) {
        Link present = image.links().existing(next.name());
        if (present.equals(next)) {
            return List.of();
        }
        if (!present.equals(expected)) {
            throw rejection(
                    "link '%s' was changed by another request: repeat the command"
                            .formatted(next.name()));
        }
        if (!next.sourceClusterId().equals(present.sourceClusterId())) {
            throw rejection(
                    "link '%s' copies from cluster %s: create another link for cluster %s"
                            .formatted(
                                    next.name(),
                                    present.sourceClusterId(),
                                    next.sourceClusterId()));
        }
        return List.of(new MetadataRecord.LinkChanged(checked(next)));
    }

    private static Link checked(Link link) {
        if (!link.name().matches("\\w[\\w.-]{0,248}")) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    "a link name must have 1 to 249 of the characters a-z A-Z 0-9 . _ - and must not begin with . or -");
        }
        if (link.bootstrap().isEmpty() || link.sourceClusterId().isEmpty()) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    "a link needs the address and the cluster ID of its source");
        }
        if (link.bytesPerSecond() < 0) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    "the bandwidth limit is %d, but must not be negative"
                            .formatted(link.bytesPerSecond()));
        }
        AccessDecider.within(
                "characters of addresses, patterns, properties and certificates",
                link.texts().mapToInt(String::length).sum(),
                MetadataLimits.LINK_LENGTH);
        return link;
    }

    private static List<MetadataRecord> delete(MetadataImage image, LinkStep.Delete step) {
        if (image.links().link(step.link()).isEmpty()) {
            return List.of();
        }
        List<MetadataRecord> records = new ArrayList<>();
        for (TopicImage topic : image.topicsInOrder()) {
            LinkedTopic linked = image.links().topics().get(topic.id());
            if (linked == null || !linked.link().equals(step.link())) {
                continue;
            }
            LinkedTopicDecider.requireNoSwitch(image, topic, "link '%s'".formatted(step.link()));
            if (linked.state() != LinkState.FOLLOWING) {
                records.addAll(LinkedTopicDecider.nextEpochs(topic, 0));
            } else if (step.deleteFollowing()) {
                if (DeletionProtection.covers(image, topic)) {
                    // The request has not named the topic, and ACLs may hide it.
                    throw rejection(
                            "link '%s' copies a topic that has deletion.protection=true: first remove the protection, or keep the topics with a cutover or a failover"
                                    .formatted(step.link()));
                }
                records.addAll(
                        TopicDecider.delete(
                                        image,
                                        new MetadataCommand.DeleteTopic(topic.name(), topic.id()))
                                .orThrow());
            } else {
                throw rejection(
                        "link '%1$s' still copies topic '%2$s': to keep the topic, first run mlog link cutover %1$s or mlog link failover %1$s"
                                .formatted(step.link(), topic.name()));
            }
        }
        records.add(new MetadataRecord.LinkDeleted(step.link()));
        return List.copyOf(records);
    }

    private static List<MetadataRecord> copyAccess(MetadataImage image, LinkStep.CopyAccess step) {
        AccessImage copied = image.links().copiedBy(image.links().existing(step.link()).name());
        List<AccessEdit> applied = new ArrayList<>();
        List<AccessEdit> recorded = new ArrayList<>();
        for (AccessEdit edit : step.edits()) {
            if (!isLocal(image.access(), copied, edit)) {
                applied.add(edit);
                recorded.add(edit);
            } else if (edit instanceof AccessEdit.RemoveQuota) {
                recorded.add(edit);
            }
        }
        List<MetadataRecord> records =
                new ArrayList<>(
                        AccessDecider.change(
                                        image, new MetadataCommand.ChangeAccess(applied, false))
                                .orThrow());
        records.add(new MetadataRecord.AccessCopied(step.link(), recorded));
        return records;
    }

    /** Whether the edit concerns an entry that the link has not set. */
    private static boolean isLocal(AccessImage present, AccessImage copied, AccessEdit edit) {
        return switch (edit) {
            case AccessEdit.AddAcl(var acl) -> present.acls().contains(acl);
            case AccessEdit.RemoveAcl(var acl) -> !copied.acls().contains(acl);
            case AccessEdit.SetQuota set -> isLocalQuota(present, copied, set.entity(), set.key());
            case AccessEdit.RemoveQuota(var entity, var key) ->
                    isLocalQuota(present, copied, entity, key);
            case AccessEdit.SetCredential _,
                    AccessEdit.RemoveCredential _,
                    AccessEdit.AddMember _,
                    AccessEdit.RemoveMember _ ->
                    true;
        };
    }

    private static boolean isLocalQuota(
            AccessImage present, AccessImage copied, QuotaEntity entity, QuotaKey key) {
        Double value = present.quotas().getOrDefault(entity, Map.of()).get(key);
        return value != null
                && !value.equals(copied.quotas().getOrDefault(entity, Map.of()).get(key));
    }

    private static List<MetadataRecord> moveGroups(MetadataImage image, LinkStep.MoveGroups step) {
        Set<String> groups =
                new HashSet<>(
                        image.links().movedGroupsOf(image.links().existing(step.link()).name()));
        groups.removeAll(step.remove());
        groups.addAll(step.add());
        AccessDecider.within("moved groups", groups.size(), MetadataLimits.MOVED_GROUPS);
        return List.of(new MetadataRecord.GroupsMoved(step.link(), groups));
    }

    static MlogException rejection(String reason) {
        return new MlogException(ErrorCode.POLICY_VIOLATION, reason);
    }
}
