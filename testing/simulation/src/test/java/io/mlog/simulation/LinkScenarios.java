package io.mlog.simulation;

import io.mlog.storage.memory.MemoryFileStore.Crash;
import java.util.Map;
import java.util.SplittableRandom;

/** Scenarios of a cluster link. Each starts with offsets 0 and 1 copied to all replicas. */
final class LinkScenarios {
    static final String HOLE = "two leaders copy the same offsets before and after compaction";
    static final String DIVERGED = "a source that loses its tail and grows again stops the copy";
    static final String OVERTAKEN = "retention on the source stops a copy that it overtakes";
    static final String CUTOVER = "a cutover waits for the fence, the replicas and transactions";
    static final String FAILOVER = "a failover survives its leader, and ignores a late response";
    static final String DELETED = "a failover ends a transaction that only followers remember";

    private static final long PRODUCER = 1000;

    private final Cluster cluster =
            new Cluster(Settings.PLAIN, new SplittableRandom(7), new Trace(false));
    private final SimulatedLink link = new SimulatedLink(cluster, new SplittableRandom(7));
    private final SourceLog source = link.source(0);

    private LinkScenarios() {
        source.write(2);
        copy();
        settle();
    }

    static Map<String, Runnable> all() {
        return Map.of(
                HOLE, () -> new LinkScenarios().hole(),
                DIVERGED, () -> new LinkScenarios().diverged(),
                OVERTAKEN, () -> new LinkScenarios().overtaken(),
                CUTOVER, () -> new LinkScenarios().cutover(),
                FAILOVER, () -> new LinkScenarios().failover(),
                DELETED, () -> new LinkScenarios().deletedTransaction());
    }

    private void hole() {
        for (int epoch = 1; epoch <= 3; epoch++) {
            source.write(2);
            source.elect(source.end());
            source.write(2);
        }
        copyUnreplicatedAndCrash();
        source.compact(2, source.end());
        copy();
        settle();
        cluster.until("all is copied", () -> cluster.invariants().records(0).end() == source.end());
    }

    private void diverged() {
        source.write(2);
        copy();
        source.elect(2);
        source.write(2);
        source.write(2);
        expectStop();
    }

    private void overtaken() {
        source.write(2);
        source.write(2);
        source.deleteBefore(4);
        expectStop();
    }

    private void cutover() {
        link.beginPromotion(false);
        cluster.run(800);
        source.write(1);
        cluster.run(3000);
        source.writeInTransaction(PRODUCER);
        link.beginCopying();
        cluster.run(3000);
        source.endTransaction(PRODUCER, true);
        expectPromotion();
        cluster.until("nothing is lost", () -> link.linked().cutoverOffset(0) == source.end());
    }

    private void failover() {
        source.writeInTransaction(PRODUCER);
        copy();
        settle();
        source.write(5);
        SimulatedCopy late = fetch();
        cluster.machines().all().forEach(broker -> broker.disk().slow(400_000));
        link.beginPromotion(true);
        cluster.until("the gap is appended", () -> leader().running().logEnd(0) > source.end());
        late.receive(cluster.counts());
        cluster.run(150);
        leader().crash(Crash.POWER);
        cluster.machines().all().forEach(broker -> broker.disk().slow(0));
        expectPromotion();
    }

    private void deletedTransaction() {
        source.writeInTransaction(PRODUCER);
        copy();
        source.write(1);
        source.endTransaction(PRODUCER, true);
        source.deleteBefore(3);
        new SimulatedCopy(leader().running(), 0, source, 1).receive(cluster.counts());
        settle();
        cluster.run(2000);
        SimulatedBroker restarted = leader();
        restarted.crash(Crash.PROCESS);
        settle();
        cluster.machines().prefer(restarted.id());
        link.beginPromotion(true);
        expectPromotion();
    }

    private void copyUnreplicatedAndCrash() {
        SimulatedBroker first = leader();
        cluster.network().isolate(first.id(), false);
        copy();
        first.crash(Crash.PROCESS);
        cluster.until(
                "another broker leads",
                () ->
                        cluster.decided(0).hasLeader()
                                && leader() != first
                                && leader().running().hasActedOn(cluster.quorum().lastIndex()));
    }

    private void expectStop() {
        copy();
        cluster.until("the partition is stopped", () -> !link.linked().copies(0));
        settle();
    }

    private void expectPromotion() {
        cluster.until("the topic is promoted", link::isPromoted);
        settle();
        link.checkAtRest();
    }

    private void settle() {
        cluster.network().heal();
        cluster.machines().all().forEach(SimulatedBroker::start);
        cluster.until("all is settled", cluster::allKnowFullIsr);
        cluster.invariants().checkAtRest();
    }

    private void copy() {
        fetch().receive(cluster.counts());
    }

    private SimulatedCopy fetch() {
        return new SimulatedCopy(leader().running(), 0, source, Integer.MAX_VALUE);
    }

    private SimulatedBroker leader() {
        return cluster.broker(cluster.decided(0).leader());
    }
}
