package io.mlog.tiering;

import static io.mlog.tiering.TieredPartition.DELETE_DELAY_MS;
import static io.mlog.tiering.TieredPartition.UPLOAD_MS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.records.RecordBatchBuilder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A backup of a compacted log that is rewritten in 20 objects, at two objects a second. */
class RewritesTest {

    private static final int VALUE_BYTES = 10_000;
    private static final int OBJECT_BYTES = 5 * VALUE_BYTES;
    private static final int BYTES_PER_SECOND = 2 * OBJECT_BYTES;
    private static final int KEYS = 100;

    private final Map<String, Long> expected = new TreeMap<>();
    private final TieredPartition log;
    private final long oldBytes;

    RewritesTest() throws IOException {
        log =
                new TieredPartition(
                        Map.of(
                                "cleanup.policy",
                                "compact",
                                "segment.bytes",
                                "200000",
                                "delete.retention.ms",
                                "0"),
                        BYTES_PER_SECOND,
                        OBJECT_BYTES,
                        0);
        for (int i = 0; i < 5 * KEYS; i++) {
            put("key-" + i % KEYS);
        }
        log.pass(60_000);
        oldBytes = log.remote().bytes();
        log.putBytes = 0;
        log.compact();
    }

    @Test
    void aRewriteKeepsToTheRateLimit() throws IOException {
        log.pass(5000);
        assertThat(log.putBytes).isBetween(4L * BYTES_PER_SECOND, 6L * BYTES_PER_SECOND);
        assertThat(log.remote().bytes()).isEqualTo(oldBytes);

        log.pass(10_000);
        assertRewritten();
    }

    @Test
    void newRecordsAreUploadedOnTimeDuringARewrite() throws IOException {
        log.pass(1000);
        for (int i = 0; i < 4; i++) {
            put("new-" + i);
            log.pass(UPLOAD_MS + 600); // The rate limit can add the time of one object.
            assertThat(log.remote().end()).isEqualTo(log.partition.highWatermark());
            assertThat(log.remote().bytes()).isGreaterThan(oldBytes);
        }

        log.pass(10_000);
        assertRewritten();
    }

    @Test
    void aRewriteEndsAlthoughNewRecordsAreAlwaysDue() throws IOException {
        for (int i = 0; i < 150 && log.remote().bytes() >= oldBytes; i++) {
            put("new");
            put("new");
            log.pass(400);
        }

        assertThat(log.remote().bytes()).isLessThan(oldBytes);
        log.pass(60_000);
        assertThat(log.restoredOffsets(log.remote())).isEqualTo(expected);
    }

    @Test
    void aRewriteContinuesAfterAFailureAndItsDraftIsNotCollected() throws IOException {
        log.pass(2000);
        put("new");
        log.pass(3000);
        log.uploadsFail = true;
        log.pass(4 * DELETE_DELAY_MS);
        log.uploadsFail = false;
        log.pass(30_000);

        assertRewritten();
        assertThat(log.putBytes).isLessThan(log.remote().bytes() + OBJECT_BYTES);
    }

    @Test
    void compactionPausesDuringARewriteSoThatADeletedKeyStaysDeleted() throws IOException {
        log.pass(2000);
        append("key-0", null);
        expected.remove("key-0");
        for (int i = 0; i < 25; i++) {
            put("filler");
        }
        for (int round = 0; round < 20; round++) {
            log.pass(1000);
            log.compact();
        }
        log.pass(60_000);

        assertThat(log.remote().bytes()).isLessThan(oldBytes / 2);
        assertThat(log.restoredOffsets(log.remote())).isEqualTo(expected);
    }

    @Test
    void compactionResumesWhenTieringIsDisabledDuringARewrite() throws IOException {
        log.pass(2000);
        for (int i = 0; i < 3 * KEYS; i++) {
            put("key-0");
        }
        long before = log.partition.log().sizeBytes();

        log.reconfigure(
                Map.of("remote.storage.enable", "false", "remote.log.delete.on.disable", "true"));
        log.pass(1000);
        log.compact();

        assertThat(log.partition.log().sizeBytes()).isLessThan(before / 2);
    }

    private void assertRewritten() throws IOException {
        assertThat(log.remote().bytes()).isLessThan(oldBytes / 3);
        assertThat(log.restoredOffsets(log.remote())).isEqualTo(expected);
    }

    private void put(String key) {
        expected.put(key, log.partition.log().logEndOffset());
        append(key, ByteBuffer.allocate(VALUE_BYTES));
    }

    private void append(String key, @Nullable ByteBuffer value) {
        RecordBatchBuilder builder = new RecordBatchBuilder(1024, 2 * VALUE_BYTES);
        builder.append(log.timer.millis(), UTF_8.encode(key), value, List.of());
        log.append(log.partition, builder.build());
    }
}
