package io.mlog.simulation;

import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.model.Acks;
import io.mlog.model.ErrorCode;
import io.mlog.partitions.Partition;
import io.mlog.services.records.PartitionProduced;
import io.mlog.services.records.ProduceCommand;
import io.mlog.storage.memory.MemoryFileStore.Crash;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/** A {@link Scene} whose topic is tiered. Records leave the local disks soon after their upload. */
final class TierScene {
    private static final long PRODUCER_ID = 5;

    final Scene scene;
    final SimulatedStore store;
    final TierAtRest rest;
    private final Cluster cluster;

    TierScene() {
        this(TierSettings.PLAIN);
    }

    TierScene(TierSettings settings) {
        this(new Scene(Settings.PLAIN.withTiers(settings)));
    }

    TierScene(Scene scene) {
        this.scene = scene;
        this.cluster = scene.cluster();
        this.store = cluster.machines().store();
        this.rest = new TierAtRest(cluster);
    }

    RemoteLog remote() {
        return cluster.machines().remoteLog(0);
    }

    /** Appends one record, and returns as soon as it is acknowledged. */
    void append() {
        scene.until(
                "a record is acknowledged",
                scene.append(scene.decided().leader(), Acks.ALL)::isGood);
    }

    /** Appends and uploads that many records, one after the other. */
    void upload(int count) {
        for (int i = 0; i < count; i++) {
            append();
            awaitUpload();
        }
    }

    /** Runs until the brokers have confirmed the store, for which they need the metadata log. */
    void awaitAdoption() {
        scene.until(
                "the store is adopted",
                () -> scene.quorum().image().remote().identity().isRecorded());
        scene.run(500);
    }

    void awaitUpload() {
        scene.until(
                "all is uploaded", () -> remote().end() == cluster.invariants().records(0).end());
    }

    /** Runs until these brokers have no record on their disks. */
    void awaitOnlyRemote(int... brokers) {
        awaitUpload();
        for (int broker : brokers) {
            Partition replica = Objects.requireNonNull(scene.broker(broker).running().partition(0));
            scene.until(
                    "local retention has run",
                    () -> replica.log().logStartOffset() == remote().end());
        }
    }

    void awaitBackup() {
        scene.until("the metadata is backed up", cluster.invariants().tier()::isBackedUp);
    }

    void stepClocks(Duration step) {
        cluster.machines().all().forEach(each -> each.clock().jump(step.toMillis()));
    }

    long localStart(int broker) {
        return Objects.requireNonNull(scene.broker(broker).running().partition(0))
                .log()
                .logStartOffset();
    }

    void stopStore() {
        cluster.machines().all().forEach(each -> store.reachable(each.id(), false));
    }

    /** Sends the one batch of an idempotent producer to the leader, and returns its offset. */
    long sendIdempotent() {
        List<PartitionProduced> results = new ArrayList<>();
        ProduceCommand.PartitionBatches batch =
                new ProduceCommand.PartitionBatches(
                        cluster.machines().settings().partition(0),
                        Batches.of(PRODUCER_ID, 0, 2),
                        1);
        scene.broker(scene.decided().leader())
                .running()
                .records()
                .produce(
                        new ProduceCommand(Acks.ALL, Scene.PRODUCE_TIMEOUT_MS, List.of(batch)),
                        results::addAll);
        scene.until(
                "the batch is acknowledged",
                () -> !results.isEmpty() && results.getFirst().error() == ErrorCode.NONE);
        return results.getFirst().baseOffset();
    }

    /** Fetches once, and returns the next offset to fetch. */
    long fetch(int broker, long offset) {
        CompletableFuture<Long> next =
                new StableConsumer(cluster.clients(), 0)
                        .read(scene.broker(broker).running(), offset, 0);
        scene.until("the fetch gets a response", next::isDone);
        return next.join();
    }

    void replaceDisk(int broker) {
        scene.crashUntilFenced(broker, Crash.PROCESS);
        scene.broker(broker).loseDisk();
        scene.start(broker);
    }

    /** Only {@code survivor} keeps its disk; 0 for none. Returns when the cluster has settled. */
    void loseDisks(int survivor) {
        new LossOfAllDisks(cluster, new SplittableRandom(1)).strike(survivor);
        scene.until(
                "a leader serves",
                () -> scene.decided().hasLeader() && scene.leads(scene.decided().leader()) >= 0);
        scene.settle();
    }

    void moveLeader(int to) {
        scene.settle();
        scene.prefer(to);
        scene.until(to + " leads", () -> scene.leads(to) >= 0);
    }

    /** Ends all faults. Every replica must then return all records, and no orphan may remain. */
    void finish() {
        store.recover();
        scene.quorum().recover();
        scene.settle();
        rest.checkRecords();
        rest.checkNoOrphans();
    }
}
