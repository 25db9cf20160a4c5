package io.mlog.simulation;

import io.mlog.core.transaction.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** What must become of transactions once the cluster is whole. */
record TransactionsAtRest(Cluster cluster) {
    private static final long LIMIT_MS = ProducerInstance.MOST_TIMEOUT_MS + 10_000;

    /** Runs until all that is committed now is stable on every replica. */
    void awaitStable() {
        List<Long> ends = partitions().mapToObj(this::end).toList();
        cluster.until(
                "the last stable offsets reach " + ends,
                LIMIT_MS,
                () -> partitions().allMatch(index -> isStable(index, ends.get(index))));
    }

    /**
     * After the last producer: nothing stays open or unanswered, and every replica is read whole.
     */
    void check() {
        long limitMs = cluster.scheduler().nowMs() + LIMIT_MS;
        for (List<String> left = unfinished(); !left.isEmpty(); left = unfinished()) {
            if (cluster.scheduler().nowMs() > limitMs) {
                throw new Violation("these hang: " + left);
            }
            cluster.run(200);
        }
        awaitStable();
        cluster.until(
                "every replica is in the ISR, so that it can be read", cluster::allKnowFullIsr);
        for (SimulatedBroker each : cluster.machines().all()) {
            partitions()
                    .filter(index -> cluster.machines().replicasOf(index).contains(each))
                    .forEach(index -> readWhole(each.running(), index));
            cluster.counts().add(Counts.Kind.TRANSACTION_INDEXES, each.disk().count(".txnidx"));
        }
        cluster.until("all is settled", cluster::isSettled);
    }

    private List<String> unfinished() {
        List<String> left = new ArrayList<>(cluster.machines().calls().unanswered());
        for (SimulatedBroker each : cluster.machines().all()) {
            CompletableFuture<List<Transaction>> known = each.running().coordinator().list();
            cluster.until("a coordinator lists its ids", known::isDone);
            if (known.isCompletedExceptionally()) {
                left.add(known.exceptionNow().toString());
            } else {
                known.join().stream()
                        .filter(one -> one.state().isOpen())
                        .forEach(one -> left.add(one.toString()));
            }
        }
        return left;
    }

    private void readWhole(BrokerLife life, int partition) {
        if (cluster.machines().settings().isTiered()) {
            new TierAtRest(cluster).readWhole(life, partition);
            return;
        }
        StableConsumer consumer = new StableConsumer(cluster.clients(), partition);
        long end = Objects.requireNonNull(life.partition(partition)).lastStableOffset();
        for (long offset = 0; offset < end; ) {
            CompletableFuture<Long> next = consumer.read(life, offset, 0);
            cluster.until("a fetch is answered", next::isDone);
            cluster.invariants().check();
            if (next.join() == offset) {
                throw new Violation(
                        "%s gives nothing at stable offset %d of partition %d"
                                .formatted(life.name(), offset, partition));
            }
            offset = next.join();
        }
    }

    private boolean isStable(int partition, long end) {
        return cluster.machines().replicasOf(partition).stream()
                .map(each -> each.running().partition(partition))
                .allMatch(replica -> replica != null && replica.lastStableOffset() >= end);
    }

    private long end(int partition) {
        return cluster.invariants().records(partition).end();
    }

    private IntStream partitions() {
        return IntStream.range(0, cluster.machines().settings().clientPartitions());
    }
}
