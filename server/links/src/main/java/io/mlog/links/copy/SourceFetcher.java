package io.mlog.links.copy;

import io.mlog.features.FeatureContext;
import io.mlog.links.source.Source;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.runtime.Retry;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.Node;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread that copies from one broker of the source, and reconnects after a failure. A slow or
 * silent broker therefore delays only the partitions that it leads. Any thread may call the
 * methods.
 */
final class SourceFetcher {
    private static final Logger LOG = LoggerFactory.getLogger(SourceFetcher.class);
    private static final Retry RETRY = new Retry(100, 2_000);

    private final LinkCopy link;
    private final Source source;
    private final Node node;
    private final FetchBuffers buffers;
    private final MemoryBudget memory;
    private final Thread thread;
    private volatile Map<CopiedPartition, Integer> assigned = Map.of();
    private volatile boolean closed;

    SourceFetcher(
            LinkCopy link, Source source, Node node, FetchBuffers buffers, FeatureContext context) {
        this.link = link;
        this.source = source;
        this.node = node;
        this.buffers = buffers;
        this.memory = context.memory();
        this.thread =
                context.workers()
                        .start("mlog-link-fetcher-" + link.name() + "-" + node.id(), this::run);
    }

    /** Sets the partitions, each with its leader epoch on the source. */
    void assign(Map<CopiedPartition, Integer> partitions) {
        if (!partitions.equals(assigned)) {
            assigned = partitions;
            LockSupport.unpark(thread);
        }
    }

    boolean uses(Source current) {
        return source == current;
    }

    /** Returns the thread, which ends soon. */
    Thread close() {
        closed = true;
        LockSupport.unpark(thread);
        return thread;
    }

    private void run() {
        int failures = 0;
        while (!closed) {
            try (LeaderConnection connection =
                    new LeaderConnection(
                            source, node, new ResponseMemory(buffers, memory), () -> closed)) {
                FetchRounds rounds = new FetchRounds(link, connection, buffers.bufferBytes());
                while (!closed) {
                    pause(rounds.run(assigned));
                    failures = 0;
                }
            } catch (RuntimeException e) {
                // Kafka's parsers throw many kinds of exceptions, and no source may stop this
                // broker.
                if (!closed) {
                    failed(e, ++failures);
                }
            }
        }
    }

    private void failed(RuntimeException failure, int failures) {
        String reason = LinkCopy.explain(failure);
        if (failures == 1) {
            LOG.warn("link {} retries its fetch: {}", link.name(), reason);
            LOG.debug("the cause of the failed fetch", failure);
        }
        assigned.keySet().forEach(partition -> partition.failed(reason, link.nowMs()));
        link.refreshSoon();
        pause(RETRY.delayMs(failures));
    }

    private static void pause(long delayMs) {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(delayMs));
    }
}
