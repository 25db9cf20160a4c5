package io.mlog.partitions;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.image.TopicSettings;
import io.mlog.fixtures.TestSettings;
import io.mlog.model.Acks;
import io.mlog.model.AppendHeaders;
import io.mlog.model.ErrorCode;
import io.mlog.records.Codec;
import io.mlog.records.RecordBatchBuilder;
import io.mlog.records.RecordHeader;
import io.mlog.services.records.PartitionProduced;
import io.mlog.services.records.ProduceCommand;
import io.mlog.services.security.Caller;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;

/** A topic with conditions and deduplication. At first, its leader is the only in-sync replica. */
abstract class CheckedTopic extends ThreeReplicas {
    static final long WINDOW_MS = 60_000;

    Caller caller = Caller.UNRESTRICTED;
    Acks acks = Acks.ALL;
    Codec codec = Codec.NONE;
    boolean strict;

    /** A record to send. */
    record Put(@Nullable String key, @Nullable String value, List<RecordHeader> headers) {
        Put ifOffset(long offset) {
            return header(AppendHeaders.IF_OFFSET, Long.toString(offset));
        }

        Put ifAbsent() {
            return header(AppendHeaders.IF_OFFSET, AppendHeaders.ABSENT);
        }

        Put id(String id) {
            return header(AppendHeaders.ID, id);
        }

        Put header(String name, @Nullable String text) {
            List<RecordHeader> more = new ArrayList<>(headers);
            more.add(new RecordHeader(name, bytes(text)));
            return new Put(key, value, more);
        }
    }

    @BeforeEach
    final void begin() {
        configure(Map.of());
        all(1, 1, 1, 1);
    }

    final void configure(Map<String, String> changes) {
        for (Node each : List.of(leader, second, third)) {
            each.configure(settings(changes));
            each.index();
        }
    }

    static TopicSettings settings(Map<String, String> changes) {
        Map<String, String> configs = new HashMap<>();
        configs.put("key.partitioner", "murmur2");
        configs.put("key.index", "true");
        configs.put("key.conditions", "true");
        configs.put("deduplication.window.ms", Long.toString(WINDOW_MS));
        configs.put("message.timestamp.type", "LogAppendTime");
        configs.putAll(changes);
        return TestSettings.of(configs);
    }

    static Put put(@Nullable String key, @Nullable String value) {
        return new Put(key, value, List.of());
    }

    private static @Nullable ByteBuffer bytes(@Nullable String text) {
        return text == null ? null : UTF_8.encode(text);
    }

    final ByteBuffer batch(Put... records) {
        return build(builder(), records);
    }

    /** A batch of an idempotent producer. */
    final ByteBuffer batch(long producerId, int sequence, Put... records) {
        RecordBatchBuilder builder = builder();
        builder.producer(producerId, (short) 0, sequence);
        return build(builder, records);
    }

    final RecordBatchBuilder builder() {
        RecordBatchBuilder builder = new RecordBatchBuilder(1024, 1 << 24);
        builder.reset(codec);
        return builder;
    }

    final ByteBuffer build(RecordBatchBuilder builder, Put... records) {
        for (Put each : records) {
            assertThat(
                            builder.append(
                                    time.millis(),
                                    bytes(each.key),
                                    bytes(each.value),
                                    each.headers))
                    .isTrue();
        }
        return builder.build();
    }

    /** Sends the batch, whose buffer is then used again as a connection's is. */
    final void send(Node to, ByteBuffer batch) {
        var part = new ProduceCommand.PartitionBatches(Node.ORDERS, batch, 1);
        to.records.produce(
                new ProduceCommand(acks, 5000, List.of(part), null, caller, strict),
                to.produced::addAll);
        batch.put(0, new byte[batch.limit()]);
    }

    /** Sends the batch, flushes, and returns the outcome. */
    final PartitionProduced write(Node to, ByteBuffer batch) {
        send(to, batch);
        to.flush();
        return to.answer();
    }

    final PartitionProduced write(Put... records) {
        return write(leader, batch(records));
    }

    /** The offset that an accepted batch reports. */
    static long offsetOf(PartitionProduced outcome) {
        assertThat(outcome.error()).as(outcome.message()).isEqualTo(ErrorCode.NONE);
        return outcome.baseOffset();
    }

    /** Commits the leader's log with all three replicas in sync. */
    final void replicate(Node from) {
        from.flush();
        for (Node each : List.of(leader, second, third)) {
            if (each.id != from.id) {
                each.flush();
                each.catchUpWith(from);
            }
        }
    }
}
