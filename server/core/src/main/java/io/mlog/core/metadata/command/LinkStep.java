package io.mlog.core.metadata.command;

import io.mlog.core.access.AccessEdit;
import io.mlog.core.metadata.image.Link;
import io.mlog.core.metadata.image.LinkedTopic;
import io.mlog.core.metadata.image.LinkedTopic.Fence;
import io.mlog.core.metadata.image.LinkedTopic.Truncation;
import io.mlog.model.TopicId;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * One step of a {@link MetadataCommand.ChangeLink}. Repeating a step changes nothing. {@link
 * io.mlog.core.metadata.image.LinkState} lists the transitions.
 */
public sealed interface LinkStep {
    /** Creates a link, and moves the cluster to its own range of producer IDs. */
    record Create(Link link) implements LinkStep {}

    /** Replaces a definition; rejected if it is neither of the two. Name and source must stay. */
    record Alter(Link expected, Link next) implements LinkStep {}

    /**
     * Deletes a link. Its promoted and rolled-back topics become ordinary topics. Rejected during a
     * cutover, a failover or a rollback.
     *
     * @param deleteFollowing whether FOLLOWING topics are deleted; otherwise they cause a rejection
     */
    record Delete(String link, boolean deleteFollowing) implements LinkStep {}

    /**
     * Changes ACLs and quotas, and records which ones the link has added. An edit of an entry that
     * was created or changed locally is ignored.
     */
    record CopyAccess(String link, List<AccessEdit> edits) implements LinkStep {
        public CopyAccess {
            edits = List.copyOf(edits);
        }
    }

    /** Changes {@link io.mlog.core.metadata.image.LinksImage#movedGroups}. */
    record MoveGroups(String link, Set<String> add, Set<String> remove) implements LinkStep {
        public MoveGroups {
            add = Set.copyOf(add);
            remove = Set.copyOf(remove);
        }
    }

    /**
     * Creates a FOLLOWING topic with the source's ID and the default replication factor.
     *
     * @param sourceEpoch the highest leader epoch of the topic on the source
     */
    record AddTopic(
            String link,
            String name,
            TopicId topic,
            int partitions,
            Map<String, String> configs,
            int sourceEpoch)
            implements LinkStep {
        public AddTopic {
            configs = Map.copyOf(configs);
        }
    }

    /** Makes an existing topic follow the source's topic of the same ID, and removes its fence. */
    record AdoptTopic(String link, TopicId topic, int sourceEpoch) implements LinkStep {}

    /** Fences a topic of this cluster for the cutover to another cluster. */
    record FenceFor(TopicId topic, String clusterId) implements LinkStep {}

    /** Lifts a fence; rejected if another cluster has set the fence. */
    record UnfenceFor(TopicId topic, String clusterId) implements LinkStep {}

    /** A step of the background work. It is ignored unless the topic is still FOLLOWING. */
    sealed interface Sync extends LinkStep {
        TopicId topic();
    }

    /** Raises the number of partitions to {@code total}. */
    record AddPartitions(TopicId topic, int total, int sourceEpoch) implements Sync {}

    /** Sets these configs, and keeps the topic's other configs. */
    record SetConfigs(TopicId topic, Map<String, String> configs) implements Sync {
        public SetConfigs {
            configs = Map.copyOf(configs);
        }
    }

    /** Restores the margin of each partition for which {@link LinkedTopic#needsHigherEpoch}. */
    record RaiseEpoch(TopicId topic, int sourceEpoch) implements Sync {}

    /** Stops a partition; ignored if it is not being copied, or has another leader epoch. */
    record Stop(TopicId topic, int partition, int leaderEpoch, LinkedTopic.Stop stop)
            implements Sync {}

    /** Removes the stops of a topic. A leader stops its partition again if the cause remains. */
    record Resume(TopicId topic) implements Sync {}

    /** A step that an operator has requested. It is rejected if the topic is in the wrong state. */
    sealed interface Transition extends LinkStep {
        TopicId topic();
    }

    /** Truncates partitions of a FOLLOWING topic, and removes their stops. */
    record Recopy(TopicId topic, Map<Integer, Truncation> partitions) implements Transition {
        public Recopy {
            partitions = Map.copyOf(partitions);
        }
    }

    /** Precedes the fence on the source. An existing record stays, as it has the original state. */
    record RecordFence(TopicId topic, Fence fence) implements Transition {}

    /** Follows the removal of the fence from the source. */
    record ClearFence(TopicId topic) implements Transition {}

    /**
     * Promotes a FOLLOWING topic; rejected if a partition is stopped or is being truncated.
     *
     * @param offsets the source's end offset of every partition
     * @param fenced whether the cutover relies on a fence, whose record must then still exist
     */
    record CutOver(TopicId topic, List<Long> offsets, boolean fenced) implements Transition {
        public CutOver {
            offsets = List.copyOf(offsets);
        }
    }

    /** Ends the copying without the source; rejected if a partition is being truncated. */
    record BeginFailover(TopicId topic) implements Transition {}

    /** Promotes a topic whose leaders have committed their gaps, which end at {@code offsets}. */
    record FinishFailover(TopicId topic, List<Long> offsets) implements Transition {
        public FinishFailover {
            offsets = List.copyOf(offsets);
        }
    }

    /** Fences a PROMOTED topic. */
    record BeginRollback(TopicId topic) implements Transition {}

    /** Makes a FENCED topic writable again. */
    record AbortRollback(TopicId topic) implements Transition {}

    /** Sets {@link LinkedTopic#returnedOffsets} of a PROMOTED topic. */
    record RecordReturned(TopicId topic, List<Long> offsets) implements Transition {
        public RecordReturned {
            offsets = List.copyOf(offsets);
        }
    }

    /** Records that the source has all records of a FENCED topic. */
    record FinishRollback(TopicId topic) implements Transition {}
}
