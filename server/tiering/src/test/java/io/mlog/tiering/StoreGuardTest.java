package io.mlog.tiering;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.core.metadata.codec.ImageCodec;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.command.MetadataCommand.RemoteChange;
import io.mlog.core.metadata.image.ConfigEdit;
import io.mlog.core.metadata.image.ConfigOwner;
import io.mlog.core.metadata.image.ImageReplay;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.MetadataRecord;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.storage.remote.ObjectStore;
import io.mlog.tiering.backup.Backup;
import io.mlog.tiering.backup.BackupCipher;
import io.mlog.tiering.backup.ClaimFiles;
import io.mlog.tiering.identity.StoreGuard;
import io.mlog.tiering.identity.StoreGuard.State;
import io.mlog.tiering.objects.Keys;
import io.mlog.tiering.objects.RemoteObjects;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

/** Brokers that meet a wrong store, or another copy of their cluster. */
final class StoreGuardTest {
    private static final ObjectStore.Content BYTE = ObjectStore.Content.of(ByteBuffer.allocate(1));

    private final Random random = new Random(1);
    private final StoredCluster cluster = new StoredCluster("c");
    private final StoredCluster elsewhere = new StoredCluster("c");
    private final Broker controller = new Broker(cluster, cluster.store, true);

    StoreGuardTest() throws IOException {
        cluster.apply(
                new MetadataCommand.CreateTopic(
                        "orders", StoredCluster.ID.topicId(), 1, 1, List.of(), Map.of()));
    }

    @Test
    void aBrokerOnAnotherStoreChangesNothingThere() throws IOException {
        controller.expect(State.CONFIRMED);
        elsewhere.put("c/kept");
        for (boolean controls : List.of(false, true)) {
            new Broker(cluster, elsewhere.store, controls).expect(State.WRONG_STORE).cannotChange();
        }
        assertThat(elsewhere.keys("")).containsExactly("c/kept");
    }

    @Test
    void nothingIsChangedBeforeTheFirstCheck() {
        controller.cannotChange();
    }

    @Test
    void aBrokerThatLosesTheRaceForTheFirstIdentityJudgesItsStoreInTheSameCheck()
            throws IOException {
        Queue<Runnable> steps = new ArrayDeque<>();
        Broker late = new Broker(cluster, cluster.store, true, steps::add);
        Broker misplaced = new Broker(cluster, elsewhere.store, false, steps::add);
        var checks = List.of(late.guard.check(), misplaced.guard.check());
        checks.forEach(_ -> steps.remove().run()); // Each finds a store without an identity.

        new Broker(cluster, cluster.store, false).expect(State.CONFIRMED);
        while (!steps.isEmpty()) {
            steps.remove().run();
        }

        assertThat(late.guard.failure()).isEmpty();
        assertThat(late.guard.isConfirmed()).isTrue();
        assertThat(misplaced.guard.verdict().state()).isEqualTo(State.WRONG_STORE);
        assertThat(elsewhere.keys("")).isEmpty();
    }

    @Test
    void anUploadDuringWhichTheStoreVanishesFails() {
        controller.expect(State.CONFIRMED);
        ObjectStore.Content vanishing =
                new ObjectStore.Content() {
                    @Override
                    public long size() {
                        return 1;
                    }

                    @Override
                    public void read(long position, ByteBuffer target) throws IOException {
                        deleteIdentity();
                        BYTE.read(position, target);
                    }
                };

        assertThatThrownBy(() -> controller.objects.store().put("c/data", vanishing))
                .hasMessageContaining("lacks");
        assertThat(controller.guard.isConfirmed()).isFalse();
        controller.cannotChange();
    }

    @Test
    void aStoreWithoutAnIdentityIsAdoptedOnlyIfItHasTheManifests() throws IOException {
        upload();

        new Broker(cluster, elsewhere.store, true).expect(State.WRONG_STORE);
        assertThat(elsewhere.keys("")).isEmpty();
        controller.expect(State.CONFIRMED);
    }

    @Test
    void anIdentityThatALifecycleRuleDeletedIsReplaced() throws IOException {
        upload();
        controller.expect(State.CONFIRMED);
        deleteIdentity();

        controller.expect(State.CONFIRMED).objects.confirm();
        new Broker(cluster, cluster.store, false).expect(State.CONFIRMED);
    }

    @Test
    void aMovedStoreIsConfirmedOnceTheCopyIsCurrent() throws IOException {
        controller.expect(State.CONFIRMED);
        copyStore();
        work(2);
        Broker moved = new Broker(cluster, elsewhere.store, true).expect(State.WRONG_STORE);

        copyStore();
        moved.expect(State.CONFIRMED);
    }

