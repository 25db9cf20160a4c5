package io.mlog.tiering.backup;

import io.mlog.core.metadata.command.MetadataLog;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.core.tiering.Garbage;
import io.mlog.metrics.Samples;
import io.mlog.model.MlogException;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import io.mlog.storage.remote.ObjectStore;
import io.mlog.tiering.objects.Keys;
import io.mlog.tiering.objects.RemoteObjects;
import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the objects that nothing refers to: replaced manifests, expired and merged data, what
 * failed or deposed leaders left, and deleted topics. No other code deletes from the store.
 *
 * <p>Everything is judged in the <em>horizon</em>, the newest backup that is at least the deletion
 * delay old. What is garbage there is garbage in all later metadata. So every backup from the
 * horizon on stays restorable, and readers of an older manifest have the delay to finish. The
 * controller calls it at intervals; a deposed controller does no harm. Any thread.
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
    private final InstantSource clock;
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
    private final AtomicLong rounds = new AtomicLong();
    private final AtomicBoolean warned = new AtomicBoolean();

    interface Work {
        void run() throws IOException;
    }

    public Collector(
            RemoteObjects objects,
            MetadataLog log,
            Executor workers,
            InstantSource clock,
            long delayMs) {
        this.objects = objects;
        this.log = log;
        this.workers = workers;
        this.clock = clock;
        this.delayMs = delayMs;
        this.inherited = new InheritedObjects(objects, this::delete);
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

    private List<TopicId> storedTopics() {
        List<TopicId> topics = new ArrayList<>();
        attempt(() ->
                objects.store()
                        .forEach(
                                Keys.topics(objects.cluster()),
                                name -> topicOf(name).ifPresent(topics::add)));
        return topics;
    }

    static Optional<TopicId> topicOf(String name) {
        try {
            return name.endsWith("/")
                    ? Optional.of(TopicId.parse(name.substring(0, name.length() - 1)))
                    : Optional.empty();
        } catch (IllegalArgumentException foreign) {
            return Optional.empty();
        }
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
                            now.topic(id).isPresent()
                                    ? null
                                    : since == null ? Long.valueOf(now.appliedIndex()) : since);
        }
        Queue<Work> work = new ConcurrentLinkedQueue<>();
        attempt(() -> {
            MetadataImage horizon = horizon();
            if (horizon != null) {
                topics.forEach(topic -> plan(topic, horizon, work));
                inherited.plan(horizon, work);
            }
        });
        return work;
    }

    /**
     * Deletes the backups before the horizon, which may refer to what is collected next. Null if
     * there is no horizon yet.
     */
    private @Nullable MetadataImage horizon() throws IOException {
        ObjectStore store = objects.store();
        List<Backup> backups = Backup.list(store, objects.cluster());
        long nowMs = clock.millis();
        int last = backups.size() - 1;
        while (last >= 0 && nowMs - backups.get(last).timeMs() < delayMs) {
            last--;
        }
        if (last < 0) {
            return null;
        }
        if (backups.get(last).index() > log.appliedIndex()) {
            throw wentBack("the backup " + backups.get(last).key());
        }
        MetadataImage horizon = backups.get(last).read(store);
        for (Backup older : backups.subList(0, last)) {
            delete(older.key());
        }
        for (String unfinished : backups.get(last).unfinishedBefore(store)) {
            delete(unfinished);
        }
        return horizon;
    }

    private void plan(TopicId id, MetadataImage horizon, Queue<Work> work) {
        TopicImage topic = horizon.topic(id).orElse(null);
        if (topic == null) {
            if (unknownSince.getOrDefault(id, Long.MAX_VALUE) <= horizon.appliedIndex()) {
                work.add(() -> deleteAll(Keys.topics(objects.cluster()) + id + "/"));
            }
            return;
        }
        for (PartitionImage partition : topic.partitions()) {
            TopicIdPartition name = new TopicIdPartition(id, partition.partition());
            RemoteLog remote = horizon.remote().of(name);
            Long state = (long) remote.version().sequence() << 32 | partition.leaderEpoch();
            if (!state.equals(collected.get(name))) {
                work.add(() -> {
                    collect(name, remote, partition.leaderEpoch());
                    collected.put(name, state);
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
    private void collect(TopicIdPartition partition, RemoteLog remote, int leaderEpoch)
            throws IOException {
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
                                delete(directory + name);
                            }
                        });
    }

    private void requireNotAhead(TopicIdPartition partition, RemoteLog ofHorizon)
            throws IOException {
        MetadataImage now = log.image();
        RemoteLog.Version present = now.remote().of(partition).version();
        if (now.topic(partition.topicId()).isPresent()
                && !ofHorizon.version().equals(present)
                && ofHorizon.version().sequence() >= present.sequence()) {
            throw wentBack("the backup of the remote log of " + partition);
        }
    }

    /** What such a backup no longer refers to, the present metadata may still need. */
    private static IOException wentBack(String what) {
        return new IOException(
                what
                        + " is newer than this cluster's metadata, so the brokers run on old copies of their data directories: restore a new cluster with 'mlog cluster restore'");
    }

    private void deleteAll(String directory) throws IOException {
        objects.store()
                .forEach(
                        directory,
                        name -> {
                            if (name.endsWith("/")) {
                                deleteAll(directory + name);
                            } else {
                                delete(directory + name);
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
                "Attempts to delete unused objects that failed.",
                (double) failed.sum());
    }
}
