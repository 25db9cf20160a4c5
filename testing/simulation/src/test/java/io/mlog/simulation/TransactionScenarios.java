package io.mlog.simulation;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.transaction.TransactionVersion;
import io.mlog.model.Acks;
import io.mlog.storage.memory.MemoryFileStore.Crash;
import io.mlog.transactions.TransactionCoordinator;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** The {@link Scenarios} with transactions. What a story leaves open is aborted by its time-out. */
final class TransactionScenarios {
    private static final int STATE = TransactionScene.STATE;
    private static final String MARKER = "marker for orders-0";
    private static final String ANSWER = "answer to question about orders-0";

    private final TransactionScene shop = new TransactionScene();
    private final Scene scene = shop.scene;

    private TransactionScenarios() {}

    static Map<String, Runnable> all() {
        Map<String, Runnable> all = new TreeMap<>();
        all.put(
                "an open transaction holds readers back until its time is over",
                story(TransactionScenarios::vanished));
        all.put(
                "an abort in a later segment hides its batches",
                story(TransactionScenarios::abortInLaterSegment));
        all.put("a marker that is cut ends nothing", story(TransactionScenarios::cutMarker));
        all.put(
                "a marker overtakes the answer about a first batch",
                story(TransactionScenarios::overtakenAnswer));
        all.put(
                "the next coordinator sends the marker that is missing",
                story(TransactionScenarios::missingMarker));
        all.put(
                "a commit that only its coordinator has is not told",
                story(TransactionScenarios::uncommittedDecision));
        all.put(
                "a late marker leaves the next transaction alone",
                story(TransactionScenarios::lateMarker));
        all.put(
                "a late marker meets a broker that leads again",
                story(TransactionScenarios::lateMarkerAfterElections));
        all.put(
                "a former coordinator confirms no batch",
                story(TransactionScenarios::formerCoordinatorIsAsked));
        all.put(
                "a former coordinator takes no commit for a repeated one",
                story(TransactionScenarios::formerCoordinatorCommits));
        all.put(
                "the next transaction overtakes no commit that is held",
                story(TransactionScenarios::heldCommit));
        all.put(
                "a new coordinator waits for the metadata that elected it",
                story(TransactionScenarios::oldImage));
        all.put(
                "a transaction in the last epoch times out",
                story(TransactionScenarios::lastEpoch));
        all.put(
                "a fenced producer does not get the epoch of its successor",
                story(TransactionScenarios::successorOfVersionOne));
        all.put(
                "after a cut the first transaction begins lower",
                story(TransactionScenarios::lowerFirstTransaction));
        return all;
    }

    private static Runnable story(Consumer<TransactionScenarios> steps) {
        return () -> {
            TransactionScenarios fresh = new TransactionScenarios();
            steps.accept(fresh);
            fresh.shop.settle();
        };
    }

    private void vanished() {
        TransactionScene.Producer producer = shop.producer(TransactionVersion.V2);
        producer.write(0, 1);
        scene.append(1, Acks.ALL);
        scene.run(50);
        shop.read(1);
        shop.read(2);
    }

    private void abortInLaterSegment() {
        TransactionScene.Producer producer = shop.producer(TransactionVersion.V2);
        producer.write(0);
        scene.appendSettled(20);
        producer.abort();
        producer.begin();
        producer.write(0);
        producer.commit();
        scene.crashAll(Crash.POWER);
    }

    private void cutMarker() {
        TransactionScene.Producer producer = shop.producer(TransactionVersion.V2);
        scene.quorum().moveLeader(2);
        producer.write(0);
        scene.run(20);
        scene.network().cut(1, 2);
        scene.network().cut(1, 3);
        producer.end(shop.coordinator(), true);
        scene.until("1 alone has the marker", () -> scene.end(1) == 2);
        shop.calls().withhold(MARKER);
        shop.move(0, 2);
        scene.network().heal();
        scene.until("1 is cut", () -> scene.end(1) == 1);
        scene.appendSettled(2);
        scene.run(100);
        shop.read(1);
        shop.calls().admit(MARKER).run();
    }

    private void overtakenAnswer() {
        TransactionScene.Producer producer = shop.producer(TransactionVersion.V1);
        shop.await(producer.add(0));
        shop.calls().withhold(ANSWER);
        producer.send(producer.batch(0));
        scene.run(20);
        producer.abort();
        shop.calls().admit(ANSWER).run();
    }

    private void missingMarker() {
        TransactionScene.Producer producer = shop.producer(TransactionVersion.V2);
        producer.write(0, 1);
        shop.calls().withhold(MARKER);
        producer.commit();
        scene.run(50);
        scene.crash(3, Crash.POWER);
        shop.calls().admit(MARKER);
    }

