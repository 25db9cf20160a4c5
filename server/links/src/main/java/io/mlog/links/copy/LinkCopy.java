package io.mlog.links.copy;

import io.mlog.core.links.Bandwidth;
import io.mlog.core.metadata.command.LinkStep;
import io.mlog.core.metadata.image.Link;
import io.mlog.core.metadata.image.LinkedTopic;
import io.mlog.core.metadata.image.LinkedTopic.StopCause;
import io.mlog.core.metadata.image.LinksImage;
import io.mlog.features.FeatureContext;
import io.mlog.links.LinkSteps;
import io.mlog.links.source.Source;
import io.mlog.links.source.Sources;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.partitions.Partition;
import io.mlog.services.runtime.Retry;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.MetadataResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One link's copy on this broker. Its thread reads the source's metadata, and assigns each
 * partition to the fetcher of its source leader. That thread owns the fetchers, and the monitor
 * guards the bandwidth.
 */
final class LinkCopy {
    private static final Logger LOG = LoggerFactory.getLogger(LinkCopy.class);
    private static final long REFRESH_MS = 5_000;
    private static final Retry EARLY_REFRESH = new Retry(50, 1_000);
    private static final int MAX_FETCHERS = 256;
    private static final int STEPS_PER_COMMAND = 100;
    private static final long JOIN_MS = 1_000;

    private final FeatureContext context;
    private final Sources sources;
    private final FetchBuffers buffers;
    private final Readers readers;
    private final Bandwidth bandwidth = new Bandwidth();
    private final Map<Node, SourceFetcher> fetchers = new HashMap<>();
    private final AtomicBoolean outdated = new AtomicBoolean();
    private final Thread thread;
    private volatile Set<CopiedPartition> partitions = Set.of();
    private volatile Link definition;
    private volatile boolean closed;

    LinkCopy(
            FeatureContext context,
            Sources sources,
            FetchBuffers buffers,
            Readers readers,
            Link link) {
        this.context = context;
        this.readers = readers;
        this.sources = sources;
        this.buffers = buffers;
        this.definition = link;
        this.thread = context.workers().start("mlog-link-copy-" + link.name(), this::run);
    }

    /**
     * Sets the FOLLOWING partitions that this broker leads, and its part of the bandwidth limit.
     */
    synchronized void update(Link link, Set<CopiedPartition> led, long bytesPerSecond) {
        bandwidth.limit(bytesPerSecond, nowMs());
        if (!link.equals(definition) || !led.equals(partitions)) {
            definition = link;
            partitions = led;
            refreshSoon();
        }
    }

    void refreshSoon() {
        if (!outdated.getAndSet(true)) {
            LockSupport.unpark(thread);
        }
    }

