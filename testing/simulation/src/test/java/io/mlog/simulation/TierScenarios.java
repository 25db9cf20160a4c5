package io.mlog.simulation;

import io.mlog.core.transaction.TransactionVersion;
import io.mlog.model.Acks;
import io.mlog.storage.memory.MemoryFileStore.Crash;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Scenarios in which one rule of tiered storage prevents lost, wrong or repeated records. */
final class TierScenarios {
    static final String DEPOSED = "a deposed leader commits no upload";
    static final String REPEATED = "an upload that is repeated after a timeout is committed once";
    static final String TRANSACTION = "an open transaction is uploaded only with its outcome";
    static final String OUTAGE = "records stay on the local disks while the store is down";
    static final String WRONG_BYTES = "wrong bytes from the store cause a retriable error";
    static final String COLLECTION = "collection spares the objects of all retained backups";
    static final String PAGES = "objects in pages stay readable until they are deleted";
    static final String NEW_REPLICA = "a new replica knows the producers of remote records";
    static final String OLD_METADATA = "a follower with old metadata gets the producer state";
    static final String RESTART = "producers of remote records are known after a power loss";
    static final String LOST_EPOCH =
            "a leader epoch that left with its segment ends no earlier one";
    static final String LOST_DISKS = "the remote log survives the loss of all disks";
    static final String DIVERGED = "a leader whose log diverges from the store is rebuilt";
    static final String DELETE_RECORDS =
            "DeleteRecords hides remote records while the store is down";
    static final String RETENTION = "total retention keeps retention.bytes in the store";
    static final String RETURNING = "a returning source keeps what a restored cluster uses";
    static final String TAKE_OVER = "a take-over deletes nothing of a source that runs";
    static final String FAST_CLOCK = "collection continues after a fast clock is corrected";
    static final String SLOW_CLOCK = "an upload with a slow clock does not expire early";
    static final String CLOCK_AHEAD = "a leader whose clock is a year ahead expires nothing";
    static final String CLOCK_BEHIND = "a slow leader that knows one other clock loses no record";
    static final String CLOCK_STEPS_BACK = "a leader that knows no other clock ignores a step back";
    static final String CLOCK_SWINGS = "a slow clock does not age a segment with future timestamps";
    static final String WRONG_STORE = "a broker with a wrong store neither uploads nor deletes";

    private static final long YEAR_MS = Duration.ofDays(365).toMillis();

    /** More objects than a manifest lists without a page. */
    private static final int PAGED_OBJECTS = 290;

    private TierScenarios() {}

    static Map<String, Runnable> all() {
        Map<String, Runnable> all = new TreeMap<>();
        all.put(DEPOSED, TierScenarios::deposedLeader);
        all.put(REPEATED, TierScenarios::repeatedUpload);
        all.put(TRANSACTION, TierScenarios::openTransaction);
        all.put(OUTAGE, TierScenarios::outage);
        all.put(WRONG_BYTES, TierScenarios::wrongBytes);
        all.put(COLLECTION, TierScenarios::collection);
        all.put(PAGES, TierScenarios::pages);
        all.put(NEW_REPLICA, TierScenarios::newReplica);
        all.put(OLD_METADATA, TierScenarios::oldMetadata);
        all.put(RESTART, TierScenarios::powerLoss);
        all.put(LOST_EPOCH, TierScenarios::lostEpoch);
        all.put(LOST_DISKS, TierScenarios::lostDisks);
        all.put(DIVERGED, TierScenarios::divergedLeader);
        all.put(DELETE_RECORDS, TierScenarios::deleteRecords);
        all.put(RETENTION, TierScenarios::totalRetention);
        all.put(RETURNING, TierScenarios::returningSource);
        all.put(TAKE_OVER, TierScenarios::takeOver);
        all.put(FAST_CLOCK, TierScenarios::fastClock);
        all.put(SLOW_CLOCK, TierScenarios::slowClock);
        all.put(CLOCK_AHEAD, TierScenarios::clockAhead);
        all.put(CLOCK_BEHIND, TierScenarios::clockBehind);
        all.put(CLOCK_STEPS_BACK, TierScenarios::clockStepsBack);
        all.put(CLOCK_SWINGS, TierScenarios::clockSwings);
        all.put(WRONG_STORE, TierScenarios::wrongStore);
        return all;
    }

