package io.mlog.simulation;

import io.mlog.model.TopicPartition;
import io.mlog.records.AbortedTransaction;
import io.mlog.records.BatchHeader;
import io.mlog.records.MarkerBatch;
import io.mlog.services.records.FetchCommand;
import io.mlog.services.records.Isolation;
import io.mlog.services.records.OffsetWanted;
import io.mlog.services.records.PartitionFetch;
import io.mlog.services.records.PartitionFetched;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/**
 * A consumer with read_committed, from leaders and followers and from any offset. It leaves out
 * aborted batches as Kafka's clients do, which are not told where a transaction ends.
 */
final class StableConsumer {
    private final Clients clients;
    private final int partition;
    private final TopicPartition name;
    private final CommittedRecords records;
    private long position;

    StableConsumer(Clients clients, int partition) {
        this.clients = clients;
        this.partition = partition;
        this.name = clients.machines().settings().partition(partition);
        this.records = clients.invariants().records(partition);
    }

    void begin() {
        if (clients.writing()) {
            clients.after(clients.random().nextInt(100_000), "stable consumer", this::ask);
        }
    }

    private void ask() {
        RandomGenerator random = clients.random();
        long offset = random.nextInt(4) == 0 ? random.nextLong(position + 1) : position;
        SimulatedBroker broker = random.nextBoolean() ? clients.any() : clients.leaderOf(partition);
        clients.machines()
                .calls()
                .open(Network.CLIENTS, broker)
                .call(
                        "stable read of " + name,
                        life ->
                                random.nextInt(8) == 0
                                        ? latest(life)
                                        : read(life, offset, random.nextInt(200)),
                        next -> {
                            position = next;
                            begin();
                        },
                        error -> begin());
    }

    private CompletableFuture<Long> latest(BrokerLife life) {
        return life.records()
                .findOffset(name, new OffsetWanted.Stable(new OffsetWanted.Latest()))
                .thenApply(found -> {
                    clients.invariants().later(() -> checkStable(life, found.offset()));
                    return found.offset();
                });
    }

    /** Fetches at the broker and checks what that gives; completes with the next offset. */
    CompletableFuture<Long> read(BrokerLife life, long offset, int waitMs) {
        int maxBytes = 1 + clients.random().nextInt(2000);
        CompletableFuture<Long> next = new CompletableFuture<>();
        PartitionFetch wanted =
                PartitionFetch.ofConsumer(name, offset, maxBytes, PartitionFetch.NO_EPOCH);
        life.records()
                .fetch(
                        new FetchCommand(
                                Isolation.READ_COMMITTED,
                                true,
                                waitMs,
                                1,
                                maxBytes,
                                List.of(wanted)),
                        found -> next.complete(given(life, offset, found.getFirst())));
        return next;
    }

    private long given(BrokerLife life, long offset, PartitionFetched found) {
        ByteBuffer batches = ReplicaWatch.bytes(found.records());
        clients.fetched(life, partition, offset, found, batches);
        if (!batches.hasRemaining()) {
            return offset;
        }
        long end = CommittedRecords.Batch.lastOf(batches).endOffset();
        clients.invariants()
                .later(() -> {
                    records.read(life.name(), batches);
                    checkStable(life, Math.max(end, found.lastStableOffset()));
                    filter(life, batches, found.aborted());
                });
        return end;
    }

    private void checkStable(BrokerLife life, long end) {
        long stable = records.transactions().stableOffset(records.end());
        if (end > stable) {
            throw new Violation(
                    "%s shows %s up to %d to read_committed, but it is stable below %d"
                            .formatted(life.name(), name, end, stable));
        }
    }

    private void filter(BrokerLife life, ByteBuffer batches, List<AbortedTransaction> aborted) {
        PriorityQueue<AbortedTransaction> ahead =
                new PriorityQueue<>(Comparator.comparingLong(AbortedTransaction::firstOffset));
        ahead.addAll(aborted);
        Set<Long> skipped = new HashSet<>();
        for (int at = 0; at < batches.limit(); at += BatchHeader.sizeBytes(batches, at)) {
            while (!ahead.isEmpty()
                    && ahead.element().firstOffset() <= BatchHeader.lastOffset(batches, at)) {
                skipped.add(ahead.remove().producerId());
            }
            long producerId = BatchHeader.producerId(batches, at);
            if (BatchHeader.control(batches, at)) {
                if (!MarkerBatch.read(batches, at).orElseThrow().commit()) {
                    skipped.remove(producerId);
                }
            } else if (BatchHeader.transactional(batches, at)) {
                judge(life, BatchHeader.baseOffset(batches, at), !skipped.contains(producerId));
            }
        }
    }

    private void judge(BrokerLife life, long offset, boolean shown) {
        if (shown != records.transactions().isCommitted(offset)) {
            throw new Violation(
                    "%s %s batch at offset %d of %s"
                            .formatted(
                                    life.name(),
                                    shown ? "shows the aborted" : "hides the committed",
                                    offset,
                                    name));
        }
        clients.counts()
                .one(
                        shown
                                ? Counts.Kind.COMMITTED_BATCHES_READ
                                : Counts.Kind.ABORTED_BATCHES_SKIPPED);
    }
}
