package io.mlog.tiering;

import static io.mlog.tiering.TieredPartition.DELETE_DELAY_MS;
import static io.mlog.tiering.TieredPartition.TOPIC;
import static io.mlog.tiering.TieredPartition.UPLOAD_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.kept.ReturnPlan;
import io.mlog.core.metadata.command.KeptStep;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.command.MetadataCommand.ChangeKept;
import io.mlog.core.metadata.command.MetadataCommand.DeleteTopic;
import io.mlog.core.metadata.command.MetadataCommand.RemoteChange;
import io.mlog.core.metadata.command.RestoreStep;
import io.mlog.core.metadata.image.KeptTopic;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.metadata.image.RestoreState;
import io.mlog.core.tiering.StoredTopics;
import io.mlog.model.ErrorCode;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import io.mlog.records.BatchHeader;
import io.mlog.records.RecordBatchBuilder;
import io.mlog.services.remote.RestoreService;
import io.mlog.storage.remote.Manifest;
import io.mlog.storage.remote.ObjectStore;
import io.mlog.storage.remote.RemoteFormat;
import io.mlog.tiering.backup.Backup;
import io.mlog.tiering.backup.BackupCipher;
import io.mlog.tiering.backup.Collector;
import io.mlog.tiering.objects.Keys;
import io.mlog.tiering.objects.Loans;
import io.mlog.tiering.restore.Restorer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The objects of deleted topics and of shortened retentions, while they can be undeleted. */
class KeptObjectsTest {
    private static final Map<String, String> WRONG = Map.of("retention.ms", "7");
    private static final Map<String, String> CORRECTED = Map.of("retention.ms", "-1");

    private TieredPartition log = new TieredPartition(Map.of());

    KeptObjectsTest() throws IOException {}

    @Test
    void aDeletedTopicKeepsItsObjectsAndGetsThemBackUnderAnotherName() throws IOException {
        byte[] records = upload(3);
        delete();
        collect();

        undelete(TOPIC);
        collect();

        assertThat(download(TOPIC)).isEqualTo(records);
    }

    @Test
    void aDiscardDeletesTheObjectsWithoutTheDelayAndIsConfirmed() throws IOException {
        upload(3);
        delete();

        discard(TOPIC);

        assertThat(log.objects("")).isEmpty();
        assertThat(StoredTopics.awaitingErasure(log.image())).isEmpty();
        collect();
        assertThat(keys("cluster/erased/")).isEmpty();
    }

    @Test
    void theOriginalHasTimeToStopADiscardOnItsClone() throws IOException {
        upload(3);
        collect();
        List<String> before = keys(Keys.directory("cluster", new TopicIdPartition(TOPIC, 0)));
        delete();
        log.apply(new ChangeKept(new KeptStep.Discard(List.of(TOPIC))));

        // The original checks the store once in this time, and then objects.
        log.pass(UPLOAD_MS * 6 / 5);
        log.directory.put(
                "cluster/identity/%016x.contested".formatted(log.image().remote().identity().id()),
                ObjectStore.Content.of(ByteBuffer.allocate(1)));
        collect();

        assertThat(keys(Keys.directory("cluster", new TopicIdPartition(TOPIC, 0))))
                .isNotEmpty()
                .isEqualTo(before);
    }

    @Test
    void aDiscardIsNotConfirmedUntilTheStoreWorks() throws IOException {
        upload(1);
        delete();
        log.denied = key -> key.endsWith(".data");

        discard(TOPIC);
        assertThat(StoredTopics.awaitingErasure(log.image())).containsExactly(TOPIC);

        log.denied = key -> false;
        log.pass(3000);
        assertThat(log.objects("")).isEmpty();
        assertThat(StoredTopics.awaitingErasure(log.image())).isEmpty();
    }