    private void uncommittedDecision() {
        TransactionScene.Producer producer = shop.producer(TransactionVersion.V2);
        scene.quorum().moveLeader(1);
        producer.write(0, 1);
        scene.network().isolate(3, false);
        scene.broker(3).disk().hold();
        producer.end(shop.coordinator(), true);
        scene.run(600);
        scene.crash(3, Crash.POWER);
        shop.move(STATE, 1);
        scene.run(ProducerInstance.MOST_TIMEOUT_MS + 2000);
    }

    private void lateMarker() {
        TransactionScene.Producer producer = shop.producer(TransactionVersion.V1);
        producer.write(0);
        shop.calls().withhold(MARKER);
        producer.commit();
        Runnable late = shop.calls().admit(MARKER);
        producer.begin();
        producer.write(0);
        late.run();
    }

    private void lateMarkerAfterElections() {
        TransactionScene.Producer producer = shop.producer(TransactionVersion.V1);
        producer.write(0);
        shop.calls().withhold(MARKER);
        producer.commit();
        Runnable late = shop.calls().admit(MARKER);
        shop.move(0, 2);
        producer.begin();
        producer.write(0);
        shop.move(0, 1);
        late.run();
    }

    private void formerCoordinatorIsAsked() {
        TransactionScene.Producer producer = shop.producer(TransactionVersion.V1);
        scene.quorum().moveLeader(2);
        shop.await(producer.add(0));
        TransactionalBatch late = producer.batch(0);
        MetadataImage before = scene.quorum().image();
        scene.quorum().deafen(3, true);
        shop.move(STATE, 2);
        producer.abort();
        scene.run(100);
        shop.leader(0).coordinator().acted(before);
        producer.send(late);
        scene.run(50);
        shop.leader(0).coordinator().acted(scene.quorum().image());
    }

    private void formerCoordinatorCommits() {
        TransactionScene.Producer producer = shop.producer(TransactionVersion.V1);
        scene.quorum().moveLeader(1);
        producer.write(0);
        producer.commit();
        scene.run(50);
        TransactionCoordinator former = shop.coordinator();
        scene.quorum().deafen(3, true);
        shop.move(STATE, 1);
        producer.begin();
        producer.write(0);
        producer.end(former, true);
        scene.run(50);
    }

    private void heldCommit() {
        TransactionScene.Producer producer = shop.producer(TransactionVersion.V1);
        producer.write(0);
        shop.calls().withhold(MARKER);
        CompletableFuture<Void> commit = producer.end(shop.coordinator(), true);
        producer.add(0); // late copies of both its requests
        producer.end(shop.coordinator(), true);
        shop.await(commit);
        producer.begin();
        shop.calls().admit(MARKER).run();
        producer.write(0);
    }

    private void oldImage() {
        TransactionScene.Producer producer = shop.producer(TransactionVersion.V2);
        producer.write(0);
        shop.calls().withhold(MARKER);
        producer.commit();
        shop.move(STATE, 2);
        shop.calls().admit(MARKER);
        // As another thread sees it while the reconciler opens the logs of a new topic.
        shop.coordinator().acted(shop.beforeTheTopic());
        scene.run(100);
        shop.coordinator().acted(scene.quorum().image());
    }

    private void lastEpoch() {
        shop.skipToEpoch(Short.MAX_VALUE - 2);
        shop.move(STATE, 1);
        scene.run(50);
        shop.producer(TransactionVersion.V2).write(0);
    }

    private void successorOfVersionOne() {
        TransactionScene.Producer producer = shop.producer(TransactionVersion.V2);
        TransactionScene.Producer next = shop.producer(TransactionVersion.V1);
        next.write(0);
        next.abort();
        producer.end(shop.coordinator(), false);
    }

    private void lowerFirstTransaction() {
        TransactionScene.Producer producer = shop.producer(TransactionVersion.V1);
        scene.quorum().moveLeader(2);
        shop.move(STATE, 1);
        shop.await(producer.add(0));
        scene.run(20);
        TransactionalBatch batch = producer.batch(0);
        scene.broker(1).disk().hold();
        scene.append(1, Acks.LEADER);
        scene.run(20);
        scene.network().isolate(1, false);
        scene.append(1, Acks.LEADER);
        producer.send(batch);
        scene.broker(1).disk().release();
        scene.until(
                "1 alone has it, at offset 2",
                () -> scene.end(1) == 3 && scene.highWatermark(1) == 1);
        scene.prefer(2);
        scene.run(50);
        scene.broker(3).disk().hold();
        producer.send(batch);
        scene.until("2 has it at offset 1", () -> scene.end(2) == 2);
        scene.append(2, Acks.LEADER);
        scene.append(2, Acks.LEADER);
        scene.network().heal();
        scene.until("1 follows", () -> scene.end(1) == 4);
        shop.read(1);
    }
}
