package io.mlog.groups.feature;

import io.mlog.core.metadata.image.ConfigOwner;
import io.mlog.core.metadata.image.DeadLetterConfigs;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.groups.CoordinatorLogs;
import io.mlog.groups.GroupCoordination;
import io.mlog.groups.GroupUsage;
import io.mlog.model.ErrorCode;
import io.mlog.model.InternalTopics;
import io.mlog.model.MlogException;
import io.mlog.services.coordinator.CoordinatorLog;
import io.mlog.services.transactions.MarkerCommand;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The coordinator of this broker's groups: it is created when the broker first leads a partition of
 * {@code __consumer_offsets}, and needs no thread and no memory before. From then on it is told the
 * broker's leaderships and the existing topics.
 *
 * <p>A serial executor does this, since the coordinator may block it for seconds: first every end
 * of a leadership, then the topics, then every new leadership. Outdated images are skipped; the
 * leader epoch shows whether a leadership ended in between.
 *
 * <pre>
 * absent ── leads for the first time ─► starting ── started and told ─► running
 *    any ── close ─► closed
 * </pre>
 */
public final class LocalCoordinator implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LocalCoordinator.class);

    /** The coordinator stops notifying its partitions of a deleted topic after 5 s. */
    private static final long LAST_TURN_MS = 10_000;

    private final CoordinatorLogs logs;
    private final CoordinatorFactory factory;
    private final ExecutorService turns;
    private final Consumer<Throwable> fatal;

    /** Completes with the coordinator, or empty when this is closed before. */
    private final CompletableFuture<Optional<GroupCoordination>> started =
            new CompletableFuture<>();

    private @Nullable MetadataImage newest; // guarded by this
    private boolean present; // guarded by this: starting or running
    private boolean busy; // guarded by this: a turn is running or about to run
    private boolean closed; // guarded by this

    /** Callers that wait until the coordinator knows the present metadata. */
    private List<CompletableFuture<Void>> asked = new ArrayList<>(); // guarded by this

    /** The topics that requests may name. This object is its own lock. */
    private final SubscribableTopics published = new SubscribableTopics();

    private volatile long publishedIndex = -1;

    // owned by the serial executor
    private @Nullable GroupCoordination coordination;
    private final SubscribableTopics topics = new SubscribableTopics();
    private final Map<Integer, Integer> led = new ConcurrentHashMap<>(); // read by any thread
    private Map<ConfigOwner, Map<String, String>> configured = Map.of();

    /**
     * Waits for the first leadership.
     *
     * @param logs this broker's partitions of {@code __consumer_offsets}
     * @param turns serial executor, whose thread may block; closed with this
     * @param fatal called with an internal error; the broker then stops
     */
    public LocalCoordinator(
            CoordinatorLogs logs,
            CoordinatorFactory factory,
            ExecutorService turns,
            Consumer<Throwable> fatal) {
        this.logs = logs;
        this.factory = factory;
        this.turns = turns;
        this.fatal = fatal;
    }

    /**
     * The partitions have acted on the image. The reconciler calls it in order; it does not block.
     */
    public void acted(MetadataImage image) {
        synchronized (this) {
            present |= leadsAny(image);
            if (!present || closed) {
                return;
            }
            newest = image;
            if (busy) {
                return;
            }
            busy = true;
        }
        turns.execute(this::turn);
    }

    private boolean leadsAny(MetadataImage image) {
        return image.topic(InternalTopics.CONSUMER_OFFSETS)
                .filter(topic ->
                        topic.partitions().stream()
                                .anyMatch(each -> epochOf(each.partition()) >= 0))
                .isPresent();
    }

    /**
     * The coordinator, once it knows this broker's leaderships; empty at once when this broker has
     * never led, or later when it is closed meanwhile. Any thread.
     */
    CompletableFuture<Optional<GroupCoordination>> running() {
        synchronized (this) {
            if (!present || closed) {
                return CompletableFuture.completedFuture(Optional.empty());
            }
        }
        return started;
    }

    /**
     * As {@link #running()}, and the coordinator accepts the topics of this image. A client can
     * learn of a topic before the reconciler and the serial executor have come to it.
     */
    CompletableFuture<Optional<GroupCoordination>> running(MetadataImage image) {
        return running()
                .thenApply(here -> {
                    here.ifPresent(coordinator -> publish(coordinator, image));
                    return here;
                });
    }

    private void publish(GroupCoordination coordinator, MetadataImage image) {
        if (image.appliedIndex() > publishedIndex) {
            synchronized (published) {
                if (image.appliedIndex() > publishedIndex) {
                    published.changed(image).ifPresent(coordinator::topicsPublished);
                    publishedIndex = image.appliedIndex();
                }
            }
        }
    }

    /** See {@link GroupCoordination#complete}. */
    public CompletableFuture<Void> complete(MarkerCommand marker) {
        return running()
                .thenCompose(here ->
                        here.orElseThrow(() ->
                                        new MlogException(
                                                ErrorCode.NOT_LEADER,
                                                "this broker coordinates no groups"))
                                .complete(marker));
    }

    /** Whether there is a coordinator, or one is starting. */
    public synchronized boolean isPresent() {
        return present && !closed;
    }

    /** The coordinator's groups and their memory. Any thread. */
    public GroupUsage usage() {
        return running()
                .getNow(Optional.empty())
                .map(GroupCoordination::usage)
                .orElse(GroupUsage.NONE);
    }

    /** Whether the coordinator was told to lead the partition, in that leader epoch or later. */
    boolean leads(int partition, int leaderEpoch) {
        return led.getOrDefault(partition, -1) >= leaderEpoch;
    }

    synchronized boolean isClosed() {
        return closed;
    }

    /** Completes once the coordinator knows every image acted on before the call. */
    CompletableFuture<Void> told() {
        CompletableFuture<Void> told = new CompletableFuture<>();
        synchronized (this) {
            if (busy) {
                asked.add(told);
                return told;
            }
        }
        told.complete(null);
        return told;
    }

    private void turn() {
        try {
            for (Turn next = next(); next != null; next = next()) {
                act(next.image);
                next.asked.forEach(each -> each.complete(null));
            }
        } catch (RuntimeException | Error bug) {
            fatal.accept(bug);
        }
    }

    /** An image, and the callers that were waiting when it was taken. */
    private record Turn(MetadataImage image, List<CompletableFuture<Void>> asked) {}

    private @Nullable Turn next() {
        List<CompletableFuture<Void>> before;
        synchronized (this) {
            MetadataImage image = closed ? null : newest;
            newest = null;
            busy = image != null;
            before = asked;
            asked = new ArrayList<>();
            if (image != null) {
                return new Turn(image, before);
            }
        }
        before.forEach(each -> each.complete(null));
        return null;
    }

    private void act(MetadataImage image) {
        TopicImage offsets = image.topic(InternalTopics.CONSUMER_OFFSETS).orElse(null);
        GroupCoordination coordinator = coordination;
        if (coordinator == null) {
            if (offsets == null) {
                return;
            }
            coordinator = start();
        }
        endLeaderships(coordinator, offsets);
        topics.changed(image).ifPresent(coordinator::metadataChanged);
        configure(coordinator, image);
        if (offsets != null) {
            beginLeaderships(coordinator, offsets);
        }
        started.complete(Optional.of(coordinator));
    }

    private void configure(GroupCoordination coordinator, MetadataImage image) {
        Map<ConfigOwner, Map<String, String>> before = configured;
        configured = image.configs();
        if (before.equals(configured)) {
            return;
        }
        Set<ConfigOwner> owners = new HashSet<>(before.keySet());
        owners.addAll(configured.keySet());
        for (ConfigOwner owner : owners) {
            Map<String, String> now = image.configs(owner);
            if (owner.kind() == ConfigOwner.Kind.GROUP
                    && !now.equals(before.getOrDefault(owner, Map.of()))) {
                coordinator.configure(owner.name(), DeadLetterConfigs.withoutAuthors(now));
            }
        }
    }

    private GroupCoordination start() {
        long begunNanos = System.nanoTime();
        GroupCoordination begun = factory.start(logs);
        coordination = begun;
        LOG.info(
                "started the group coordinator in {} ms",
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begunNanos));
        return begun;
    }

    private void endLeaderships(GroupCoordination coordinator, @Nullable TopicImage offsets) {
        led.entrySet()
                .removeIf(each -> {
                    int partition = each.getKey();
                    boolean ended = epochOf(partition) != each.getValue();
                    if (ended) {
                        coordinator.stopLeading(
                                partition, endedBy(partition, each.getValue(), offsets));
                    }
                    return ended;
                });
    }

    /** The leader epoch after {@code epoch}; empty when it is unknown or the same. */
    private static OptionalInt endedBy(int partition, int epoch, @Nullable TopicImage offsets) {
        if (offsets == null || partition >= offsets.partitions().size()) {
            return OptionalInt.empty();
        }
        int now = offsets.partitions().get(partition).leaderEpoch();
        return now > epoch ? OptionalInt.of(now) : OptionalInt.empty();
    }

    private void beginLeaderships(GroupCoordination coordinator, TopicImage offsets) {
        for (int partition = 0; partition < offsets.partitions().size(); partition++) {
            int epoch = epochOf(partition);
            if (epoch >= 0 && !led.containsKey(partition)) {
                coordinator.becomeLeader(partition, epoch);
                led.put(partition, epoch);
            }
        }
    }

    /** The leader epoch in which this broker leads, negative when it does not. */
    private int epochOf(int partition) {
        return logs.log(partition).map(CoordinatorLog::leaderEpoch).orElse(-1);
    }

    /** Ends the coordinator after the present turn; waiting callers get an answer. Idempotent. */
    @Override
    public void close() {
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
        }
        turns.shutdown();
        try {
            if (!turns.awaitTermination(LAST_TURN_MS, TimeUnit.MILLISECONDS)) {
                LOG.warn(
                        "the group coordinator is still busy; shutdown continues without waiting for it");
                return;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return;
        } finally {
            started.complete(Optional.empty());
        }
        if (coordination != null) {
            coordination.close();
        }
    }
}
