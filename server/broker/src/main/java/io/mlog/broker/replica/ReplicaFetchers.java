package io.mlog.broker.replica;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.model.TopicIdPartition;
import io.mlog.partitions.FetchPosition;
import io.mlog.partitions.FetchTarget;
import io.mlog.partitions.FollowerListener;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The fetchers of a broker, one for each leader that it follows; each starts when first needed and
 * is replaced when the metadata has another address for the leader. Any thread: partitions call
 * {@link #fetchable}, and the metadata log passes images before any partition acts on them.
 *
 * <p>No partition is lost between fetchers: one whose fetcher ends is offered again, and one whose
 * leader has no known address waits for an image that gives it one.
 */
public final class ReplicaFetchers implements FollowerListener, AutoCloseable {
    private final ReplicaTransport transport;
    private final Executor truncations;
    private final FollowerContext context;

    /**
     * Addresses of the brokers, and the fetchers by leader; both are replaced under this monitor.
     */
    private volatile Map<Integer, BrokerEndpoint> endpoints = Map.of();

    private volatile Map<Integer, ReplicaFetcher> fetchers = Map.of();
    private volatile boolean closed;
    private final Queue<FetchTarget> homeless = new ConcurrentLinkedQueue<>();

    /**
     * Begins with no leader known.
     *
     * @param truncations may block on the disk; gets one task for each partition and leader epoch
     */
    public ReplicaFetchers(
            ReplicaTransport transport, Executor truncations, FollowerContext context) {
        this.truncations = truncations;
        this.transport = transport;
        this.context = context;
    }

    @Override
    public void fetchable(FetchTarget partition) {
        Optional<FetchPosition> position = partition.position();
        if (position.isEmpty() || closed) {
            return;
        }
        int leaderId = position.get().leaderId();
        ReplicaFetcher fetcher = fetchers.get(leaderId);
        if (fetcher == null) {
            fetcher = fetcherOf(leaderId, partition);
        }
        if (fetcher != null) {
            fetcher.fetchable(partition);
        }
    }

    @Override
    public void truncate(Runnable truncation) {
        truncations.execute(() -> {
            if (!closed) {
                truncation.run();
            }
        });
    }

    /**
     * The fetcher of that leader, created at its first use; null when {@code partition} must wait.
     */
    private synchronized @Nullable ReplicaFetcher fetcherOf(int leaderId, FetchTarget partition) {
        ReplicaFetcher present = fetchers.get(leaderId);
        if (present != null || closed) {
            return present;
        }
        BrokerEndpoint endpoint = endpoints.get(leaderId);
        if (endpoint == null) {
            homeless.add(partition);
            return null;
        }
        ReplicaFetcher fresh =
                new ReplicaFetcher(endpoint, transport.link(endpoint), context, this);
        Map<Integer, ReplicaFetcher> more = new TreeMap<>(fetchers);
        more.put(leaderId, fresh);
        fetchers = more;
        return fresh;
    }

    /**
     * Takes the addresses of the brokers, and the partitions that a reassignment adds to this one;
     * does not block.
     */
    public void published(MetadataImage image) {
        if (context.throttle().isLimited()) {
            context.throttle().holdBack(beingAdded(image));
        }
        Map<Integer, BrokerEndpoint> known = new TreeMap<>();
        image.brokers()
                .forEach(
                        (id, broker) -> known.put(id, new BrokerEndpoint(id, broker.rpcAddress())));
        List<ReplicaFetcher> ended;
        synchronized (this) {
            if (closed || known.equals(endpoints)) {
                return;
            }
            endpoints = known;
            ended = removeThoseNotAt(known);
        }
        ended.forEach(ReplicaFetcher::close);
        for (int waiting = homeless.size(); waiting > 0; waiting--) {
            FetchTarget next = homeless.poll();
            if (next != null) {
                fetchable(next);
            }
        }
    }

    private Set<TopicIdPartition> beingAdded(MetadataImage image) {
        Set<TopicIdPartition> added = new HashSet<>();
        image.summary()
                .unsettled()
                .forEach((name, partition) -> {
                    if (context.throttle().appliesTo(partition, context.self().brokerId())) {
                        added.add(
                                new TopicIdPartition(
                                        image.topic(name.topic()).orElseThrow().id(),
                                        name.partition()));
                    }
                });
        return added;
    }

    private List<ReplicaFetcher> removeThoseNotAt(Map<Integer, BrokerEndpoint> known) {
        List<ReplicaFetcher> ended = new ArrayList<>();
        Map<Integer, ReplicaFetcher> kept = new TreeMap<>();
        fetchers.forEach((leaderId, fetcher) -> {
            if (fetcher.leader().equals(known.get(leaderId))) {
                kept.put(leaderId, fetcher);
            } else {
                ended.add(fetcher);
            }
        });
        fetchers = kept;
        return ended;
    }

    /**
     * Withdraws every waiting ask, because leaders take it as a sign that this broker keeps up;
     * partitions that may still fetch ask again.
     */
    public void askAnew() {
        List<ReplicaFetcher> ended;
        synchronized (this) {
            ended = List.copyOf(fetchers.values());
            fetchers = Map.of();
        }
        ended.forEach(ReplicaFetcher::close);
    }

    /** Ends all fetchers; nothing is requested any more. Idempotent. */
    @Override
    public void close() {
        List<ReplicaFetcher> ended;
        synchronized (this) {
            closed = true;
            ended = List.copyOf(fetchers.values());
            fetchers = Map.of();
        }
        ended.forEach(ReplicaFetcher::close);
    }
}