    private static void check(boolean valid, String otherwise) {
        if (!valid) {
            throw new Violation(otherwise);
        }
    }

    private static void deposedLeader() {
        TierScene tier = new TierScene();
        tier.awaitAdoption();
        tier.stopStore();
        tier.scene.appendSettled(2);
        tier.scene.quorum().deafen(1, true);
        tier.scene.prefer(2);
        tier.store.reachable(1, true);
        tier.scene.until("broker 1 uploads", () -> manifests(tier) > 0);
        tier.scene.run(200);
        tier.finish();
    }

    private static void repeatedUpload() {
        TierScene tier = new TierScene();
        tier.awaitAdoption();
        tier.scene.quorum().deafen(1, true);
        tier.upload(1);
        tier.scene.until("broker 1 uploads again", () -> manifests(tier) > 1);
        tier.scene.run(200);
        tier.finish();
    }

    private static long manifests(TierScene tier) {
        return tier.store.keys().stream().filter(key -> key.endsWith(".manifest")).count();
    }

    private static void openTransaction() {
        TransactionScene transactions =
                new TransactionScene(Settings.PLAIN.withTiers(TierSettings.PLAIN));
        TierScene tier = new TierScene(transactions.scene);
        TransactionScene.Producer producer = transactions.producer(TransactionVersion.V2);
        producer.write(0);
        tier.scene.run(500);
        producer.abort();
        transactions.settle();
        tier.awaitOnlyRemote(1, 2, 3);
        tier.finish();
    }

    private static void outage() {
        TierScene tier = new TierScene();
        tier.append();
        tier.scene.until("a manifest is stored", () -> manifests(tier) > 0);
        tier.stopStore();
        tier.append();
        tier.scene.run(1000);
        check(tier.remote().end() == 1, "only the first record is to be uploaded");
        tier.finish();
    }

    private static void wrongBytes() {
        TierScene tier = new TierScene();
        tier.upload(3);
        tier.awaitOnlyRemote(1);
        for (SimulatedStore.Corruption kind :
                new SimulatedStore.Corruption[] {
                    SimulatedStore.Corruption.FLIPPED_EPOCH,
                    SimulatedStore.Corruption.TRUNCATED,
                    SimulatedStore.Corruption.MISSING
                }) {
            tier.store.corrupt(kind, 100);
            check(tier.fetch(1, 0) == 0, "a consumer gets records despite " + kind);
            tier.scene.run(1100); // A failed download is reported for a second.
        }
        tier.finish();
    }

    private static void collection() {
        TierScene tier = new TierScene();
        tier.upload(12);
        tier.finish();
        tier.rest.checkTopicDeletion();
    }

    private static void returningSource() {
        TierScene tier = new TierScene();
        tier.upload(3);
        tier.awaitBackup();
        tier.scene.crashAll(Crash.PROCESS);
        RestoredCluster restored = new RestoredCluster(tier.scene.cluster(), "restored");
        restored.restore(false);
        tier.scene.settle();
        tier.upload(6);
        delete(tier, 8);
        tier.scene.run(2000);
        restored.cleanUp();
        tier.finish();
    }

    private static void takeOver() {
        TierScene tier = new TierScene();
        tier.upload(3);
        tier.awaitBackup();
        RestoredCluster restored = new RestoredCluster(tier.scene.cluster(), "restored");
        restored.restore(true);
        tier.scene.run(1100); // The idle source notices the restore.
        restored.collect();
        tier.upload(2);
        restored.collect();
        restored.cleanUp();
        tier.finish();
    }

    private static void fastClock() {
        TierScene tier = new TierScene();
        tier.stepClocks(Duration.ofDays(8));
        tier.upload(4);
        tier.awaitBackup();
        tier.stepClocks(Duration.ofDays(-8));
        tier.scene.until(
                "all garbage is collected",
                () -> tier.scene.cluster().invariants().tier().orphans().isEmpty());
        tier.finish();
    }

