package io.mlog.protocol;

import io.mlog.model.AccessCheck;
import io.mlog.model.TopicPartition;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;

/**
 * Rebuilds an empty cluster from a backup in its remote store. Repeat the request on the controller
 * until {@code phase} is done. Repeat a dry run with its {@code backupIndex} while {@code
 * unchecked} is above 0.
 */
public final class RestoreCluster {
    private RestoreCluster() {}

    /** The phases of a restore. */
    public enum Phase {
        /** Nothing has been changed. */
        PLANNED,
        /** The topics are being created, and the cluster is closed to writes. */
        CREATING,
        /** The leaders are rebuilding their logs. */
        LOADING,
        /** Every partition is served. */
        DONE;

        private String word() {
            return name().toLowerCase(Locale.ROOT);
        }

        @Codec
        static void write(JsonWriter out, Phase phase) throws IOException {
            out.value(phase.word());
        }

        @Codec
        static Phase read(JsonReader in) throws IOException {
            return in.oneOf(values(), Phase::word);
        }
    }

    /**
     * The request.
     *
     * @param from the brokers' {@code remote-store}, optionally followed by a slash and the ID of
     *     the source cluster
     * @param dryRun whether to return the plan and change nothing
     * @param backupIndex the backup that a plan has named; empty for the newest intact one
     * @param takeOver declares that the source never runs again, so that its backups and unused
     *     objects are deleted
     * @param withoutUsers whether to leave out the users, who need the source's cluster key
     * @param withoutRecords the topics, and single partitions as {@code TOPIC:PARTITION}, that are
     *     restored without their records
     */
    @Sent(to = Destination.CONTROLLER, impact = Impact.IDEMPOTENT_CHANGE)
    public record Request(
            String from,
            @OmitDefault boolean dryRun,
            OptionalLong backupIndex,
            @OmitDefault boolean takeOver,
            @OmitDefault boolean withoutUsers,
            @OmitDefault List<String> withoutRecords)
            implements RpcRequest<Response> {
        public Request {
            withoutRecords = List.copyOf(withoutRecords);
        }

        @Override
        public void authorize(AccessCheck access) {
            access.requireAccessAdmin("restore a backup, which contains users and ACLs");
        }
    }

    /**
     * The plan or the progress.
     *
     * @param source the ID of the cluster that wrote the backup
     * @param completed the number of partitions that have passed the present phase
     * @param topics only after a dry run, until all topics are created
     * @param unchecked the partitions whose objects a dry run has not checked yet; repeat it with
     *     {@code backupIndex} to continue
     * @param incomplete the partitions in which a dry run found missing or unreadable objects
     */
    public record Response(
            String source,
            long backupIndex,
            long backupAgeMs,
            Phase phase,
            int partitions,
            int completed,
            @OmitDefault boolean takenOver,
            @OmitDefault List<Topic> topics,
            @OmitDefault List<String> warnings,
            @OmitDefault int unchecked,
            @OmitDefault int incomplete)
            implements RpcResponse {
        public Response {
            topics = List.copyOf(topics);
            warnings = List.copyOf(warnings);
        }
    }

    /**
     * A topic of the backup.
     *
     * @param withRecords false if the topic comes back empty
     * @param bytes the size of its records in the remote store
     * @param uploadAgeMs the time since its last upload; empty if there was none
     * @param leftOut the partitions that come back empty although {@code withRecords} is true
     */
    public record Topic(
            String name,
            int partitions,
            boolean withRecords,
            long bytes,
            OptionalLong uploadAgeMs,
            @OmitDefault List<TopicPartition> leftOut) {
        public Topic {
            leftOut = List.copyOf(leftOut);
        }
    }
}
