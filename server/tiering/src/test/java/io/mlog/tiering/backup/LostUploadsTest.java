package io.mlog.tiering.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.core.metadata.RecoveryPlan;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.command.MetadataCommand.RemoteChange;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.metadata.image.StoreIdentity;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import io.mlog.records.BatchHeader;
import io.mlog.records.RecordBatchBuilder;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.storage.remote.Manifest;
import io.mlog.storage.remote.ObjectStore;
import io.mlog.tiering.StoredCluster;
import io.mlog.tiering.objects.DataObject;
import io.mlog.tiering.objects.Keys;
import io.mlog.tiering.read.RemoteIndex;
import io.mlog.tiering.read.WholeLog;
import io.mlog.tiering.write.ManifestDraft;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The collector of a cluster whose surviving voter has missed the last metadata changes. */
final class LostUploadsTest {
    private static final long DELAY_MS = 1000;
    private static final TopicIdPartition ID = StoredCluster.ID;
    private static final String DIRECTORY = Keys.directory("c", ID);

    private final StoredCluster cluster = new StoredCluster("c");
    private final int oldEpoch;
    private final MetadataImage survivor;
    private Collector collector = newCollector();

    LostUploadsTest() throws IOException {
        cluster.apply(
                new MetadataCommand.CreateTopic("orders", ID.topicId(), 1, 1, List.of(), Map.of()));
        var identity = cluster.image().remote().identity();
        cluster.apply(
                new MetadataCommand.SetStoreIdentity(identity, new StoreIdentity(1, 1, 1, false)));
        oldEpoch = epoch();
        upload(oldEpoch);
        upload(oldEpoch);
        survivor = cluster.image();
    }

    @Test
    void uploadsWhoseOffsetsTheSurvivorHasReusedStayUntilTheRelease() throws IOException {
        upload(oldEpoch);
        backUp();
        List<String> written = cluster.keys("c/");
        recover(survivor);

        collect();
        assertThat(cluster.keys("c/")).containsAll(written);
        upload(epoch());
        upload(epoch());
        collect();
        collector = newCollector();
        collector.survey();
        assertThat(collector.claims()).containsExactly(report("orders-0 in " + DIRECTORY));
        collect();
        assertThat(cluster.keys("c/")).containsAll(written);

        collector.release("c");

        assertThat(collector.claims()).isEmpty();
        collector = newCollector();
        collect();
        assertOnlyTheLogRemains(4);
    }

    @Test
    void deletionsContinueOnceTheSurvivorHasUploadedTheSameRecords() throws IOException {
        upload(oldEpoch);
        recover(survivor);
        collect();
        assertThat(collector.claims()).hasSize(1);

        upload(oldEpoch);
        upload(epoch());
        collect();

        assertOnlyTheLogRemains(4);
    }

    @Test
    void aSurvivorThatMissedNothingCollectsAsUsual() throws IOException {
        recover(survivor);
        upload(epoch());
        collect();
        assertOnlyTheLogRemains(3);

        cluster.deleteAndExpire();
        collector = newCollector();
        collect();

        assertThat(cluster.keys("c/logs/")).isEmpty();
    }

    @Test
    void aTopicThatTheSurvivorDoesNotKnowStaysUntilTheRelease() throws IOException {
        String key = putObjectOf(new TopicIdPartition(new TopicId(9, 9), 0));
        recover(survivor);

        collect();

        assertThat(cluster.keys("")).contains(key);
        assertThat(collector.claims())
                .containsExactly(report("an unknown topic in " + key.replaceAll("[^/]+$", "")));
        collector.release("c");
        collect();
        assertThat(cluster.keys("")).doesNotContain(key);
    }

    @Test
    void aPartitionThatBothHistoriesHaveAddedIsKept() throws IOException {
        String key = putObjectOf(new TopicIdPartition(ID.topicId(), 1));
        recover(survivor);
        cluster.apply(new MetadataCommand.CreatePartitions("orders", 2, List.of()));

        collect();

        assertThat(collector.claims())
                .containsExactly(report("orders-1 in " + key.replaceAll("[^/]+$", "")));
    }

