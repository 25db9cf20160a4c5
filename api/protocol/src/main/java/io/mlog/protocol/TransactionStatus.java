package io.mlog.protocol;

import io.mlog.model.TopicPartition;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;

/**
 * A transactional id with its latest transaction, as its coordinator knows it.
 *
 * @param state Empty, Ongoing, PrepareCommit, PrepareAbort, CompleteCommit or CompleteAbort
 * @param startMs when the transaction began, ms since the epoch; empty before the first one
 * @param timeoutMs the time after its start at which an ongoing transaction is aborted
 * @param partitions the partitions in the open transaction
 */
public record TransactionStatus(
        String transactionalId,
        String coordinatorNodeId,
        String state,
        long producerId,
        int producerEpoch,
        OptionalLong startMs,
        int timeoutMs,
        List<TopicPartition> partitions) {
    public TransactionStatus {
        partitions = List.copyOf(partitions);
    }

    /** When it will be aborted, ms since the epoch; empty unless it is ongoing. */
    public OptionalLong timesOutAtMs() {
        return state.equals("Ongoing") && startMs.isPresent()
                ? OptionalLong.of(startMs.getAsLong() + timeoutMs)
                : OptionalLong.empty();
    }

    static TransactionStatus read(JsonReader in) throws IOException {
        in.object();
        String transactionalId = null;
        String coordinatorNodeId = null;
        String state = null;
        Long producerId = null;
        Integer producerEpoch = null;
        OptionalLong startMs = OptionalLong.empty();
        Integer timeoutMs = null;
        List<TopicPartition> partitions = null;
        for (String field = in.nextField(); field != null; field = in.nextField()) {
            switch (field) {
                case "transactionalId" -> transactionalId = in.string();
                case "coordinatorNodeId" -> coordinatorNodeId = in.string();
                case "state" -> state = in.string();
                case "producerId" -> producerId = in.int64();
                case "producerEpoch" -> producerEpoch = in.int32(0, Integer.MAX_VALUE);
                case "startMs" -> startMs = in.optionalInt64();
                case "timeoutMs" -> timeoutMs = in.int32(0, Integer.MAX_VALUE);
                case "partitions" -> partitions = in.list(PartitionField::read);
                default -> in.skip();
            }
        }
        return new TransactionStatus(
                in.required("transactionalId", transactionalId),
                in.required("coordinatorNodeId", coordinatorNodeId),
                in.required("state", state),
                in.required("producerId", producerId),
                in.required("producerEpoch", producerEpoch),
                startMs,
                in.required("timeoutMs", timeoutMs),
                in.required("partitions", partitions));
    }

    static void write(JsonWriter out, TransactionStatus element) throws IOException {
        out.beginObject();
        out.string("transactionalId", element.transactionalId);
        out.string("coordinatorNodeId", element.coordinatorNodeId);
        out.string("state", element.state);
        out.number("producerId", element.producerId);
        out.number("producerEpoch", element.producerEpoch);
        out.numberOrNull("startMs", element.startMs);
        out.number("timeoutMs", element.timeoutMs);
        out.list("partitions", element.partitions, PartitionField::write);
        out.endObject();
    }
}