    @Test
    void aBackupFromBeforeADiscardIsRestoredWithoutTheDiscardedRecords() throws IOException {
        upload(3);
        OptionalLong before = newestBackup();
        delete();
        discard(TOPIC);

        StoredCluster drill = new StoredCluster("drill", log.directory);
        RestoreService.Status plan = drill.restorer(DELETE_DELAY_MS).plan(order(before));
        assertThat(plan.incomplete()).isZero();
        assertThat(plan.warnings()).anyMatch(text -> text.contains("'orders' were discarded"));

        restore(drill, before);
        assertThat(drill.image().remote().of(TOPIC, 0).start()).isEqualTo(3);
    }

    @Test
    void aShortenedRetentionKeepsOldAndNewRecordsWithoutCopyingThem() throws IOException {
        byte[] old = upload(3);
        TopicId entry = shorten(WRONG);
        byte[] later = log.produce(100);
        log.timer.pass(10);
        log.partition.maintenance().clean(); // Retention runs before the upload.
        log.pass(2 * UPLOAD_MS);
        collect();
        assertThat(log.remote().start()).isEqualTo(4);

        undelete(entry);

        assertThat(download(entry)).isEqualTo(join(old, later));
        assertThat(log.remote().start()).isEqualTo(4);
        assertThat(keys("cluster/logs/" + entry + "/"))
                .singleElement()
                .asString()
                .endsWith(".manifest");
    }

    @Test
    void recordsThatFailedUploadsHaveLostLeaveAGapBetweenTheKeptOnes() throws IOException {
        byte[] old = upload(1);
        TopicId entry = shorten(WRONG);
        log.uploadsFail = true;
        upload(1);
        assertThat(log.partition.log().logStartOffset()).isEqualTo(2);
        log.uploadsFail = false;
        byte[] later = log.produce(100);
        collect();

        assertThat(download(entry))
                .startsWith(old)
                .endsWith(later)
                .hasSize(old.length + BatchHeader.SIZE + later.length);
        KeptTopic kept = log.image().kept().topic(entry).orElseThrow();
        assertThat(ReturnPlan.of(kept, List.of(), Set.of()).partitions().getFirst().missing())
                .containsExactly(new ReturnPlan.Range(1, 2));
    }

    @Test
    void theBackupOfACompactedTopicKeepsWhatTheAddedPolicyDeleteRemoves() throws IOException {
        log =
                new TieredPartition(
                        Map.of(
                                "cleanup.policy", "compact",
                                "retention.ms", "7",
                                "local.retention.ms", "-2"));
        RecordBatchBuilder batch = new RecordBatchBuilder(128, 1024);
        batch.append(log.timer.millis(), ByteBuffer.allocate(1), ByteBuffer.allocate(1), List.of());
        byte[] record = log.append(log.partition, batch.build());
        log.pass(UPLOAD_MS);
        TopicId entry = shorten(Map.of("cleanup.policy", "compact,delete"));
        log.partition.maintenance().clean();
        collect();
        assertThat(log.remote().isEmpty()).isTrue();

        undelete(entry);

        assertThat(download(entry)).isEqualTo(record);
        assertThat(log.image().topic(entry).orElseThrow().configs())
                .containsEntry("cleanup.policy", "delete");
    }

    @Test
    void whatTheFormerRetentionAlsoRemovesIsNotKept() throws IOException {
        log = new TieredPartition(Map.of("retention.ms", "20000"));
        upload(1);
        TopicId entry = shorten(WRONG);
        log.pass(20_000);
        byte[] recent = upload(1);
        collect();

        assertThat(download(entry)).isEqualTo(recent);
        assertThat(log.objects(".data")).hasSize(1);
    }

    @Test
    void deleteRecordsAlsoRemovesWhatWasKept() throws IOException {
        upload(2);
        byte[] rest = upload(1);
        TopicId entry = shorten(WRONG);

        var _ = log.records.deleteRecords(TieredPartition.NAME, 2, 1000);
        collect();

        assertThat(download(entry)).isEqualTo(rest);
        assertThat(log.objects(".data")).hasSize(1);
    }

    @Test
    void deleteRecordsFailsIfItCouldNotRemoveWhatWasKept() throws IOException {
        upload(2);
        shorten(WRONG);
        log.rejectsCommands = true;

        var deleted = log.records.deleteRecords(TieredPartition.NAME, 2, 1000);
        log.pass(1000);

        assertThat(deleted).isCompletedExceptionally();
        assertThat(deleted.exceptionNow()).hasMessageContaining("not recorded in the metadata");
    }

