package io.mlog.protocol;

import io.mlog.model.Operation;
import io.mlog.model.TopicId;
import java.util.List;
import java.util.Optional;

/**
 * Turns an entry of ListDeletedTopics into a topic again. Send a dry run first, to learn whether
 * records are missing. Any broker responds, and repeating the request changes nothing.
 */
public final class UndeleteTopic {
    private UndeleteTopic() {}

    /**
     * The request.
     *
     * @param topic the former name
     * @param topicId the entry; required if several entries have that name
     * @param newName by default, the former name for a deleted topic whose name is free, and
     *     otherwise a free name such as {@code orders-undeleted}
     * @param acceptedWarnings the {@code warnings} of a dry run. Any other warning rejects the
     *     request with POLICY_VIOLATION.
     * @param reclaimName whether the topic gets its former name, also if it is already back under
     *     another one. A topic that has the name is renamed, such as to {@code orders-displaced}.
     */
    @Sent(to = Destination.ANY_BROKER, impact = Impact.IDEMPOTENT_CHANGE)
    // The service checks CREATE on a name that it chooses.
    @Requires.Topic(Operation.READ)
    @Requires.ClusterOrTopic(value = Operation.CREATE, field = "newName")
    public record Request(
            String topic,
            Optional<TopicId> topicId,
            Optional<String> newName,
            @OmitDefault List<String> acceptedWarnings,
            @OmitDefault boolean dryRun,
            @OmitDefault boolean reclaimName)
            implements RpcRequest<Response> {
        public Request {
            acceptedWarnings = List.copyOf(acceptedWarnings);
        }

        /** A request that renames no topic. */
        public Request(
                String topic,
                Optional<TopicId> topicId,
                Optional<String> newName,
                List<String> acceptedWarnings,
                boolean dryRun) {
            this(topic, topicId, newName, acceptedWarnings, dryRun, false);
        }
    }

    /**
     * The plan or its result.
     *
     * @param topic the former name
     * @param done whether the topic exists now, through this request or an earlier one
     * @param warnings the committed records that do not come back or may not, and other risks, as
     *     sentences
     * @param waitingFor what the partitions without a leader wait for, as sentences
     * @param notes for how long retention spares the records, as sentences
     */
    public record Response(
            String topic,
            TopicId topicId,
            String newName,
            int partitions,
            boolean done,
            @OmitDefault List<String> warnings,
            @OmitDefault List<String> waitingFor,
            @OmitDefault List<String> notes)
            implements RpcResponse {
        public Response {
            warnings = List.copyOf(warnings);
            waitingFor = List.copyOf(waitingFor);
            notes = List.copyOf(notes);
        }

        /** A response without notes. */
        public Response(
                String topic,
                TopicId topicId,
                String newName,
                int partitions,
                boolean done,
                List<String> warnings,
                List<String> waitingFor) {
            this(topic, topicId, newName, partitions, done, warnings, waitingFor, List.of());
        }

        /** The same response with other notes. */
        public Response withNotes(List<String> others) {
            return new Response(
                    topic, topicId, newName, partitions, done, warnings, waitingFor, others);
        }
    }
}