    private static void slowClock() {
        TierScene tier =
                new TierScene(TierSettings.PLAIN.withRetentionMs(Duration.ofDays(7).toMillis()));
        tier.stopStore();
        tier.scene.appendSettled(2);
        tier.stepClocks(Duration.ofDays(-8));
        tier.store.recover();
        tier.awaitUpload();
        tier.stepClocks(Duration.ofDays(8));
        tier.scene.run(2000);
        tier.finish();
    }

    private static void clockAhead() {
        TierScene tier = new TierScene(TierSettings.PLAIN.withClockSteps());
        tier.upload(2);
        tier.scene.run(2000);
        tier.scene
                .broker(tier.scene.decided().leader())
                .clock()
                .jump(Duration.ofDays(365).toMillis());
        tier.scene.run(2000);
        tier.upload(1);

        int fast = tier.scene.decided().leader();
        tier.scene.crash(fast, Crash.PROCESS);
        startAsLeader(tier.scene, fast);
        tier.scene.run(2000);
        tier.finish();
    }

    private static void clockBehind() {
        TierScene tier = slowLeaderThatKnowsOneClock();

        appendWithClockErrors(tier, -1);

        tier.scene.run(2000);
        tier.finish();
    }

    private static void clockSwings() {
        TierScene tier = slowLeaderThatKnowsOneClock();
        tier.stopStore();
        tier.scene.broker(2).clock().setError(YEAR_MS);
        tier.scene.run(2000);
        tier.append();
        tier.scene.broker(2).clock().setError(0);
        tier.scene.run(2000);

        appendWithClockErrors(tier, -1);

        tier.scene.run(2000);
        tier.finish();
    }

    /** The other brokers are offline when broker 1 first requests their clocks. */
    private static void clockStepsBack() {
        TierScene tier = new TierScene(TierSettings.PLAIN.withClockSteps());
        Scene scene = tier.scene;
        tier.awaitAdoption();
        scene.crashAll(Crash.PROCESS);
        scene.start(1);
        scene.run(20);
        tier.moveLeader(1);
        scene.settle();
        scene.knowsAll(1);
        scene.run(20);

        appendWithClockErrors(tier, -1);

        scene.run(2000);
        tier.finish();
    }

    /** Appends one record for each error of broker 1's clock, and then corrects the clock. */
    private static void appendWithClockErrors(TierScene tier, int... years) {
        for (int each : years) {
            tier.scene.broker(1).clock().setError(each * YEAR_MS);
            tier.append();
        }
        tier.scene.broker(1).clock().setError(0);
    }

    /** A simulated broker stores no trusted time, so only the other clock protects its records. */
    private static TierScene slowLeaderThatKnowsOneClock() {
        TierScene tier = new TierScene(TierSettings.PLAIN.withClockSteps());
        Scene scene = tier.scene;
        tier.awaitAdoption();
        tier.moveLeader(2);
        scene.crashUntilFenced(3, Crash.PROCESS);
        scene.crash(1, Crash.PROCESS);
        scene.broker(1).clock().setError(-YEAR_MS);
        startAsLeader(scene, 1);
        return tier;
    }

    private static void startAsLeader(Scene scene, int id) {
        scene.startUntilServing(id);
        scene.until("the broker is in sync", () -> scene.isr().contains(id));
        scene.prefer(id);
        scene.until("the broker leads", () -> scene.leads(id) >= 0);
        scene.until("the broker has read a clock", scene.broker(id).running()::hasReadAnotherClock);
    }

    private static void wrongStore() {
        TierScene tier = new TierScene();
        tier.upload(1);
        tier.store.unmount(3);
        tier.upload(2);
        tier.awaitOnlyRemote(1, 2);
        tier.moveLeader(3);
        tier.scene.quorum().moveLeader(3);
        tier.append();
        tier.scene.run(2000);
        check(tier.localStart(3) <= 1, "broker 3 deletes records that its store does not have");
        tier.finish();
    }

