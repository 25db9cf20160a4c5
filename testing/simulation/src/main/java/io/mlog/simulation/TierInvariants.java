package io.mlog.simulation;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.producer.SavedProducer;
import io.mlog.partitions.Partition;
import io.mlog.tiering.objects.Keys;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The invariants of tiered storage, checked after every event.
 *
 * <ol>
 *   <li>No key gets two contents, and nothing is written to a wrong store.
 *   <li>A remote log equals the committed log, has no gap, stays below the last stable offset and
 *       never moves back ({@link RemoteLogWatch}).
 *   <li>No record leaves a local log before it is in a committed manifest, and a leader offers
 *       every record, except for what total retention or DeleteRecords may delete.
 *   <li>No object is deleted while the present metadata, a retained backup or a restored cluster
 *       needs it.
 *   <li>A leader knows every idempotent producer that has a retained batch.
 *   <li>An empty local log has the leader epoch of the record before it, or none.
 * </ol>
 */
final class TierInvariants implements SimulatedStore.Observer {
    private static final String BACKUPS = Keys.backups(Cluster.ID);

    private final Machines machines;
    private final List<CommittedRecords> records;
    private final Counts counts;
    private final List<RemoteLogWatch> logs = new ArrayList<>();
    private final ArrayDeque<MetadataImage> unchecked = new ArrayDeque<>();

    /** By key. A backup that arrives after a newer one is never restored, and does not count. */
    private final TreeMap<String, MetadataImage> retainedBackups = new TreeMap<>();

    /** The backup of each restored cluster. */
    private final Map<String, MetadataImage> restored = new TreeMap<>();

    private final Map<Partition, Seen> seen = new HashMap<>();
    private String violation = "";

    /** The state in which a replica was last checked. */
    private record Seen(long start, long end, int leaderEpoch) {}

    TierInvariants(Machines machines, List<CommittedRecords> records, Counts counts) {
        this.machines = machines;
        this.records = records;
        this.counts = counts;
        for (int index = 0; index < machines.settings().clientPartitions(); index++) {
            logs.add(new RemoteLogWatch(index, machines, records.get(index), counts));
        }
        machines.quorum().listen(unchecked::add);
        machines.store().observe(this);
    }

    @Override
    public void putting(String key, boolean conflicts) {
        if (conflicts) {
            violation = key + " is written with two different contents";
        }
        if (key.startsWith(BACKUPS) && retainedBackups.higherKey(key) == null) {
            retainedBackups.put(key, machines.quorum().image(indexOf(key)));
        }
    }

    @Override
    public void puttingIntoWrongStore(String key) {
        violation = key + " is written to a wrong store";
    }

    static int indexOf(String backup) {
        return Integer.parseInt(backup.substring(BACKUPS.length(), backup.indexOf('-')));
    }

    @Override
    public void deleting(String key) {
        if (retainedBackups.remove(key) != null && retainedBackups.higherKey(key) == null) {
            violation = "the newest backup " + key + " is deleted";
        }
        retainedBackups.forEach((backup, image) -> {
            if (needs(image, key)) {
                violation = key + " is deleted, but the backup " + backup + " needs it";
            }
        });
        restored.forEach((cluster, image) -> {
            // A restored cluster has manifests of its own.
            if (!key.endsWith(".manifest") && needs(image, key)) {
                violation = key + " is deleted, but the restored cluster " + cluster + " needs it";
            }
        });
        if (needs(machines.quorum().image(), key)) {
            violation = key + " is deleted, but the present metadata needs it";
        }
    }

    void restored(String cluster, MetadataImage backup) {
        restored.put(cluster, backup);
    }

    void cleanedUp(String cluster) {
        restored.remove(cluster);
    }

    boolean hasBackup() {
        return !retainedBackups.isEmpty();
    }

    private boolean needs(MetadataImage image, String key) {
        return logs.stream().anyMatch(log -> log.neededBy(image).anyMatch(key::equals));
    }

    /** The keys in the store that neither are a backup of the present metadata nor needed by it. */
    Set<String> orphans() {
        MetadataImage image = machines.quorum().image();
        Set<String> keys = new TreeSet<>(machines.store().keys());
        logs.forEach(log -> log.neededBy(image).forEach(keys::remove));
        keys.removeIf(key -> key.startsWith(BACKUPS) && indexOf(key) == image.appliedIndex());
        keys.removeIf(key -> !key.startsWith(BACKUPS) && !key.startsWith(Keys.topics(Cluster.ID)));
        return keys;
    }