    private void run() {
        long refreshMs = context.workers().roundMs(REFRESH_MS);
        int early = 0;
        while (!closed) {
            outdated.set(false);
            if (!partitions.isEmpty()) {
                refresh(partitions);
            }
            long fromMs = nowMs();
            long earlyMs = EARLY_REFRESH.delayMs(++early);
            for (long leftMs = earlyMs;
                    leftMs > 0 && !closed;
                    leftMs = fromMs + (outdated.get() ? earlyMs : refreshMs) - nowMs()) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(leftMs));
            }
            early = outdated.get() ? early : 0;
        }
        awaitEnd(fetchers.values().stream().map(SourceFetcher::close).toList());
        buffers.dropIdle();
    }

    private void refresh(Set<CopiedPartition> led) {
        Link link = definition;
        Set<LinkStep> steps = new LinkedHashSet<>();
        try {
            Source source = sources.of(link);
            closeFetchers((_, fetcher) -> !fetcher.uses(source));
            MetadataResponse metadata =
                    source.metadata(
                            led.stream()
                                    .map(each -> each.local().name().topic())
                                    .distinct()
                                    .toList());
            Map<Node, Map<CopiedPartition, Integer>> byLeader = route(led, metadata, steps);
            closeFetchers((node, _) -> !byLeader.containsKey(node));
            byLeader.forEach((node, assigned) ->
                    fetchers.computeIfAbsent(
                                    node,
                                    _ -> new SourceFetcher(this, source, node, buffers, context))
                            .assign(assigned));
        } catch (RuntimeException e) {
            String reason = explain(e);
            // The operator may have corrected the address during the request.
            boolean otherCluster =
                    e instanceof MlogException known
                            && known.code() == ErrorCode.INCONSISTENT_CLUSTER_ID
                            && links().link(name()).equals(Optional.of(link));
            for (CopiedPartition partition : led) {
                retry(partition, reason);
                if (otherCluster) {
                    stop(partition, StopCause.OTHER_CLUSTER, reason).ifPresent(steps::add);
                }
            }
        }
        submit(List.copyOf(steps));
    }

    /**
     * Groups the partitions by their source leader, and adds the metadata changes that they need.
     */
    private Map<Node, Map<CopiedPartition, Integer>> route(
            Set<CopiedPartition> led, MetadataResponse metadata, Set<LinkStep> steps) {
        Map<TopicPartition, MetadataResponsePartition> described = new HashMap<>();
        metadata.data()
                .topics()
                .forEach(topic ->
                        topic.partitions()
                                .forEach(each ->
                                        described.put(
                                                new TopicPartition(
                                                        topic.name(), each.partitionIndex()),
                                                each)));
        Map<Node, Map<CopiedPartition, Integer>> byLeader = new HashMap<>();
        for (CopiedPartition partition : led) {
            Partition local = partition.local();
            var topic = metadata.data().topics().find(local.name().topic());
            var there = described.get(local.name());
            Node leader = there == null ? null : metadata.brokersById().get(there.leaderId());
            if (topic == null || topic.errorCode() != Errors.NONE.code()) {
                retry(
                        partition,
                        explain(
                                topic == null
                                        ? Errors.UNKNOWN_TOPIC_OR_PARTITION
                                        : Errors.forCode(topic.errorCode())));
            } else if (topic.topicId().equals(Uuid.ZERO_UUID)) {
                retry(
                        partition,
                        "the source reports no topic ID: set its inter.broker.protocol.version to 2.8 or newer");
            } else if (!topic.topicId().equals(partition.sourceId())) {
                String reason =
                        "topic %s was deleted and recreated on the source, where its ID is now %s instead of %s"
                                .formatted(topic.name(), topic.topicId(), partition.sourceId());
                retry(partition, reason);
                stop(partition, StopCause.TOPIC_RECREATED, reason).ifPresent(steps::add);
            } else if (there == null || leader == null || there.leaderEpoch() < 0) {
                retry(
                        partition,
                        "the partition has no leader on the source: check the source's brokers");
            } else if (byLeader.size() >= MAX_FETCHERS && !byLeader.containsKey(leader)) {
                retry(
                        partition,
                        "a link fetches from at most %d source brokers: divide the topics among several links"
                                .formatted(MAX_FETCHERS));
            } else {
                byLeader.computeIfAbsent(leader, _ -> new HashMap<>())
                        .put(partition, there.leaderEpoch());
                local.linked()
                        .position()
                        .filter(position ->
                                LinkedTopic.needsHigherEpoch(
                                        position.leaderEpoch(), there.leaderEpoch()))
                        .ifPresent(_ ->
                                steps.add(
                                        new LinkStep.RaiseEpoch(
                                                local.topicId(), there.leaderEpoch())));
            }
        }
        return byLeader;
    }

    private void retry(CopiedPartition partition, String reason) {
        if (partition.isWanted(links())) {
            partition.failed(reason, nowMs());
            outdated.set(true);
        }
    }

    private Optional<LinkStep> stop(CopiedPartition partition, StopCause cause, String reason) {
        return partition
                .local()
                .linked()
                .position()
                .filter(_ -> partition.isWanted(links()))
                .map(position -> partition.stop(position, cause, position.logEndOffset(), reason));
    }

    private void closeFetchers(BiPredicate<Node, SourceFetcher> unneeded) {
        Map.copyOf(fetchers)
                .forEach((node, fetcher) -> {
                    if (unneeded.test(node, fetcher)) {
                        fetchers.remove(node);
                        fetcher.close();
                    }
                });
    }

    /** Commits the steps, and blocks. After a failure, the caller finds their causes again. */
    void submit(List<LinkStep> steps) {
        try {
            for (int from = 0; from < steps.size() && !closed; from += STEPS_PER_COMMAND) {
                List<LinkStep> part =
                        steps.subList(from, Math.min(steps.size(), from + STEPS_PER_COMMAND));
                LinkSteps.commit(context.log(), part);
                part.stream()
                        .flatMap(step ->
                                step instanceof LinkStep.Stop stop
                                        ? Stream.of(stop.stop().message())
                                        : Stream.empty())
                        .distinct()
                        .forEach(message -> LOG.warn("link {} stops copying: {}", name(), message));
            }
        } catch (MlogException | CompletionException e) {
            LOG.warn("link {} retries a change of the metadata: {}", name(), e.toString());
        }
    }

    static String explain(Errors error) {
        if (error == Errors.TOPIC_AUTHORIZATION_FAILED) {
            return "the source denies access to the topic: grant READ on the topic to the link's user";
        }
        return error == Errors.UNKNOWN_TOPIC_OR_PARTITION || error == Errors.UNKNOWN_TOPIC_ID
                ? "the topic does not exist on the source: keep the copy with 'mlog link failover', or remove it with 'mlog topic delete'"
                : "the source returns %s: check the partition's leader there".formatted(error);
    }

    static String explain(RuntimeException failure) {
        return failure instanceof MlogException known
                ? known.reason()
                : "a request to the source failed: " + failure;
    }

    synchronized long charge(long bytes) {
        return bandwidth.charge(bytes, nowMs());
    }

    synchronized long delayMs(long ticket) {
        return bandwidth.delayMs(ticket, nowMs());
    }

    synchronized long requestBytes() {
        return bandwidth.requestBytes();
    }

    synchronized long fetchedBytes() {
        return bandwidth.chargedBytes();
    }

    Set<CopiedPartition> partitions() {
        return partitions;
    }

    String name() {
        return definition.name();
    }

    String sourceClusterId() {
        return definition.sourceClusterId();
    }

    /** See {@link Readers#arePast}. */
    boolean readersArePast(CopiedPartition partition, long offset, long sinceMs) {
        return readers.arePast(definition, partition.local().name(), offset, sinceMs);
    }

    LinksImage links() {
        return context.log().image().links();
    }

    long nowMs() {
        return context.timer().nowMs();
    }

    /** Returns the thread, which ends after its fetchers. */
    Thread close() {
        closed = true;
        LockSupport.unpark(thread);
        return thread;
    }

    /**
     * Waits briefly. A thread that is still waiting for the source ends later, without an effect.
     */
    static void awaitEnd(List<Thread> threads) {
        try {
            for (Thread each : threads) {
                each.join(JOIN_MS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
