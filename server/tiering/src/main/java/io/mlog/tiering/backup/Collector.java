package io.mlog.tiering.backup;

import io.mlog.core.metadata.command.MetadataLog;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.metadata.image.RestoreState;
import io.mlog.core.tiering.Garbage;
import io.mlog.core.tiering.StoredTopics;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import io.mlog.services.metrics.Samples;
import io.mlog.storage.remote.CorruptObjectException;
import io.mlog.storage.remote.ObjectStore;
import io.mlog.tiering.objects.Keys;
import io.mlog.tiering.objects.Loans;
import io.mlog.tiering.objects.RemoteObjects;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the objects that nothing refers to: replaced manifests, expired and merged data, what
 * failed or deposed leaders left, and deleted topics that are no longer kept. No other code deletes
 * a log's objects. Only {@link Discards} do not wait for the delay.
 *
 * <p>Everything is judged in the <em>horizon</em>, the newest backup that is at least the deletion
 * delay old. What is garbage there is garbage in all later metadata. So every backup from the
 * horizon on stays restorable, and readers of an older manifest have the delay to finish. The
 * controller calls it at intervals; a deposed controller does no harm. Any thread.
 *
 * <p>Objects that a {@link Claimant} uses are kept. A restore stores its claim and then checks that
 * its backup exists. A round deletes backups and then looks for claims. So either the round sees
 * the claim, or the restore does not begin.
 *
 * <p>After a quorum recovery, nothing is deleted while the store may have {@link LostUploads}.
 */
public final class Collector {
    private static final Logger LOG = LoggerFactory.getLogger(Collector.class);

    /** The number of threads that its executor needs. */
    public static final int THREADS = 4;

    /** Every so many rounds also look at unchanged partitions, for objects that arrived late. */
    private static final int FULL_ROUNDS = 48;

    private final RemoteObjects objects;
    private final MetadataLog log;
    private final Executor workers;
    private final BackupAges ages;
    private final BackupAges agesForDiscards;
    private final long delayMs;
    private final AtomicBoolean busy = new AtomicBoolean();
    private final LongAdder deleted = new LongAdder();
    private final LongAdder failed = new LongAdder();

    /** The sequence and leader epoch with which each partition was last collected. */
    private final Map<TopicIdPartition, Long> collected = new ConcurrentHashMap<>();

    /**
     * Topics with objects that the metadata lacked, and the index since which it has lacked them.
     */
    private final Map<TopicId, Long> unknownSince = new ConcurrentHashMap<>();

    private final InheritedObjects inherited;
    private final Claimants claimants;
    private final LostUploads lostUploads;
    private final AtomicBoolean surveying = new AtomicBoolean();
    private final AtomicBoolean erasing = new AtomicBoolean();
    private volatile Loans lastLoans = new Loans(List.of());
    private final AtomicLong rounds = new AtomicLong();
    private final AtomicBoolean warned = new AtomicBoolean();

    interface Work {
        void run() throws IOException;
    }

    /** Reads this cluster's remote logs. Blocks. */
    public interface StoredBatches {
        /** Whether the log's records of {@code leaderEpoch} reach {@code offset}. */
        boolean reach(TopicIdPartition partition, RemoteLog log, long offset, int leaderEpoch)
                throws IOException;
    }

    /** For a clock that is never set. Only a release ends the pause for lost uploads. */
    public Collector(
            RemoteObjects objects,
            MetadataLog log,
            Executor workers,
            InstantSource clock,
            long delayMs) {
        this(objects, log, workers, clock, clock::millis, (_, _, _, _) -> false, delayMs);
    }

    public Collector(
            RemoteObjects objects,
            MetadataLog log,
            Executor workers,
            InstantSource clock,
            LongSupplier monotonicMs,
            StoredBatches batches,
            long delayMs) {
        this.objects = objects;
        this.log = log;
        this.workers = workers;
        this.ages = new BackupAges(clock, monotonicMs);
        this.agesForDiscards = new BackupAges(clock, monotonicMs);
        this.delayMs = delayMs;
        this.inherited = new InheritedObjects(objects, this::delete);
        this.claimants = new Claimants(objects);
        this.lostUploads = new LostUploads(objects, log::image, batches);
    }

    /** Starts a round, unless one is in progress. */
    public void start() {
        if (!busy.compareAndSet(false, true)) {
            return;
        }
        warned.set(false);
        if (rounds.getAndIncrement() % FULL_ROUNDS == 0) {
            collected.clear();
            inherited.forget();
            claimants.forgetSizes();
        }
        // A topic that has objects before the barrier, and is unknown after it, is deleted.
        var _ =
                CompletableFuture.supplyAsync(this::storedTopics, workers)
                        .thenCompose(topics ->
                                log.barrier().thenApplyAsync(index -> plan(topics), workers))
                        .thenCompose(this::runAll)
                        .whenComplete((done, failure) -> {
                            if (failure != null) {
                                failed(MlogException.causeOf(failure));
                            }
                            busy.set(false);
                        });
    }