    @Test
    void anUploadWithoutItsManifestIsKept() throws IOException {
        String key = DIRECTORY + Keys.data(new RemoteLog.Version(3, oldEpoch, 7), 2);
        cluster.put(key);
        recover(survivor);
        upload(oldEpoch);

        collect();

        assertThat(cluster.keys("")).contains(key);
    }

    @Test
    void aReleaseCoversNeitherALaterRecoveryNorAClusterWithoutOne() throws IOException {
        assertThatThrownBy(() -> collector.release("c")).hasMessageContaining("no other cluster");
        recover(survivor);
        collector.release("c");
        MetadataImage second = cluster.image();
        upload(epoch());
        List<String> written = cluster.keys("c/logs/");
        recover(second);

        collect();

        assertThat(cluster.keys("c/logs/")).isEqualTo(written);
        assertThat(collector.claims()).hasSize(1);
    }

    private static ClaimReport report(String name) {
        return new ClaimReport.Recovered("c", 1, List.of(name));
    }

    private void assertOnlyTheLogRemains(int dataObjects) throws IOException {
        assertThat(collector.claims()).isEmpty();
        assertThat(cluster.keys(DIRECTORY)).as("with one manifest").hasSize(dataObjects + 1);
    }

    private String putObjectOf(TopicIdPartition id) throws IOException {
        String key = Keys.directory("c", id) + Keys.data(new RemoteLog.Version(1, 0, 0), 0);
        cluster.put(key);
        return key;
    }

    private void recover(MetadataImage from) {
        cluster.goBackTo(
                RecoveryPlan.of(from, Set.of())
                        .image()
                        .stepped(from.appliedIndex() + RecoveryPlan.SKIPPED_ENTRIES));
        cluster.apply(new MetadataCommand.UnfenceBroker(1, 1, List.of()));
        collector = newCollector();
    }

    private int epoch() {
        return cluster.image().partition(StoredCluster.NAME).orElseThrow().leaderEpoch();
    }

    /** The present leader uploads one record that was appended in {@code recordEpoch}. */
    private void upload(int recordEpoch) throws IOException {
        RemoteLog remote = cluster.image().remote().of(ID);
        Manifest before =
                remote.hasManifest()
                        ? cluster.objects.manifest(ID, remote.version())
                        : Manifest.empty(StoredCluster.NAME, 0);
        var version = new RemoteLog.Version(remote.version().sequence() + 1, epoch(), 0);
        // Objects of at most one byte are never merged.
        var draft = new ManifestDraft(cluster.objects, ID, version, before, 1, cluster.timer);
        RecordBatchBuilder builder = new RecordBatchBuilder(100, 100);
        builder.appendValue(cluster.timer.millis(), new byte[1], 0, 1);
        ByteBuffer batch = builder.build();
        BatchHeader.assign(batch, 0, before.end(), recordEpoch);
        DataObject object = draft.newObject();
        object.add(ObjectStore.Content.of(batch), List.of());
        draft.add(object, cluster.timer.millis());
        cluster.apply(
                new MetadataCommand.CommitRemote(
                        List.of(new RemoteChange.Uploaded(ID, draft.write()))));
        assertThat(cluster.image().remote().of(ID).version()).isEqualTo(version);
    }

    private Collector newCollector() {
        RemoteIndex index = new RemoteIndex(cluster.objects, () -> 1 << 20);
        MemoryBudget memory = new MemoryBudget(MemoryBudget.forHeap(256L << 20));
        return new Collector(
                cluster.objects,
                cluster,
                Runnable::run,
                cluster.timer,
                cluster.timer::millis,
                (id, log, offset, epoch) ->
                        new WholeLog(cluster.objects, index, memory, id)
                                .reaches(log, offset, epoch),
                DELAY_MS);
    }

    private void backUp() {
        new MetadataBackups(cluster.objects, Runnable::run, cluster.timer, BackupCipher.NONE)
                .offer(cluster.image());
    }

    /** An unknown topic is deleted in the second round. */
    private void collect() {
        for (int round = 0; round < 2; round++) {
            backUp();
            cluster.timer.pass(DELAY_MS);
            collector.start();
        }
    }
}