    @Test
    void discardingARetentionEntryDeletesItsObjectsButNoLiveOne() throws IOException {
        upload(2);
        OptionalLong before = newestBackup();
        TopicId entry = shorten(WRONG);
        log.reconfigure(CORRECTED);
        byte[] live = upload(1);

        discard(entry);

        assertThat(log.objects(".data")).hasSize(1);
        assertThat(log.readAll()).isEqualTo(live);
        assertThat(keys("cluster/logs/" + entry + "/")).isEmpty();
        StoredCluster drill = new StoredCluster("drill", log.directory);
        assertThat(drill.restorer(DELETE_DELAY_MS).plan(order(before)).incomplete()).isZero();
        collect();
        assertThat(keys("cluster/loans/")).isEmpty();
    }

    @Test
    void aBackupStaysRestorableWhenObjectsThatWereKeptTwiceAreDiscarded() throws IOException {
        upload(2);
        TopicId rescued = shorten(WRONG);
        undelete(rescued);
        OptionalLong before = newestBackup();
        log.apply(
                new MetadataCommand.ReplaceTopicConfigs(
                        "undeleted", Map.of("retention.ms", "7", "remote.storage.enable", "true")));
        TopicId entry = log.image().kept().retentionOf(rescued).orElseThrow().id();
        handOverAll(rescued, entry);

        discard(entry);

        assertThat(log.objects(".data")).isEmpty();
        StoredCluster drill = new StoredCluster("drill", log.directory);
        assertThat(drill.restorer(DELETE_DELAY_MS).plan(order(before)).incomplete()).isZero();
    }

    @Test
    void theUndeletedRecordsOutliveTheTopicFromWhichTheyCame() throws IOException {
        byte[] records = upload(2);
        TopicId entry = shorten(WRONG);
        undelete(entry);
        log.reconfigure(CORRECTED);
        upload(1);

        delete();
        discard(TOPIC);
        collect();
        assertThat(download(entry)).isEqualTo(records);
        assertThat(log.objects("")).hasSize(2);

        log.apply(new DeleteTopic("undeleted", entry));
        discard(entry);
        assertThat(keys("cluster/logs/")).isEmpty();
    }

    @Test
    void aRestoredClusterProtectsTheObjectsThatAnUndeletedTopicHasBorrowed() throws IOException {
        upload(2);
        TopicId entry = shorten(WRONG);
        undelete(entry);
        delete();
        collect();
        StoredCluster drill = new StoredCluster("drill", log.directory);
        RestoreService.Status plan =
                drill.restorer(DELETE_DELAY_MS).plan(order(OptionalLong.empty()));
        assertThat(plan.incomplete()).isZero();
        restore(drill, OptionalLong.empty());

        log.apply(new DeleteTopic("undeleted", entry));
        discard(entry);
        discard(TOPIC);
        collect();
        assertThat(log.objects(".data")).hasSize(2);

        log.deleteBelow("drill/");
        collect();
        assertThat(keys("cluster/logs/")).isEmpty();
    }

    @Test
    void aTakeOverKeepsBorrowedObjectsAndThoseOfDeletedTopicsThatWereNotRestored()
            throws IOException {
        upload(2);
        TopicId entry = shorten(WRONG);
        undelete(entry);
        log.reconfigure(CORRECTED);
        upload(1);
        delete();
        collect();
        StoredCluster heir = new StoredCluster("heir", log.directory);
        assertThat(heir.restorer(DELETE_DELAY_MS).plan(order(OptionalLong.empty())).warnings())
                .anyMatch(text -> text.endsWith("are not restored (orders)"));
        restore(heir, OptionalLong.empty());
        RestoreState state = heir.image().remote().restore().orElseThrow();
        heir.apply(
                new MetadataCommand.Restore(
                        "cluster", state.backupIndex(), List.of(new RestoreStep.TakeOver())));
        Collector collector = new Collector(heir.objects, heir, Runnable::run, heir.timer, 0);
        Backup.write(heir.store, heir.image(), heir.timer.millis(), BackupCipher.NONE);

        collector.start();
        assertThat(log.objects(".data")).hasSize(3);

        collector.release("cluster");
        collector.start();
        assertThat(log.objects(".data")).hasSize(2);
    }

