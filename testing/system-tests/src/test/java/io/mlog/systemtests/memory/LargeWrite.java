package io.mlog.systemtests.memory;

import io.mlog.records.RecordBatchBuilder;
import io.mlog.systemtests.harness.RawConnection;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;

/** A produce request with one large record, built once and sent by any number of connections. */
final class LargeWrite {
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final byte[] frame;
    private final String topic;

    private LargeWrite(String topic, byte[] payload) {
        this.topic = topic;
        this.frame = RawConnection.frame(payload);
    }

    /** Produce version 3 with acks=1, for partition 0. */
    static LargeWrite ofKafka(String topic, int valueBytes) {
        RecordBatchBuilder builder = new RecordBatchBuilder(1024, valueBytes + 1024);
        builder.appendValue(System.currentTimeMillis(), new byte[valueBytes], 0, valueBytes);
        ByteBuffer batch = builder.build();
        byte[] name = topic.getBytes(StandardCharsets.UTF_8);
        ByteBuffer request = ByteBuffer.allocate(36 + name.length + batch.remaining());
        request.putShort((short) 0).putShort((short) 3).putInt(1).putShort((short) -1);
        request.putShort((short) -1).putShort((short) 1).putInt(60_000);
        request.putInt(1).putShort((short) name.length).put(name);
        request.putInt(1).putInt(0).putInt(batch.remaining()).put(batch);
        return new LargeWrite(topic, request.array());
    }

    static LargeWrite ofJson(String topic, int valueBytes) {
        String request =
                "{\"id\":1,\"type\":\"Produce\",\"topic\":\"%s\",\"value\":\"%s\"}"
                        .formatted(topic, Base64.getEncoder().encodeToString(new byte[valueBytes]));
        return new LargeWrite(topic, request.getBytes(StandardCharsets.UTF_8));
    }

    /** Sends a Kafka request, and returns the partition's error code. */
    short sendKafka(int port) throws IOException {
        return ByteBuffer.wrap(send(port)).getShort(18 + topic.length());
    }

    /** Sends a JSON request, and returns the response. */
    String sendJson(int port) throws IOException {
        return new String(send(port), StandardCharsets.UTF_8);
    }

    private byte[] send(int port) throws IOException {
        try (RawConnection connection = RawConnection.to(port, PATIENCE)) {
            connection.send(frame);
            return connection.readFrame();
        }
    }
}
