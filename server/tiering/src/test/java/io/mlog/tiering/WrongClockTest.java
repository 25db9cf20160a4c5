package io.mlog.tiering;

import static io.mlog.tiering.TieredPartition.DELETE_DELAY_MS;
import static io.mlog.tiering.TieredPartition.UPLOAD_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.LogLines;
import io.mlog.records.Codec;
import io.mlog.records.RecordBatchBuilder;
import io.mlog.tiering.write.Uploader;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WrongClockTest {
    private static final long RETENTION_MS = 60_000;
    private static final long ERROR_MS = 8 * 86_400_000L;
    private static final Map<String, String> CONFIGS =
            Map.of(
                    "retention.ms",
                    "" + RETENTION_MS,
                    "message.timestamp.after.max.ms",
                    "" + ERROR_MS);

    /** The timestamps are correct, missing, and far in the future. The second upload merges. */
    @ParameterizedTest
    @CsvSource({"0,0", "1,0", "0,", "1,", "0,3000000", "1,3000000"})
    void aSlowClockDuringAnUploadDoesNotShortenRetention(int slowUpload, @Nullable Long aheadMs)
            throws IOException {
        TieredPartition log = new TieredPartition(CONFIGS);
        for (int upload = 0; upload < 2; upload++) {
            append(log, aheadMs == null ? -1 : log.timer.millis() + aheadMs);
            log.clockErrorMs = upload == slowUpload ? -ERROR_MS : 0;
            log.pass(UPLOAD_MS);
        }
        log.clockErrorMs = 0;

        log.pass(RETENTION_MS - 3 * UPLOAD_MS);
        assertThat(log.remote()).extracting("start", "end").containsExactly(0L, 2L);

        log.pass(5 * UPLOAD_MS);
        assertThat(log.remote().start()).isEqualTo(2);
    }

    @Test
    void recordsThatAFastClockHasDatedExpireAfterItsCorrection() throws IOException {
        TieredPartition log = new TieredPartition(CONFIGS);
        log.clockErrorMs = ERROR_MS;
        append(log, log.timer.millis() + ERROR_MS);
        log.pass(UPLOAD_MS);
        log.clockErrorMs = 0;

        log.pass(RETENTION_MS - UPLOAD_MS);
        assertThat(log.remote().start()).isZero();

        try (LogLines lines = LogLines.of(Uploader.class)) {
            log.pass(4 * DELETE_DELAY_MS);
            assertThat(lines.has("offsets 0 to 0 of orders-0", "retention.ms=60000")).isTrue();
        }
        assertThat(log.objects(".data")).isEmpty();
    }

    @Test
    void aFastClockThatIsOutvotedExpiresNoRemoteRecordEarly() throws IOException {
        TieredPartition log = new TieredPartition(CONFIGS);
        log.outvoted = true;
        append(log, log.timer.millis());
        log.pass(UPLOAD_MS);

        log.clockErrorMs = ERROR_MS;
        append(log, log.timer.millis());
        log.pass(RETENTION_MS - 2 * UPLOAD_MS);
        assertThat(log.remote()).extracting("start", "end").containsExactly(0L, 2L);

        log.pass(5 * UPLOAD_MS);
        assertThat(log.remote().start()).isEqualTo(2);
    }

    private static void append(TieredPartition log, long timestampMs) {
        RecordBatchBuilder builder = new RecordBatchBuilder(1024, 1024);
        builder.reset(Codec.NONE);
        builder.appendValue(timestampMs, new byte[10], 0, 10);
        log.append(log.partition, builder.build());
    }
}