    @Test
    void anOperatorReplacesALostStore() throws IOException {
        work(1);
        Broker replaced = new Broker(cluster, elsewhere.store, true).expect(State.WRONG_STORE);

        assertThat(replaced.guard.adopt(true).join())
                .singleElement()
                .asString()
                .contains("1 of 1 checked partition", "orders-0");
        assertThat(elsewhere.keys("")).isEmpty();
        replaced.guard.adopt(false).join();

        replaced.expect(State.CONFIRMED).objects.confirm();
        controller.cannotChange();
    }

    @Test
    void anOldCopyStaysStoppedAcrossRestartsAndLeavesTheOriginalAlone() throws IOException {
        work(1);
        elsewhere.goBackTo(cluster.image());
        work(3);
        elsewhere.goBackTo(elsewhere.image().stepped(1000));
        List<String> before = cluster.keys("");

        new Broker(elsewhere, cluster.store, true).expect(State.FOREIGN_HISTORY).cannotChange();

        assertThat(cluster.keys("")).isEqualTo(before);
        controller.expect(State.CONFIRMED);
        elsewhere.goBackTo(
                ImageCodec.decode(ByteBuffer.wrap(ImageCodec.encode(elsewhere.image()))));
        new Broker(elsewhere, elsewhere.store, true).expect(State.FOREIGN_HISTORY);
    }

    @Test
    void aForeignBackupIsRecognizedWithoutMarks() throws IOException {
        elsewhere.goBackTo(cluster.image().stepped(1000));
        upload();
        backUp(cluster.image());

        new Broker(elsewhere, cluster.store, true).expect(State.FOREIGN_HISTORY);
    }

    @Test
    void anIdleOriginalStopsItsCloneUntilAnOperatorChooses() throws IOException {
        work(1);
        elsewhere.goBackTo(cluster.image().stepped(1000));
        Broker clone = new Broker(elsewhere, cluster.store, true).expect(State.CONFIRMED);
        backUp(elsewhere.image());

        controller.expect(State.FOREIGN_HISTORY).cannotChange();
        clone.expect(State.FOREIGN_HISTORY).cannotChange();

        controller.guard.adopt(false).join();
        controller.expect(State.CONFIRMED);
        clone.expect(State.FOREIGN_HISTORY);
        assertThat(Backup.list(cluster.store, "c"))
                .singleElement()
                .matches(own -> own.index() < 1000);
    }

    @Test
    void anOriginalThatStartsAfterItsCloneStopsItOnlyBeforeADeletion() throws IOException {
        work(1);
        elsewhere.goBackTo(cluster.image());
        Broker clone = new Broker(elsewhere, cluster.store, true).expect(State.CONFIRMED);
        backUp(elsewhere.image());
        Broker original = new Broker(cluster, cluster.store, true).expect(State.FOREIGN_HISTORY);
        original.expect(State.FOREIGN_HISTORY);
        clone.expect(State.CONFIRMED);

        elsewhere.apply(new MetadataCommand.DeleteTopic("orders", StoredCluster.ID.topicId()));
        backUp(elsewhere.image());
        original.expect(State.FOREIGN_HISTORY);
        clone.expect(State.FOREIGN_HISTORY).cannotChange();

        clone.guard.adopt(false).join();
        List<String> chosen = cluster.keys("");
        original.expect(State.FOREIGN_HISTORY);
        assertThat(cluster.keys("")).isEqualTo(chosen);
        clone.expect(State.CONFIRMED);
    }

    @Test
    void anAdoptionNamesTheOtherCopysUploadsAndWaitsForTheirRestore() throws IOException {
        work(1);
        elsewhere.goBackTo(cluster.image());
        work(1);
        backUp(cluster.image());
        Broker old = new Broker(elsewhere, cluster.store, true).expect(State.FOREIGN_HISTORY);
        List<String> before = cluster.keys("c/");

        assertThat(old.guard.adopt(true).join())
                .anyMatch(each -> each.contains("permanently deleted: orders-0"));
        ClaimFiles restore = new ClaimFiles(cluster.store, "rescue");
        restore.claim(cluster.image(), Map.of(), 1, 1);
        assertThatThrownBy(() -> old.guard.adopt(false).join())
                .hasMessageContaining("unfinished restore of cluster rescue");
        assertThat(cluster.keys("c/")).isEqualTo(before);

        restore.finish();
        old.guard.adopt(false).join();
        old.expect(State.CONFIRMED);
    }

    @Test
    void lateWritesCrashesAndOtherClustersAreNoForeignHistory() throws IOException {
        work(1);
        MetadataImage deposed = cluster.image();
        List<String> late = cluster.keys("c/identity/");
        work(4);
        for (String key : late) {
            cluster.put(key);
        }
        backUp(deposed);
        backUp(new StoredCluster("other").image().stepped(1000));
        backUp(cluster.image());
        var identity = cluster.image().remote().identity();
        cluster.apply(new MetadataCommand.SetStoreIdentity(identity, identity.withNextMark(7)));

        new Broker(cluster, cluster.store, false).expect(State.CONFIRMED);
        new Broker(cluster, cluster.store, true).expect(State.CONFIRMED);
        controller.expect(State.CONFIRMED);
    }