    /**
     * Deletes the objects of discarded topics in the background, unless that is in progress.
     *
     * @param noticeMs how long a discard must have been in the store. This cluster may be a clone,
     *     and the original needs that time to stop it.
     */
    public void eraseDiscarded(long noticeMs) {
        if (erasing.compareAndSet(false, true)) {
            workers.execute(() -> {
                try {
                    attempt(() -> erase(noticeMs));
                } finally {
                    erasing.set(false);
                }
            });
        }
    }

    private void erase(long noticeMs) throws IOException {
        List<Backup> backups = Backup.list(objects.store(), objects.cluster());
        int noticed = agesForDiscards.lastOlderThan(noticeMs, backups);
        if (noticed < 0 || log.image().remote().isRestoring() || lostUploads.mayExist()) {
            return;
        }
        if (backups.getLast().index() > log.appliedIndex()) {
            throw wentBack("the backup " + backups.getLast().key());
        }
        new Discards(objects, log, claimants, inherited, this::sweep)
                .erase(backups.get(noticed), backups.getLast());
    }

    /** Brings {@link #claims} up to date in the background, and deletes nothing. */
    public void survey() {
        if (surveying.compareAndSet(false, true)) {
            workers.execute(() -> {
                try {
                    surveyLostUploads();
                    MetadataImage now = log.image();
                    var _ = claimants.find(now);
                    var _ = inherited.owners(now);
                } catch (IOException failure) {
                    // The next round fails for the same reason, and reports it.
                    LOG.debug("the claims in the remote store cannot be read", failure);
                } finally {
                    surveying.set(false);
                }
            });
        }
    }

    private void surveyLostUploads() {
        try {
            var _ = lostUploads.mayExist();
        } catch (IOException failure) {
            LOG.debug("the uploads from before the quorum recovery cannot be checked", failure);
        }
    }

    /** The clusters for which objects are kept, as last seen. */
    public List<ClaimReport> claims() {
        return Stream.of(claimants.reports(), inherited.reports(), lostUploads.report().stream())
                .flatMap(reports -> reports)
                .sorted(Comparator.comparing(ClaimReport::cluster))
                .toList();
    }

