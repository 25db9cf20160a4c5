package io.mlog.core.metadata.command;

import io.mlog.core.metadata.image.AssignmentOrigin;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.model.TopicId;
import java.util.List;
import java.util.Map;

/** One step of a {@link MetadataCommand.Restore}. Repeating a step changes nothing. */
public sealed interface RestoreStep {

    /**
     * Closes an empty cluster to writes, and deletes the group state that early clients caused.
     *
     * @param ancestors the clusters that the source had taken over
     * @param nextProducerId above every producer ID that the source may have assigned
     * @param unused topics without records, which are deleted instead of blocking the restore
     */
    record Begin(
            long backupTimeMs, List<String> ancestors, long nextProducerId, List<TopicId> unused)
            implements RestoreStep {
        public Begin {
            ancestors = List.copyOf(ancestors);
            unused = List.copyOf(unused);
        }
    }

    /**
     * Creates a topic together with its remote logs, so that no leader ever starts without them.
     *
     * @param replicas the replication factor in the source; lowered to the number of brokers
     * @param factor who chose it; unknown below metadata version 13
     * @param leaderEpoch the first one of every partition
     * @param logs one for each partition; those of the largest topic fit into one command
     */
    record Topic(
            String name,
            TopicId id,
            int replicas,
            AssignmentOrigin.Factor factor,
            Map<String, String> configs,
            int leaderEpoch,
            List<RemoteLog> logs)
            implements RestoreStep {
        public Topic {
            configs = Map.copyOf(configs);
            logs = List.copyOf(logs);
        }
    }

    /** Opens the cluster to writes. */
    record Finish() implements RestoreStep {}

    /** Declares that the source never runs again, so that its unused objects may be deleted. */
    record TakeOver() implements RestoreStep {}
}