    boolean isBackedUp() {
        return !retainedBackups.isEmpty()
                && indexOf(retainedBackups.lastKey()) == machines.quorum().lastIndex();
    }

    /** Checks only the calls of the store, which also works after the topic is deleted. */
    void checkStore() {
        if (!violation.isEmpty()) {
            throw new Violation(violation);
        }
    }

    /** The committed batches must be up to date. */
    void check() {
        checkStore();
        eachReplica(this::advanceRetention);
        for (MetadataImage image = unchecked.poll(); image != null; image = unchecked.poll()) {
            for (RemoteLogWatch log : logs) {
                log.decided(image);
            }
        }
        eachReplica(this::checkReplica);
    }

    private interface ReplicaCheck {
        void run(SimulatedBroker broker, int index, Partition replica);
    }

    private void eachReplica(ReplicaCheck check) {
        for (SimulatedBroker broker : machines.all()) {
            BrokerLife life = broker.life();
            for (int index = 0; life != null && index < logs.size(); index++) {
                Partition replica = life.partition(index);
                if (replica != null) {
                    check.run(broker, index, replica);
                }
            }
        }
    }

    /** With clock steps no record is old enough to expire, whatever its timestamp says. */
    private void advanceRetention(SimulatedBroker broker, int index, Partition replica) {
        new RetentionBound(machines.settings().tiers().orElseThrow(), records.get(index))
                .advance(
                        replica, machines.settings().hasClockSteps() ? 0 : broker.clock().millis());
    }

    private void checkReplica(SimulatedBroker broker, int index, Partition replica) {
        Seen now =
                new Seen(
                        replica.log().logStartOffset(),
                        replica.log().logEndOffset(),
                        replica.writer().leaderEpoch());
        Seen before = seen.put(replica, now);
        if (now.equals(before)) {
            return;
        }
        String who = broker.running().name() + " of " + replica.name();
        long deletable = records.get(index).deletableBelow();
        // A compacted topic keeps its whole log on the local disk.
        long uploaded = machines.settings().isCompacted() ? 0 : logs.get(index).present().end();
        if (now.start > Math.max(deletable, uploaded)) {
            throw new Violation(
                    "the local log of %s starts at %d, but the remote log ends at %d, and only records below %d may be deleted"
                            .formatted(who, now.start, uploaded, deletable));
        }
        if (before != null && now.start > before.end && now.start > deletable) {
            counts.one(Counts.Kind.STARTS_AT_REMOTE_END);
        }
        if (now.start == now.end && now.start > deletable) {
            checkLastEpoch(who, replica.log().latestEpoch(), index, now.end);
        }
        if (replica.leading().isPresent()) {
            checkLeader(who, replica, deletable);
            if (before == null || before.leaderEpoch != now.leaderEpoch) {
                checkProducers(who, broker.running(), index, now);
            }
        }
    }

    /** Replicas compare their logs by this epoch. */
    private void checkLastEpoch(String who, int epoch, int index, long logEnd) {
        CommittedRecords.Batch last =
                records.get(index).batch(records.get(index).countBelow(logEnd - 1));
        if (epoch >= 0 && epoch != last.leaderEpoch()) {
            throw new Violation(
                    "the empty log of %s has leader epoch %d after %s".formatted(who, epoch, last));
        }
    }

    private static void checkLeader(String who, Partition leader, long deletable) {
        if (leader.tiered().startOffset() > deletable) {
            throw new Violation(
                    "%s has log start offset %d, but only records below %d may be deleted"
                            .formatted(who, leader.tiered().startOffset(), deletable));
        }
    }

    /** A leader that does not know a producer would append a repeated batch again. */
    private void checkProducers(String who, BrokerLife life, int index, Seen leader) {
        Set<Long> known =
                life.records().producers(machines.settings().partition(index), 1000).stream()
                        .map(SavedProducer::producerId)
                        .collect(Collectors.toSet());
        CommittedRecords committed = records.get(index);
        int end = committed.countBelow(leader.end);
        for (int at = committed.countBelow(committed.deletableBelow()); at < end; at++) {
            CommittedRecords.Batch batch = committed.batch(at);
            // A replaced leader has uncommitted records at the offsets of a later epoch.
            if (batch.leaderEpoch() <= leader.leaderEpoch
                    && batch.baseOffset() >= committed.deletableBelow()
                    && batch.baseSequence() >= 0
                    && !known.contains(batch.producerId())) {
                throw new Violation(
                        "%s leads without knowing the producer of %s".formatted(who, batch));
            }
        }
    }
}