    /**
     * Stops keeping objects for another cluster, or with this cluster's own ID, for the voters that
     * a quorum recovery has lost. Blocks.
     *
     * @throws MlogException if the store has no such cluster, or the metadata version is held
     */
    public void release(String cluster) throws IOException {
        ObjectStore store = objects.store();
        if (cluster.equals(objects.cluster()) && lostUploads.release()) {
            LOG.info("the unused uploads from before the quorum recovery will be deleted");
            return;
        }
        if (cluster.equals(objects.cluster()) || !StoredLogs.clusters(store).contains(cluster)) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    "the remote store has no other cluster with the ID '%s': run 'mlog why cluster' to list the claims"
                            .formatted(cluster));
        }
        boolean takenOver =
                log.image()
                        .remote()
                        .restore()
                        .filter(state -> state.inherited().contains(cluster))
                        .isPresent();
        List<Backup> backups = takenOver ? Backup.list(store, cluster) : List.of();
        new ClaimFiles(store, objects.cluster())
                .release(cluster, backups.isEmpty() ? 0 : backups.getLast().index());
        claimants.released(cluster);
        inherited.released(cluster);
        LOG.info("cluster {} is released: the objects that only it needs will be deleted", cluster);
    }

    private List<TopicId> storedTopics() {
        List<TopicId> topics = new ArrayList<>();
        attempt(() -> topics.addAll(StoredLogs.topics(objects.store(), objects.cluster())));
        return topics;
    }

    private Queue<Work> plan(List<TopicId> topics) {
        MetadataImage now = log.image();
        if (now.remote().isRestoring()) {
            // A restore writes a topic's objects before the metadata has the topic.
            return new ConcurrentLinkedQueue<>();
        }
        unknownSince.keySet().retainAll(new HashSet<>(topics));
        for (TopicId topic : topics) {
            unknownSince.compute(
                    topic,
                    (id, since) ->
                            StoredTopics.isKnown(now, id)
                                    ? null
                                    : since == null ? Long.valueOf(now.appliedIndex()) : since);
        }
        Queue<Work> work = new ConcurrentLinkedQueue<>();
        attempt(() -> {
            renewClaim(now);
            if (!lostUploads.mayExist()) {
                plan(topics, work);
            }
        });
        return work;
    }

    /** Replaces a claim that was deleted, or that an earlier version never wrote. */
    private void renewClaim(MetadataImage now) throws IOException {
        RestoreState state = now.remote().restore().orElse(null);
        if (state == null) {
            return;
        }
        ClaimFiles own = new ClaimFiles(objects.store(), objects.cluster());
        own.finish();
        if (own.claimedMs().isPresent()) {
            return;
        }
        Map<TopicIdPartition, RemoteLog> logs = new HashMap<>();
        now.remote()
                .logs()
                .forEach((topic, all) ->
                        all.forEach((index, remote) ->
                                logs.put(new TopicIdPartition(topic, index), remote)));
        Backup restored = new Backup(state.source(), state.backupIndex(), state.backupTimeMs());
        try {
            own.claim(
                    restored.read(objects.store()), logs, state.backupTimeMs(), now.appliedIndex());
        } catch (NoSuchFileException | CorruptObjectException gone) {
            // This cluster's manifests protect the objects without it.
            LOG.debug("the claim on {} cannot be renewed", restored.key(), gone);
        }
    }

    /** Deletes the backups before the horizon first, which may refer to what the work deletes. */
    private void plan(List<TopicId> topics, Queue<Work> work) throws IOException {
        ObjectStore store = objects.store();
        List<Backup> backups = Backup.list(store, objects.cluster());
        int last = ages.lastOlderThan(delayMs, backups);
        if (last < 0) {
            return;
        }
        if (backups.get(last).index() > log.appliedIndex()) {
            throw wentBack("the backup " + backups.get(last).key());
        }
        MetadataImage horizon = backups.get(last).read(store);
        List<InheritedObjects.Owner> owners = inherited.owners(horizon);
        List<Backup> obsolete = new ArrayList<>(backups.subList(0, last));
        owners.forEach(owner -> obsolete.addAll(owner.backups()));
        MetadataImage now = log.image();
        Loans loans = Loans.of(store, objects.cluster());
        List<Erasure> erasures = Erasure.list(store, objects.cluster());
        Set<TopicId> erased =
                erasures.stream()
                        .filter(each -> each.index() > horizon.appliedIndex())
                        .map(Erasure::topic)
                        .filter(id -> !StoredTopics.isKnown(now, id))
                        .collect(Collectors.toSet());
        Users others = new Users(deleteUnclaimed(obsolete, now), loans, horizon, now, erased);
        for (String unfinished : backups.get(last).unfinishedBefore(store)) {
            delete(unfinished);
        }
        topics.stream()
                .filter(topic -> !erased.contains(topic))
                .forEach(topic -> plan(topic, horizon, others, work));
        for (InheritedObjects.Owner owner : owners) {
            inherited.plan(owner, others, work);
        }
        for (Erasure erasure : erasures) {
            if (erasure.index() <= backups.getFirst().index()) {
                work.add(() -> store.delete(erasure.key(objects.cluster())));
            }
        }
        // This round's barrier has made known every borrower that an earlier round listed.
        Loans earlier = lastLoans;
        lastLoans = loans;
        for (Loans.Loan loan : loans.all()) {
            if (!StoredTopics.isKnown(horizon, loan.borrower())
                    && !StoredTopics.isKnown(now, loan.borrower())
                    && earlier.all().contains(loan)) {
                work.add(() -> endIfUnused(loan));
            }
        }
    }

    /** An unfinished restore may still use the manifests of a borrower that is gone. */
    private void endIfUnused(Loans.Loan loan) throws IOException {
        ObjectStore store = objects.store();
        if (StoredLogs.partitions(store, objects.cluster(), loan.borrower()).isEmpty()) {
            store.delete(loan.key(objects.cluster()));
        }
    }

    /** Returns the claimants as they are after the deletion. */
    private List<Claimant> deleteUnclaimed(List<Backup> backups, MetadataImage now)
            throws IOException {
        List<Claimant> before = claimants.find(now);
        for (Backup backup : backups) {
            if (before.stream().noneMatch(claimant -> claimant.needs(backup))) {
                delete(backup.key());
            }
        }
        List<Claimant> after = backups.isEmpty() ? before : claimants.find(now);
        // A store whose mount has vanished lists no claims.
        objects.confirm();
        return after;
    }

    private void plan(TopicId id, MetadataImage horizon, Users others, Queue<Work> work) {
        if (!StoredTopics.isKnown(horizon, id)) {
            if (unknownSince.getOrDefault(id, Long.MAX_VALUE) <= horizon.appliedIndex()) {
                work.add(() -> deleteAll(id, others));
            }
            return;
        }
        for (PartitionImage partition : StoredTopics.writersOf(horizon, id)) {
            TopicIdPartition name = new TopicIdPartition(id, partition.partition());
            RemoteLog remote = StoredTopics.logOf(horizon, name);
            // A kept topic does not say in which epoch it will be undeleted.
            int leaderEpoch = horizon.topic(id).isPresent() ? partition.leaderEpoch() : 0;
            Long state = (long) remote.version().sequence() << 32 | leaderEpoch;
            if (!state.equals(collected.get(name))) {
                work.add(() -> {
                    Sweep sweep = sweep(name, others);
                    collect(name, remote, leaderEpoch, sweep);
                    if (sweep.isComplete()) {
                        collected.put(name, state);
                    }
                });
            }
        }
    }

    private CompletableFuture<Void> runAll(Queue<Work> work) {
        CompletableFuture<?>[] lanes = new CompletableFuture<?>[THREADS];
        Arrays.setAll(
                lanes,
                lane ->
                        CompletableFuture.runAsync(
                                () -> {
                                    for (Work next = work.poll();
                                            next != null;
                                            next = work.poll()) {
                                        attempt(next);
                                    }
                                },
                                workers));
        return CompletableFuture.allOf(lanes);
    }

    /**
     * An unreadable manifest or page ends the collection of its partition before anything is
     * deleted.
     */
    private void collect(TopicIdPartition partition, RemoteLog remote, int leaderEpoch, Sweep sweep)
            throws IOException {
        if (isLinkedAgain(partition, remote)) {
            return;
        }
        requireNotAhead(partition, remote);
        References references = References.of(objects, partition, remote);
        String directory = Keys.directory(objects.cluster(), partition);
        objects.store()
                .forEach(
                        directory,
                        name -> {
                            boolean settled =
                                    Keys.versionOf(name)
                                            .filter(written ->
                                                    Garbage.isSettled(written, remote, leaderEpoch))
                                            .isPresent();
                            if (settled && !references.contains(objects.cluster(), name)) {
                                sweep.unused(name);
                            }
                        });
    }

    /** Whether the horizon may have the remote log of a deleted topic that had the same ID. */
    private boolean isLinkedAgain(TopicIdPartition partition, RemoteLog ofHorizon) {
        MetadataImage now = log.image();
        return (now.links().topic(partition.topicId()).isPresent()
                        || now.kept().returned().containsKey(partition.topicId()))
                && isAhead(ofHorizon.version(), now.remote().of(partition).version());
    }

    private static boolean isAhead(RemoteLog.Version ofHorizon, RemoteLog.Version present) {
        return !ofHorizon.equals(present) && ofHorizon.sequence() >= present.sequence();
    }

    private void requireNotAhead(TopicIdPartition partition, RemoteLog ofHorizon)
            throws IOException {
        MetadataImage now = log.image();
        RemoteLog.Version present = StoredTopics.logOf(now, partition).version();
        if (StoredTopics.isKnown(now, partition.topicId())
                && isAhead(ofHorizon.version(), present)) {
            throw wentBack("the backup of the remote log of " + partition);
        }
    }

    /** What such a backup no longer refers to, the present metadata may still need. */
    private static IOException wentBack(String what) {
        return new IOException(
                what
                        + " is newer than this cluster's metadata, so the brokers run on old copies of their data directories: restore a new cluster with 'mlog cluster restore'");
    }

    private void deleteAll(TopicId topic, Users others) throws IOException {
        ObjectStore store = objects.store();
        for (TopicIdPartition partition : StoredLogs.partitions(store, objects.cluster(), topic)) {
            store.forEach(
                    Keys.directory(objects.cluster(), partition), sweep(partition, others)::unused);
        }
    }

    private Sweep sweep(TopicIdPartition partition, Users others) {
        RelinkedObjects relinked = new RelinkedObjects(objects, log::image, partition);
        int nameStart = Keys.directory(objects.cluster(), partition).length();
        return new Sweep(
                objects,
                objects.cluster(),
                partition,
                others,
                key -> {
                    if (!relinked.contains(key.substring(nameStart))) {
                        delete(key);
                    }
                });
    }

    private void delete(String key) throws IOException {
        objects.store().delete(key);
        deleted.increment();
    }

    private void attempt(Work work) {
        try {
            work.run();
        } catch (IOException failure) {
            failed(failure);
        }
    }

    private void failed(Throwable failure) {
        failed.increment();
        if (warned.compareAndSet(false, true)) {
            LOG.warn(
                    "unused objects cannot be deleted from the remote store (will retry): {}",
                    failure.getMessage());
        }
    }

    public void collect(Samples samples) {
        samples.counter(
                "mlog_remote_deleted_objects",
                "Unused objects that this broker, as the controller, has deleted from the remote store.",
                (double) deleted.sum());
        samples.counter(
                "mlog_remote_failed_collections",
                "Failed attempts to delete unused objects from the remote store.",
                (double) failed.sum());
    }
}
