package io.mlog.tiering.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.fixtures.Unused;
import io.mlog.model.OffsetGap;
import io.mlog.records.BatchHeader;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.remote.SchemaIdScan;
import io.mlog.storage.remote.Extent;
import io.mlog.storage.remote.Manifest;
import io.mlog.tiering.StoredCluster;
import io.mlog.tiering.TieringSettings;
import io.mlog.tiering.backup.BackupCipher;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RestoredLogTest {
    private static final long GAP = RemoteLog.GAP_OFFSETS;

    private final StoredCluster cluster;

    RestoredLogTest() throws IOException {
        cluster = new StoredCluster("new");
    }

    /** The source's pointer to so many objects of one record. */
    private RemoteLog upload(int objects) throws IOException {
        Manifest manifest = Manifest.empty(StoredCluster.NAME, 0);
        for (int sequence = 1; sequence <= objects; sequence++) {
            manifest = cluster.append("source", manifest, sequence);
        }
        return cluster.lastPointer();
    }

    private RemoteLog restore(RemoteLog remote) throws IOException {
        return restore(remote, GAP);
    }

    private RemoteLog restore(RemoteLog remote, long gapOffsets) throws IOException {
        RestoreContext context =
                new RestoreContext(
                        "file:///store",
                        new TieringSettings(true, 1000, 1000, 1000, 1000, "_schemas"),
                        cluster.objects,
                        cluster,
                        BackupCipher.NONE,
                        Unused.service(RestoreContext.Leaders.class),
                        () -> Unused.service(SchemaIdScan.class),
                        new MemoryBudget(200 << 20),
                        Runnable::run,
                        cluster.timer,
                        new Random(1));
        return new RestoredLog(context, "source", StoredCluster.NAME, StoredCluster.ID, remote)
                .write(1000, gapOffsets, false, new PartialTransactions());
    }

    private Manifest manifestOf(RemoteLog log) throws IOException {
        return cluster.objects.manifest(StoredCluster.ID, log.version());
    }

    @Test
    void theGapFollowsTheSourcesPagesAndObjectsInTheirLastEpoch() throws IOException {
        RemoteLog before = upload(290);
        List<String> ofSource = cluster.keys("source/");
        cluster.timer.pass(86_400_000);

        RemoteLog after = restore(before);

        assertThat(after.end()).isEqualTo(290 + GAP);
        assertThat(after.lastEpoch()).isEqualTo(StoredCluster.EPOCH);
        assertThat(after.version().sequence()).isEqualTo(1);
        assertThat(manifestOf(after).pages()).extracting(Extent::owner).containsExactly("source");
        assertThat(manifestOf(after).objects()).extracting(Extent::owner).endsWith("source", "new");
        assertThat(cluster.keys("source/")).isEqualTo(ofSource);
        // Retention still counts from the source's records.
        assertThat(after.oldest()).isEqualTo(before.oldest());
        assertThat(after.maxTimestampMs()).isEqualTo(before.maxTimestampMs());
    }

    @Test
    void aRestoreKeepsTheGapsOfEarlierRestores() throws IOException {
        RemoteLog source = upload(3).startingAt(50).skipping(new OffsetGap(3, 40));

        assertThat(restore(source).gaps())
                .containsExactly(new OffsetGap(3, 40), new OffsetGap(50, 50 + GAP));
        assertThat(RestoredLog.emptyAfter(source).gaps())
                .containsExactly(new OffsetGap(0, RemoteLog.EMPTY_START));
    }

    @Test
    void aLongGapIsOneGapInTheMetadataAndOneObjectOfOrdinaryGapBatches() throws IOException {
        RemoteLog after = restore(upload(3), RestoredLog.LONG_GAP_OFFSETS);

        assertThat(after.end()).isEqualTo(3 + 32 * GAP);
        assertThat(after.gaps()).containsExactly(new OffsetGap(3, after.end()));
        assertThat(manifestOf(after).objects().getLast().bytes()).isEqualTo(32 * BatchHeader.SIZE);
    }

    @Test
    void anEmptyLogSkipsAtLeastALongGap() {
        RemoteLog source = RemoteLog.NONE.startingAt(RemoteLog.EMPTY_START - 1);

        assertThat(RestoredLog.emptyAfter(source).start()).isEqualTo(2 * RemoteLog.EMPTY_START);
    }

    @Test
    void recordsThatOnlyThePointerHadDeletedStayDeleted() throws IOException {
        RemoteLog after = restore(upload(3).startingAt(2));

        assertThat(after.start()).isEqualTo(2);
        assertThat(manifestOf(after).objects()).extracting(Extent::base).containsExactly(2L, 3L);
    }

    @Test
    void anEmptyLogGetsOnlyTheGapAndKeepsItForTheRetentionTime() throws IOException {
        RemoteLog after = restore(upload(3).startingAt(50));

        assertThat(after.start()).isEqualTo(50);
        assertThat(after.end()).isEqualTo(50 + GAP);
        assertThat(after.oldest().ageFromMs()).isEqualTo(cluster.timer.millis());
        assertThat(manifestOf(after).objects()).extracting(Extent::owner).containsExactly("new");
        assertThat(restore(RemoteLog.NONE).end()).isEqualTo(GAP);
    }
}
