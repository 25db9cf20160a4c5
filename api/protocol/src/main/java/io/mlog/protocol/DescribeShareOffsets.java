package io.mlog.protocol;

import io.mlog.model.Operation;
import java.util.List;

/**
 * Returns a share group's start offset in each partition, or -1 if no member has fetched from it.
 */
public final class DescribeShareOffsets {
    private DescribeShareOffsets() {}

    /** The request. */
    @Sent(to = Destination.COORDINATOR, impact = Impact.READ)
    @Requires.Group(Operation.DESCRIBE)
    public record Request(String group) implements RpcRequest<Response> {}

    /** The partitions that the caller may describe, by topic and number. */
    public record Response(List<StartOffset> partitions) implements RpcResponse {
        public Response {
            partitions = List.copyOf(partitions);
        }
    }

    /**
     * The group's position in a partition.
     *
     * @param startOffset all records before it are finished; -1 if no member has fetched yet
     */
    public record StartOffset(String topic, int partition, @Between(min = -1) long startOffset) {}
}
