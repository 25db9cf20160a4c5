package io.mlog.tiering;

import static io.mlog.tiering.TieredPartition.UPLOAD_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.tiering.TierPolicy;
import io.mlog.partitions.Partition;
import io.mlog.tiering.write.UploadSchedule;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The uploader visits few of many idle partitions, and misses no work. */
class IdleUploadsTest implements UploadSchedule {
    private static final int PARTITIONS = 2000;
    private static final long TICK_MS = UPLOAD_MS / 10;
    private static final long RETENTION_MS = 5 * UPLOAD_MS;

    private int visits;

    @Override
    public long limit(Partition partition, int leaderEpoch) {
        visits++;
        return Long.MAX_VALUE;
    }

    @Override
    public boolean isUrgent(Partition partition) {
        return false;
    }

    @Test
    void idlePartitionsAreVisitedInTurnButStillUploadedAndExpired() throws IOException {
        TieredPartition log =
                new TieredPartition(
                        TieredPartition.NAME,
                        this,
                        Map.of("retention.ms", Long.toString(RETENTION_MS)),
                        1L << 40,
                        TierPolicy.OBJECT_BYTES,
                        PARTITIONS - 1);
        log.pass(UPLOAD_MS);
        visits = 0;
        log.pass(10 * TICK_MS);
        assertThat(visits).isEqualTo(10 * 100);

        // Not all of them can have their turn in time.
        var written = log.others.stream().filter(it -> it.name().partition() % 99 == 0).toList();
        written.forEach(each -> log.produce(each, 10));
        log.pass(UPLOAD_MS + 2 * TICK_MS);
        assertThat(written).allMatch(each -> each.tiered().remote().end() == 1);

        log.pass(RETENTION_MS + 30 * TICK_MS);
        assertThat(written).allMatch(each -> each.tiered().remote().start() == 1);
    }
}
