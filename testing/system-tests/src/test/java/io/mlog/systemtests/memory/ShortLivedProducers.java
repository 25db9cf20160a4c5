package io.mlog.systemtests.memory;

import io.mlog.records.Codec;
import io.mlog.records.RecordBatchBuilder;
import io.mlog.systemtests.harness.RawConnection;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ByteBufferAccessor;

/** Idempotent producers that each write one record to every partition, as pipelined requests. */
public final class ShortLivedProducers {
    private static final short VERSION = 8;
    private static final int IN_FLIGHT = 16;

    /**
     * Counts of batches. {@code rejected} is for lack of memory, {@code failed} any other error.
     */
    public record Result(long accepted, long rejected, long failed, String lastError) {}

    private ShortLivedProducers() {}

    /** Sends sequence 0 of {@code count} producer ids, beginning with {@code firstId}. */
    public static Result write(
            String address, String topic, int partitions, long firstId, int count)
            throws IOException {
        long accepted = 0;
        long rejected = 0;
        long failed = 0;
        String lastError = "";
        try (RawConnection connection =
                RawConnection.to(
                        Integer.parseInt(address.substring(address.lastIndexOf(':') + 1)),
                        Duration.ofMinutes(2))) {
            int sent = 0;
            for (int read = 0; read < count; read++) {
                for (; sent < count && sent < read + IN_FLIGHT; sent++) {
                    connection.sendFrame(request(topic, partitions, firstId + sent));
                }
                ByteBuffer body = ByteBuffer.wrap(connection.readFrame()).position(Integer.BYTES);
                var response = new ProduceResponseData(new ByteBufferAccessor(body), VERSION);
                for (var each : response.responses().iterator().next().partitionResponses()) {
                    if (each.errorCode() == 0) {
                        accepted++;
                        continue;
                    }
                    lastError = each.errorCode() + " " + each.errorMessage();
                    if (lastError.contains("MLOG_HEAP")) {
                        rejected++;
                    } else {
                        failed++;
                    }
                }
            }
        }
        return new Result(accepted, rejected, failed, lastError);
    }

    /** A Produce request with acks=1, and no client id or transactional id. */
    private static byte[] request(String topic, int partitions, long producerId) {
        RecordBatchBuilder builder = new RecordBatchBuilder(128, 1024);
        builder.reset(Codec.NONE);
        builder.producer(producerId, (short) 0, 0);
        builder.appendValue(System.currentTimeMillis(), new byte[] {1}, 0, 1);
        ByteBuffer batch = builder.build();
        byte[] name = topic.getBytes(StandardCharsets.UTF_8);
        ByteBuffer out =
                ByteBuffer.allocate(28 + name.length + partitions * (8 + batch.remaining()));
        out.putShort((short) 0).putShort(VERSION).putInt(0).putShort((short) -1);
        out.putShort((short) -1).putShort((short) 1).putInt(60_000);
        out.putInt(1).putShort((short) name.length).put(name).putInt(partitions);
        for (int partition = 0; partition < partitions; partition++) {
            out.putInt(partition).putInt(batch.remaining()).put(batch.duplicate());
        }
        return out.array();
    }
}
