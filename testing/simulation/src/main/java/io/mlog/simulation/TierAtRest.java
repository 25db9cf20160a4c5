package io.mlog.simulation;

import io.mlog.core.metadata.command.KeptStep;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.partitions.Partition;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** What must become of a tiered topic and of the store once all faults have ended. */
record TierAtRest(Cluster cluster) {
    /** Covers the longest backoff of uploads, and the time that the cache keeps unread chunks. */
    static final long LIMIT_MS = 30_000;

    /** The collector looks for objects that arrived late only in every 48th round. */
    private static final int COLLECTION_ROUNDS = 100;

    /** Runs until everything is uploaded, and then reads every replica from its log start. */
    void checkRecords() {
        awaitUploads();
        cluster.until("every replica can be read", LIMIT_MS, cluster::allKnowFullIsr);
        partitions()
                .forEach(index ->
                        cluster.machines()
                                .replicasOf(index)
                                .forEach(each -> readWhole(each.running(), index)));
    }

    void awaitUploads() {
        cluster.until(
                "everything is uploaded",
                LIMIT_MS,
                () -> cluster.isSettled() && partitions().allMatch(this::isUploaded));
    }

    /** Total retention may delete records before their upload. */
    private boolean isUploaded(int index) {
        CommittedRecords records = cluster.invariants().records(index);
        return Math.max(cluster.machines().remoteLog(index).end(), records.deletableBelow())
                >= records.end();
    }

    /** Reads through the broker's fetch path, which uses the store and the local log. */
    void readWhole(BrokerLife life, int index) {
        StableConsumer consumer = new StableConsumer(cluster.clients(), index);
        Partition replica = Objects.requireNonNull(life.partition(index));
        long end = replica.lastStableOffset();
        long limitMs = cluster.scheduler().nowMs() + LIMIT_MS;
        for (long offset = replica.tiered().startOffset(); offset < end; ) {
            CompletableFuture<Long> next = consumer.read(life, offset, 100);
            cluster.until("a fetch gets a response", next::isDone);
            cluster.invariants().check();
            if (next.join() > offset) {
                limitMs = cluster.scheduler().nowMs() + LIMIT_MS;
            } else if (cluster.scheduler().nowMs() > limitMs) {
                throw new Violation(
                        "%s returns nothing at retained offset %d of %s: %s"
                                .formatted(
                                        life.name(),
                                        offset,
                                        replica.name(),
                                        cluster.machines().remoteLog(index)));
            } else {
                cluster.run(100);
            }
            offset = Math.max(next.join(), replica.tiered().startOffset());
        }
    }

    /**
     * Runs until the store has only what the present metadata needs. The objects of a failed upload
     * are garbage only after the next commit, so each partition gets one more record first.
     */
    void checkNoOrphans() {
        cluster.until("late calls end", () -> !cluster.machines().store().hasLateCalls());
        partitions().forEach(this::uploadOneMore);
        TierInvariants invariants = cluster.invariants().tier();
        long limitMs = cluster.scheduler().nowMs() + collectionMs();
        while (!invariants.isBackedUp() || !invariants.orphans().isEmpty()) {
            requireTime(limitMs);
            cluster.run(100);
        }
    }

    private void uploadOneMore(int index) {
        long end = cluster.invariants().records(index).end();
        cluster.until("all is settled", cluster::allKnowFullIsr);
        AcksOneProducer producer = new AcksOneProducer(cluster.clients(), index);
        // A leader rejects records until it has contact with the controller again.
        cluster.until(
                "a record is appended",
                () -> {
                    if (cluster.allKnowFullIsr()) {
                        producer.append(leaderOf(index));
                    }
                    return cluster.decided(index).hasLeader()
                            && leaderOf(index).logEnd(index) > end;
                });
        cluster.until(
                "the record is committed", () -> cluster.invariants().records(index).end() > end);
        awaitUploads();
    }

    private BrokerLife leaderOf(int index) {
        return cluster.broker(cluster.decided(index).leader()).running();
    }

    /**
     * Deletes and expires the topic, and runs until its objects are collected. No other check can
     * follow.
     */
    void checkTopicDeletion() {
        cluster.quorum().apply(new MetadataCommand.DeleteTopic(Settings.TOPIC, Settings.TOPIC_ID));
        if (cluster.quorum().image().kept().topic(Settings.TOPIC_ID).isPresent()) {
            KeptStep expiry =
                    new KeptStep.Discard(List.of(Settings.TOPIC_ID), false, Long.MAX_VALUE);
            cluster.quorum().apply(new MetadataCommand.ChangeKept(expiry));
        }
        cluster.counts().one(Counts.Kind.TIERED_TOPICS_DELETED);
        TierInvariants invariants = cluster.invariants().tier();
        long limitMs = cluster.scheduler().nowMs() + collectionMs();
        while (!invariants.orphans().isEmpty()) {
            requireTime(limitMs);
            for (int event = 0; event < 50; event++) {
                cluster.scheduler().step();
                invariants.checkStore();
            }
        }
    }

    private long collectionMs() {
        return LIMIT_MS
                + COLLECTION_ROUNDS
                        * cluster.machines().settings().tiers().orElseThrow().deleteDelayMs();
    }

    private void requireTime(long limitMs) {
        if (cluster.scheduler().nowMs() > limitMs) {
            throw new Violation(
                    "the metadata is not backed up, or these objects are never collected: "
                            + cluster.invariants().tier().orphans());
        }
    }

    private IntStream partitions() {
        return IntStream.range(0, cluster.machines().settings().clientPartitions());
    }
}
