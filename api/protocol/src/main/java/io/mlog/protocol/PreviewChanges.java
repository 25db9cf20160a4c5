package io.mlog.protocol;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * Estimates which records a set of changes would delete, and changes nothing. Each broker counts
 * the partitions that it leads, so send the request to all brokers and add up the effects that have
 * the same {@code topic} and {@code kind}. Invalid changes have no effect. The request fails with
 * POLICY_VIOLATION if {@code deletion.protection} would reject a change.
 */
public final class PreviewChanges {
    private PreviewChanges() {}

    /**
     * The intended changes.
     *
     * @param deleteTopics the topics to delete
     * @param permanently whether the deleted topics are also discarded
     * @param deleteRecords for each partition, the first offset to keep
     * @param settings new values of broker settings; no value (null in JSON) removes one
     * @param node the broker whose settings change; all brokers if it is missing
     */
    @Sent(to = Destination.EACH_BROKER, impact = Impact.READ)
    @Requires.Nothing("The handler omits what the caller may not see.")
    public record Request(
            @OmitDefault List<String> deleteTopics,
            @OmitDefault boolean permanently,
            @OmitDefault List<Alteration> alterTopics,
            @OmitDefault List<PartitionOffset> deleteRecords,
            @Default Map<String, Optional<String>> settings,
            Optional<String> node)
            implements RpcRequest<Response> {
        public Request {
            deleteTopics = List.copyOf(deleteTopics);
            alterTopics = List.copyOf(alterTopics);
            deleteRecords = List.copyOf(deleteRecords);
            settings = Map.copyOf(settings);
        }

        /** Previews the deletion of a topic. */
        public static Request ofDeletion(String topic, boolean permanently) {
            return new Request(
                    List.of(topic), permanently, List.of(), List.of(), Map.of(), Optional.empty());
        }

        /** Previews a change of a topic's configs or partition count. */
        public static Request of(AlterTopic.Request change) {
            Alteration only = new Alteration(change.topic(), change.partitions(), change.configs());
            return new Request(
                    List.of(), false, List.of(only), List.of(), Map.of(), Optional.empty());
        }

        /** Previews the deletion of the records below these offsets. */
        public static Request ofRecords(List<PartitionOffset> before) {
            return new Request(List.of(), false, List.of(), before, Map.of(), Optional.empty());
        }

        /** Previews a change of the settings of one broker, or of all brokers. */
        public static Request ofSettings(
                Optional<String> node, Map<String, Optional<String>> settings) {
            return new Request(List.of(), false, List.of(), List.of(), settings, node);
        }
    }

    /**
     * A change of a topic.
     *
     * @param partitions the new total number of partitions
     * @param configs new values by name; no value (null in JSON) removes one
     */
    public record Alteration(
            String topic,
            @Between(min = 1) OptionalInt partitions,
            @Default Map<String, Optional<String>> configs) {
        public Alteration {
            configs = Map.copyOf(configs);
        }
    }

    /**
     * The effects, with the counts of this broker.
     *
     * @param settings what the changed settings do, as sentences that name no topic
     * @param restricted whether ACLs may hide effects from the client. A topic needs DESCRIBE, and
     *     the effects of its configs also need DESCRIBE_CONFIGS.
     */
    public record Response(
            @Default List<Effect> effects,
            @OmitDefault List<String> settings,
            @OmitDefault boolean restricted)
            implements RpcResponse {
        public Response {
            effects = List.copyOf(effects);
            settings = List.copyOf(settings);
        }
    }

    /**
     * One way in which the changes affect the records of a topic.
     *
     * @param kind {@code topic}, {@code records}, {@code retention} or {@code tiering} if the
     *     counted records are deleted; {@code compaction} if some of them are; {@code keys} if
     *     their keys move to other partitions; {@code risk} if nothing is deleted now
     * @param reason what happens, with durations in words
     * @param partitions the number of partitions to count
     * @param counted the number of partitions that the counts include; the others are unknown
     * @param records an estimate, which includes transaction markers and compacted records
     * @param localBytes their estimated size on the disks of the leaders
     * @param remoteBytes their estimated size in the remote store
     * @param undoMs for how long the deletion can be undone; missing if it cannot
     * @param undo a sentence that says for how long, or why not; empty if nothing is deleted
     */
    public record Effect(
            String topic,
            String kind,
            String reason,
            int partitions,
            int counted,
            long records,
            long localBytes,
            long remoteBytes,
            OptionalLong undoMs,
            @OmitDefault String undo) {}
}
