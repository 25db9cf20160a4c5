package io.mlog.simulation;

import io.mlog.core.controller.WatchTimes;
import io.mlog.core.replication.IsrLimits;
import io.mlog.model.InternalTopics;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.storage.journal.Journal;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The settings of the simulated cluster. Its times are shorter than a product's, so that more
 * happens in a run.
 *
 * @param brokers how many; with more than {@link #REPLICAS}, the balancer runs
 * @param partitions of all topics: the first two are the clients', further ones the coordinators'
 * @param minIsr least in-sync replicas for acks=all
 * @param flushes whether acknowledged records are on disk; if they are only in the memory of the
 *     operating systems, no machine loses power
 * @param segmentBytes size of a segment of a log
 * @param journalBytes size of the journal; 0 to flush each partition separately
 * @param fetchRecords most records in an answer to a follower
 * @param tiers present if the clients' topic uses the remote store
 */
record Settings(
        int brokers,
        int partitions,
        int minIsr,
        boolean flushes,
        int segmentBytes,
        int journalBytes,
        int fetchRecords,
        IsrLimits isrLimits,
        WatchTimes watchTimes,
        Optional<TierSettings> tiers) {
    /** Long enough for every broker that comes back, whatever other faults happen meanwhile. */
    static final long ELECTION_WAIT_MS = 30_000;

    static final int REPLICAS = 3;

    static final String TOPIC = "orders";
    static final TopicId TOPIC_ID = new TopicId(7, 11);

    private static final int MOST_FOR_CLIENTS = 2;
    private static final TopicPartition[] NAMES = {
        new TopicPartition(TOPIC, 0),
        new TopicPartition(TOPIC, 1),
        new TopicPartition(InternalTopics.TRANSACTION_STATE, 0),
        new TopicPartition(InternalTopics.TRANSACTION_STATE, 1)
    };

    /** Three brokers, one partition, and records are acknowledged when two brokers have them. */
    static final Settings PLAIN =
            new Settings(
                    3,
                    1,
                    2,
                    true,
                    1 << 20,
                    Journal.MIN_BYTES,
                    1000,
                    new IsrLimits(2, 600),
                    // No pings: scenarios need the ISR to shrink before a broker is fenced.
                    new WatchTimes(1200, 20, 300, ELECTION_WAIT_MS, 250, 1200),
                    Optional.empty());

    /** The settings that a seed chooses. */
    static Settings chosenBy(RandomGenerator random) {
        int minIsr = random.nextInt(8) == 0 ? random.nextBoolean() ? 1 : 3 : 2;
        return new Settings(
                3,
                random.nextInt(4) == 0 ? MOST_FOR_CLIENTS : 1,
                minIsr,
                random.nextInt(10) > 0,
                random.nextBoolean() ? 1024 + random.nextInt(2048) : 1 << 20,
                random.nextInt(8) == 0 ? 0 : Journal.MIN_BYTES,
                random.nextBoolean() ? 1 + random.nextInt(5) : 1000,
                new IsrLimits(random.nextInt(4), 300 + random.nextInt(600)),
                new WatchTimes(800 + random.nextInt(800), 20, 300, ELECTION_WAIT_MS, 250, 500),
                Optional.empty());
    }

    Settings withMinIsr(int other) {
        return new Settings(
                brokers,
                partitions,
                other,
                flushes,
                segmentBytes,
                journalBytes,
                fetchRecords,
                isrLimits,
                watchTimes,
                tiers);
    }

    Settings withWatchTimes(WatchTimes other) {
        return new Settings(
                brokers,
                partitions,
                minIsr,
                flushes,
                segmentBytes,
                journalBytes,
                fetchRecords,
                isrLimits,
                other,
                tiers);
    }

    Settings withSegmentBytes(int other) {
        return new Settings(
                brokers,
                partitions,
                minIsr,
                flushes,
                other,
                journalBytes,
                fetchRecords,
                isrLimits,
                watchTimes,
                tiers);
    }

    Settings withCoordinators(int count) {
        return new Settings(
                brokers,
                MOST_FOR_CLIENTS + count,
                minIsr,
                flushes,
                segmentBytes,
                journalBytes,
                fetchRecords,
                isrLimits,
                watchTimes,
                tiers);
    }

    /** Two partitions for clients, on a cluster with spare brokers. */
    Settings withBrokers(int count) {
        return new Settings(
                count,
                Math.max(partitions, MOST_FOR_CLIENTS),
                minIsr,
                flushes,
                segmentBytes,
                journalBytes,
                fetchRecords,
                isrLimits,
                watchTimes,
                tiers);
    }

    Settings withTiers(TierSettings other) {
        return new Settings(
                brokers,
                partitions,
                minIsr,
                flushes,
                segmentBytes,
                journalBytes,
                fetchRecords,
                isrLimits,
                watchTimes,
                Optional.of(other));
    }

    /** Transactions and uploads take several steps, so they need longer times without faults. */
    boolean hasLongOperations() {
        return hasTransactions() || isTiered();
    }

    boolean hasClockSteps() {
        return tiers.filter(TierSettings::hasClockSteps).isPresent();
    }

    boolean isTiered() {
        return tiers.isPresent();
    }

    /** Whether records need keys. */
    boolean isCompacted() {
        return tiers.filter(TierSettings::compacted).isPresent();
    }

    /** Whether the producers that use acks=all are idempotent. */
    boolean isIdempotent() {
        return tiers.map(TierSettings::idempotent).orElse(true);
    }

    boolean balances() {
        return brokers > REPLICAS;
    }

    /** Six brokers stand in three racks; smaller clusters have none. */
    @Nullable String rackOf(int broker) {
        return brokers == 2 * REPLICAS ? "rack-" + (broker + 1) / 2 : null;
    }

    int clientPartitions() {
        return Math.min(partitions, MOST_FOR_CLIENTS);
    }

    boolean hasTransactions() {
        return partitions > MOST_FOR_CLIENTS;
    }

    TopicPartition partition(int index) {
        return NAMES[index];
    }
}