    /** Uploads one object for each record, and returns their batches. */
    private byte[] upload(int objects) {
        byte[] all = {};
        for (int i = 0; i < objects; i++) {
            all = join(all, log.produce(100));
            log.uploadAndDropLocally();
        }
        return all;
    }

    private TopicId shorten(Map<String, String> configs) {
        log.reconfigure(configs);
        log.pass(UPLOAD_MS);
        return log.image().kept().retentionOf(TOPIC).orElseThrow().id();
    }

    /** Does the work of an undeleted topic's leader, which the fixture does not host. */
    private void handOverAll(TopicId source, TopicId entry) throws IOException {
        TopicIdPartition from = new TopicIdPartition(source, 0);
        RemoteLog all = log.image().remote().of(from);
        Manifest manifest =
                new StoredCluster("cluster", log.directory).objects.manifest(from, all.version());
        log.directory.put(
                Keys.directory("cluster", new TopicIdPartition(entry, 0)) + manifest.name(),
                ObjectStore.Content.of(RemoteFormat.encode(manifest)));
        new Loans.Loan(TOPIC, entry).store(log.directory, "cluster");
        int epoch = log.image().topic(source).orElseThrow().partitions().getFirst().leaderEpoch();
        var next = new RemoteLog.Version(all.version().sequence() + 1, epoch, 0);
        var none = new RemoteLog(all.end(), all.end(), -1, 0, -1, 0, next, RemoteLog.Oldest.NONE);
        log.apply(
                new MetadataCommand.CommitRemote(
                        List.of(
                                new RemoteChange.Kept(
                                        new RemoteChange.Uploaded(from, none), entry, all))));
    }

    private void delete() {
        log.apply(new DeleteTopic("orders", TOPIC));
        log.partition.stop(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "deleted");
    }

    private void undelete(TopicId id) {
        List<KeptStep.Holders> none = List.of(new KeptStep.Holders(List.of(), -1));
        log.apply(new ChangeKept(new KeptStep.Undelete(id, "undeleted", none)));
        assertThat(log.image().topic(id)).isPresent();
    }

    /** Lets far less time pass than the collector's delay. */
    private void discard(TopicId id) {
        log.apply(new ChangeKept(new KeptStep.Discard(List.of(id))));
        log.pass(DELETE_DELAY_MS * 2 / 5);
    }

    private void collect() {
        log.pass(4 * DELETE_DELAY_MS);
    }

    private OptionalLong newestBackup() throws IOException {
        log.pass(UPLOAD_MS);
        return OptionalLong.of(Backup.list(log.directory, "cluster").getLast().index());
    }

    private static RestoreService.Order order(OptionalLong backup) {
        return new RestoreService.Order("store/cluster", backup, false, false, Set.of());
    }

    /** The second request reports a failure of the first. */
    private static void restore(StoredCluster cluster, OptionalLong backup) throws IOException {
        Restorer restorer = cluster.restorer(DELETE_DELAY_MS);
        restorer.advance(order(backup));
        restorer.advance(order(backup));
    }

    private byte[] download(TopicId topic) throws IOException {
        TopicIdPartition id = new TopicIdPartition(topic, 0);
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        log.tiering.download(
                id,
                StoredTopics.logOf(log.image(), id),
                batches -> {
                    byte[] bytes = new byte[batches.remaining()];
                    batches.get(bytes);
                    all.writeBytes(bytes);
                });
        return all.toByteArray();
    }

    private List<String> keys(String directory) throws IOException {
        return new StoredCluster("reader", log.directory).keys(directory);
    }

    private static byte[] join(byte[] first, byte[] second) {
        return ByteBuffer.allocate(first.length + second.length).put(first).put(second).array();
    }
}