    private static void pages() {
        TierScene tier = new TierScene(TierSettings.PLAIN.withoutMerges());
        tier.upload(PAGED_OBJECTS);
        check(hasPage(tier), "no page was written");
        delete(tier, 200);
        tier.finish();
        delete(tier, 270);
        tier.finish();
        check(!hasPage(tier), "a page of deleted objects remains");
    }

    private static boolean hasPage(TierScene tier) {
        return tier.store.keys().stream().anyMatch(key -> key.endsWith(".page"));
    }

    private static void newReplica() {
        TierScene tier = new TierScene();
        tier.sendIdempotent();
        tier.awaitOnlyRemote(1);
        tier.replaceDisk(3);
        tier.moveLeader(3);
        checkRecognized(tier);
    }

    private static void oldMetadata() {
        TierScene tier = new TierScene();
        tier.scene.quorum().moveLeader(2);
        tier.scene.quorum().deafen(3, true);
        tier.scene.cutBothWays(1, 3);
        tier.scene.until("3 leaves the ISR", () -> !tier.scene.isr().contains(3));
        tier.sendIdempotent();
        tier.awaitOnlyRemote(1);
        tier.scene.network().heal();
        tier.scene.run(1500);
        tier.scene.quorum().recover();
        tier.moveLeader(3);
        checkRecognized(tier);
    }

    private static void powerLoss() {
        TierScene tier = new TierScene();
        tier.sendIdempotent();
        tier.awaitOnlyRemote(1, 2, 3);
        tier.scene.run(1100); // A checkpoint saves the new start of each log.
        tier.scene.crashAll(Crash.POWER);
        tier.scene.settle();
        tier.scene.until("all know the ISR", tier.scene.cluster()::allKnowFullIsr);
        checkRecognized(tier);
    }

    private static void lostEpoch() {
        TierScene tier = new TierScene();
        tier.upload(1);
        tier.scene.run(1100); // A checkpoint saves recovery points in the first epoch.
        tier.moveLeader(2);
        tier.upload(1);
        tier.awaitOnlyRemote(3);
        tier.scene.crashUntilFenced(3, Crash.PROCESS);
        tier.finish();
    }

    private static void lostDisks() {
        TierScene tier = new TierScene();
        tier.sendIdempotent();
        tier.upload(2);
        tier.loseDisks(0);
        checkRecognized(tier);
    }

    private static void checkRecognized(TierScene tier) {
        // The batch is sent only once, so the leader must know that the ISR is large enough.
        tier.scene.until("all know the ISR", tier.scene.cluster()::allKnowFullIsr);
        check(tier.sendIdempotent() == 0, "a repeated batch is appended again");
        tier.finish();
    }

    private static void divergedLeader() {
        TierScene tier = new TierScene();
        tier.scene.quorum().moveLeader(2);
        tier.scene.network().isolate(1, false);
        tier.scene.append(1, Acks.LEADER, 5);
        tier.scene.until("2 leads", () -> tier.scene.leads(2) >= 0);
        tier.upload(2);
        tier.scene.crash(1, Crash.PROCESS);
        tier.scene.network().heal();
        tier.loseDisks(1);
        check(tier.scene.decided().leader() == 1, "the diverged replica is to be elected");
        tier.finish();
    }

    private static void deleteRecords() {
        TierScene tier = new TierScene();
        tier.upload(3);
        tier.awaitOnlyRemote(1, 2, 3);
        tier.stopStore();
        delete(tier, 2);
        tier.store.recover();
        tier.moveLeader(2);
        check(tier.fetch(2, 0) == 0, "a consumer gets deleted records");
        tier.finish();
    }

    private static void delete(TierScene tier, long offset) {
        CompletableFuture<Void> deleted =
                tier.scene.deleteBefore(tier.scene.decided().leader(), offset);
        tier.scene.until("DeleteRecords gets a response", deleted::isDone);
        check(!deleted.isCompletedExceptionally(), "DeleteRecords fails");
    }

    private static void totalRetention() {
        TierScene tier = new TierScene(TierSettings.PLAIN.withoutMerges().withRetentionBytes(250));
        tier.upload(8);
        tier.finish();
        check(tier.remote().start() > 0, "retention has deleted nothing");
    }
}