    @Test
    void anIdleClusterWritesNoMarksAndKeepsTwo() throws IOException {
        work(5);
        long index = cluster.appliedIndex();

        controller.expect(State.CONFIRMED).guard.adopt(false).join();

        assertThat(cluster.appliedIndex()).isEqualTo(index);
        assertThat(cluster.keys("c/identity/")).filteredOn(key -> key.endsWith(".mark")).hasSize(2);
    }

    @Test
    void aForeignHistoryThatVersion10StoredLastsUntilTheAdoption() throws IOException {
        StoredCluster held = new StoredCluster("c", cluster.store, MetadataLevel.TIERED_STORAGE);
        backUp(held.image().stepped(10));
        held.apply(
                new MetadataCommand.SetConfigs(
                        ConfigOwner.ALL_BROKERS,
                        false,
                        List.of(new ConfigEdit.Put(ConfigOwner.STORE_CONTESTED, "c"))));
        held.goBackTo(
                ImageReplay.replay(
                        held.image().stepped(20),
                        List.of(new MetadataRecord.LevelRaised(MetadataLevel.OLDEST))));
        Broker follower = new Broker(held, cluster.store, false).expect(State.FOREIGN_HISTORY);

        Broker restarted = new Broker(held, cluster.store, true).expect(State.FOREIGN_HISTORY);
        restarted.cannotChange();
        assertThat(restarted.guard.adopt(true).join()).isNotEmpty();
        restarted.expect(State.FOREIGN_HISTORY);

        restarted.guard.adopt(false).join();

        assertThat(restarted.guard.isConfirmed()).isTrue();
        follower.expect(State.CONFIRMED);
        new Broker(held, cluster.store, true).expect(State.CONFIRMED);
        assertThat(held.image().configs(ConfigOwner.ALL_BROKERS)).isEmpty();
    }

    @Test
    void aConflictThatAnEarlierReleaseHasRestoredFromAnotherClusterIsIgnored() {
        cluster.apply(
                new MetadataCommand.SetConfigs(
                        ConfigOwner.ALL_BROKERS,
                        false,
                        List.of(new ConfigEdit.Put(ConfigOwner.STORE_CONTESTED, "source"))));

        controller.expect(State.CONFIRMED);
    }

    private void work(int rounds) throws IOException {
        for (int round = 0; round < rounds; round++) {
            upload();
            controller.expect(State.CONFIRMED);
        }
    }

    private void upload() throws IOException {
        int next = cluster.image().remote().of(StoredCluster.ID).version().sequence() + 1;
        int epoch = cluster.image().partition(StoredCluster.NAME).orElseThrow().leaderEpoch();
        RemoteLog.Version version = new RemoteLog.Version(next, epoch, 0);
        cluster.put(Keys.directory("c", StoredCluster.ID) + Keys.manifest(version));
        RemoteLog log = new RemoteLog(0, next, epoch, 1, 1, 1, version, RemoteLog.Oldest.NONE);
        cluster.apply(
                new MetadataCommand.CommitRemote(
                        List.of(new RemoteChange.Uploaded(StoredCluster.ID, log))));
    }

    private void backUp(MetadataImage image) throws IOException {
        Backup.write(cluster.store, image, 1, BackupCipher.NONE);
    }

    private void copyStore() throws IOException {
        for (String key : cluster.keys("")) {
            elsewhere.put(key);
        }
    }

    private void deleteIdentity() throws IOException {
        for (String key : cluster.keys("c/identity/")) {
            cluster.store.delete(key);
        }
    }

    private final class Broker {
        final StoreGuard guard;
        final RemoteObjects objects;

        Broker(StoredCluster log, ObjectStore store, boolean controls) {
            this(log, store, controls, Runnable::run);
        }

        Broker(StoredCluster log, ObjectStore store, boolean controls, Executor workers) {
            guard =
                    new StoreGuard(
                            new StoreGuard.Context(
                                    () -> store,
                                    log,
                                    () -> controls,
                                    workers,
                                    log.timer,
                                    random,
                                    BackupCipher.NONE));
            objects = new RemoteObjects(() -> store, guard, "c", log.objects.buffers());
        }

        Broker expect(State state) {
            guard.check().join();
            assertThat(guard.verdict().state()).as(guard.verdict().problem()).isEqualTo(state);
            return this;
        }

        void cannotChange() {
            assertThatThrownBy(() -> objects.store().put("c/new", BYTE))
                    .isInstanceOf(IOException.class);
            assertThatThrownBy(() -> objects.store().delete("c/kept"))
                    .isInstanceOf(IOException.class);
        }
    }
}
