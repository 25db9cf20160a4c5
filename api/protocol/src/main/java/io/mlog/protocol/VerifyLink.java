package io.mlog.protocol;

import io.mlog.model.Operation;
import java.util.List;
import java.util.Optional;

/**
 * Compares the records and group offsets of a link with its source, for about a second. Send it to
 * the controller, and repeat it with each response's {@code cursor} until there is none.
 */
public final class VerifyLink {
    private VerifyLink() {}

    /**
     * The request.
     *
     * @param topics regular expressions for whole topic names; empty for all topics of the link
     */
    @Sent(to = Destination.CONTROLLER, impact = Impact.READ)
    @Requires.Cluster(Operation.ALTER)
    public record Request(String link, @OmitDefault List<String> topics, Optional<String> cursor)
            implements RpcRequest<Response> {
        public Request {
            topics = List.copyOf(topics);
        }
    }

    /**
     * What was compared.
     *
     * @param records the records that are equal in both clusters, without transaction markers
     * @param compacted the records of compacted topics that only one cluster still has
     * @param undecided the part of {@code compacted} that may be differences, because the
     *     controller had no memory to look for later records with their keys
     * @param differences a sentence for each partition, topic or group that differs
     * @param notes sentences about what was skipped, or differs as expected
     */
    public record Response(
            int partitions,
            long records,
            @OmitDefault long compacted,
            @OmitDefault long undecided,
            int groups,
            @OmitDefault List<String> differences,
            @OmitDefault List<String> notes,
            Optional<String> cursor)
            implements RpcResponse {
        public Response {
            differences = List.copyOf(differences);
            notes = List.copyOf(notes);
        }
    }
}
