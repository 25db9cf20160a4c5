package io.mlog.links.source;

import io.mlog.model.ErrorCode;
import io.mlog.model.HostPort;
import io.mlog.model.MlogException;
import io.mlog.protocol.tls.SystemTrust;
import io.mlog.records.Room;
import io.mlog.services.memory.MemoryBudget;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.ClientRequest;
import org.apache.kafka.clients.ManualMetadataUpdater;
import org.apache.kafka.clients.MetadataRecoveryStrategy;
import org.apache.kafka.clients.MetadataUpdater;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.clients.NetworkClientUtils;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.IllegalSaslStateException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.memory.MemoryPool;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.utils.Time;
import org.jspecify.annotations.Nullable;

/**
 * One broker's connections to the source cluster of a link. They are opened on first use.
 *
 * <p>Thread-safe: the monitor guards the clients, and a request has its client to itself. Requests
 * block, and fail with an {@link MlogException} that has Kafka's exception as a suppressed one.
 */
public final class Source implements AutoCloseable {
    private static final int MAX_IDLE_CLIENTS = 3;
    private static final int CALL_TIMEOUT_MS = 15_000;

    /** The first attempt at each of several addresses, so that a silent one delays little. */
    private static final int QUICK_TIMEOUT_MS = 2_000;

    private final String name;
    private final List<HostPort> addresses;
    private final Optional<String> clusterId;
    private final SourceProperties properties;
    private final MemoryBudget memory;
    private final SourceClients clients;
    private final Deque<Client> idle = new ArrayDeque<>();
    private @Nullable Admin admin;
    private boolean adminTimedOut;
    private boolean closed;

    /** The node that responded last, and then the brokers that it listed. */
    private volatile List<Node> known = List.of();

    private record Client(NetworkClient network, ResponsePool pool) {}

    /**
     * @param name of the link
     * @param clusterId empty to accept any cluster, before the link exists
     */
    public Source(
            String name,
            List<HostPort> addresses,
            Optional<String> clusterId,
            SourceProperties properties,
            MemoryBudget memory) {
        this.name = name;
        this.addresses = List.copyOf(addresses);
        this.clusterId = clusterId;
        this.properties = properties;
        this.memory = memory;
        this.clients =
                new SourceClients(
                        clientProperties(),
                        properties
                                .find(SourceProperties.TOKEN_ENDPOINT)
                                .map(_ -> new SourceTokens(properties)));
    }

    /**
     * The shared admin client; do not close it. It accepts any cluster, so call {@link
     * #checkClusterId} before changing the source and after reading from it.
     */
    public synchronized Admin admin() {
        requireOpen();
        if (admin == null || adminTimedOut) {
            closeAdmin();
            // Kafka's client waits for a silent broker longer than a call lasts.
            admin = clients.admin(known.isEmpty() ? bootstrapNodes() : List.of(anyNode()), memory);
        }
        return admin;
    }

    /**
     * Waits for a result of the {@link #admin} client.
     *
     * @param what the operation, such as {@code list the groups}
     */
    public <T> T await(KafkaFuture<T> result, String what) {
        long fromMs = Time.SYSTEM.hiResClockMs();
        try {
            return result.get();
        } catch (ExecutionException e) {
            synchronized (this) {
                // The calls of a closed client fail with this exception too, but at once.
                adminTimedOut |=
                        e.getCause() instanceof TimeoutException
                                && Time.SYSTEM.hiResClockMs() - fromMs >= CALL_TIMEOUT_MS / 2;
            }
            throw failure(
                    "cannot %s on the source %s".formatted(what, this),
                    Objects.requireNonNullElse(e.getCause(), e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new MlogException(ErrorCode.NOT_READY, "the broker is stopping");
        }
    }

    /** Fails with INCONSISTENT_CLUSTER_ID if another cluster responds at the source's address. */
    public void checkClusterId() {
        metadata(List.of());
    }

    /** The brokers and these topics. Checks the cluster ID, and never creates a topic. */
    public MetadataResponse metadata(Collection<String> topics) {
        return metadata(new MetadataRequest.Builder(List.copyOf(topics), false));
    }

    /** The same with every topic that the link's user may describe. */
    public MetadataResponse allMetadata() {
        return metadata(MetadataRequest.Builder.allTopics());
    }

    /** The same for any Metadata request. */
    public MetadataResponse metadata(MetadataRequest.Builder request) {
        Map<String, Node> byAddress = new LinkedHashMap<>();
        Stream.concat(known.stream(), bootstrapNodes().stream())
                .forEach(node -> byAddress.putIfAbsent(address(node), node));
        Deque<Node> waiting = new ArrayDeque<>(byAddress.values());
        Set<Node> slow = new HashSet<>(byAddress.size() == 1 ? waiting : Set.of());
        long deadlineMs = Time.SYSTEM.hiResClockMs() + CALL_TIMEOUT_MS;
        MlogException failure = null;
        while (!waiting.isEmpty()) {
            Node node = waiting.remove();
            int timeoutMs = slow.contains(node) ? CALL_TIMEOUT_MS : QUICK_TIMEOUT_MS;
            long fromMs = Time.SYSTEM.hiResClockMs();
            try {
                var response = (MetadataResponse) exchange(node, request, timeoutMs, null);
                requireSameCluster(node, response.clusterId());
                known = Stream.concat(Stream.of(node), response.brokers().stream()).toList();
                return response;
            } catch (MlogException e) {
                failure =
                        failure == null || failure.code() == ErrorCode.BROKER_NOT_AVAILABLE
                                ? e
                                : failure;
            }
            long nowMs = Time.SYSTEM.hiResClockMs();
            if (nowMs - fromMs >= QUICK_TIMEOUT_MS / 2 && slow.add(node)) {
                waiting.add(node);
            }
            if (nowMs > deadlineMs) {
                // The next call begins with the nodes that this call has not reached.
                known =
                        Stream.concat(waiting.stream(), byAddress.values().stream())
                                .distinct()
                                .toList();
                break;
            }
        }
        throw Objects.requireNonNull(failure);
    }

    private void requireSameCluster(Node node, @Nullable String found) {
        if (clusterId.isPresent() && !clusterId.get().equals(found)) {
            throw new MlogException(
                    ErrorCode.INCONSISTENT_CLUSTER_ID,
                    "%s belongs to cluster %s, but the source of link %s is cluster %s: set the source's address with 'mlog link alter %s --from HOST:PORT'"
                            .formatted(address(node), found, name, clusterId.get(), name));
        }
    }

    /** The node that responded to the last request for metadata. */
    public Node anyNode() {
        return known.isEmpty() ? bootstrapNodes().getFirst() : known.getFirst();
    }

    /** The partition's current leader. Each call sends a request. */
    public Node leader(TopicPartition partition) {
        Node leader = metadata(List.of(partition.topic())).buildCluster().leaderFor(partition);
        if (leader == null || leader.isEmpty()) {
            throw new MlogException(
                    ErrorCode.LEADER_NOT_AVAILABLE,
                    "%s has no leader on the source %s".formatted(partition, this));
        }
        return leader;
    }

    /** Sends the request once. After BROKER_NOT_AVAILABLE, the request may have taken effect. */
    public <R extends AbstractResponse> R send(
            Node node, AbstractRequest.Builder<?> request, Class<R> type) {
        return type.cast(exchange(node, request, CALL_TIMEOUT_MS, null));
    }

    /** Sends a fetch request. The response stays taken from {@code room}. */
    public FetchResponse fetch(Node node, AbstractRequest.Builder<?> request, Room room) {
        return (FetchResponse) exchange(node, request, CALL_TIMEOUT_MS, room);
    }

    private AbstractResponse exchange(
            Node node, AbstractRequest.Builder<?> request, int timeoutMs, @Nullable Room room) {
        Client client = borrow();
        NetworkClient network = client.network;
        boolean connected = false;
        boolean reusable = false;
        try {
            // A connection that the source closed while it was idle must not count as a failure.
            if (!NetworkClientUtils.isReady(network, node, Time.SYSTEM.milliseconds())) {
                network.close(node.idString());
            }
            if (!NetworkClientUtils.awaitReady(
                    network,
                    node,
                    Time.SYSTEM,
                    Math.min(timeoutMs, SourceClients.REQUEST_TIMEOUT_MS))) {
                throw new IOException("the connection timed out");
            }
            connected = true;
            client.pool.begin(room);
            ClientRequest sent =
                    network.newClientRequest(
                            node.idString(),
                            request,
                            Time.SYSTEM.milliseconds(),
                            true,
                            timeoutMs,
                            null);
            AbstractResponse response =
                    NetworkClientUtils.sendAndReceive(network, sent, Time.SYSTEM).responseBody();
            reusable = true;
            return response;
        } catch (IOException e) {
            // Before the connection is established, a huge size means another protocol.
            throw (connected ? client.pool.rejection() : Optional.<MlogException>empty())
                    .orElseGet(() ->
                            new MlogException(
                                    ErrorCode.BROKER_NOT_AVAILABLE,
                                    "the source does not respond at %s: check that every mlog broker can reach this address, and that its listener uses security.protocol=%s"
                                            .formatted(address(node), properties.protocol())));
        } catch (KafkaException | IllegalStateException | BufferUnderflowException e) {
            throw failure("a request to the source at " + address(node) + " failed", e);
        } finally {
            if (!reusable) {
                network.close();
            }
            client.pool.end();
            if (reusable && !keep(client)) {
                network.close();
            }
        }
    }

    /** Whether a request has failed because of this exception of Kafka's client. */
    public static boolean isCausedBy(MlogException failure, Class<? extends KafkaException> type) {
        return Stream.of(failure.getSuppressed()).anyMatch(type::isInstance);
    }

    /** A new client, which the caller closes. The caller also releases complete responses. */
    public NetworkClient networkClient(
            MetadataUpdater updater, int maxInFlight, int maxResponseBytes, MemoryPool pool) {
        return clients.networkClient(updater, maxInFlight, maxResponseBytes, pool);
    }

    /** The link's addresses, with negative node IDs. */
    public List<Node> bootstrapNodes() {
        return IntStream.range(0, addresses.size())
                .mapToObj(i -> new Node(-1 - i, addresses.get(i).host(), addresses.get(i).port()))
                .toList();
    }

    /** The budget in which the source's responses count. */
    public MemoryBudget memory() {
        return memory;
    }

    public SourceProperties properties() {
        return properties;
    }

    /** The properties for Kafka's Java client, in a new map. They contain the secrets. */
    public Map<String, Object> clientProperties() {
        Map<String, Object> all = properties.forKafka(SystemTrust::authorities);
        all.put(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, toString());
        all.put(AdminClientConfig.CLIENT_ID_CONFIG, "mlog-link-" + name);
        all.put(AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG, SourceClients.REQUEST_TIMEOUT_MS);
        all.put(AdminClientConfig.DEFAULT_API_TIMEOUT_MS_CONFIG, CALL_TIMEOUT_MS);
        all.put(AdminClientConfig.ENABLE_METRICS_PUSH_CONFIG, false);
        all.put(AdminClientConfig.METRIC_REPORTER_CLASSES_CONFIG, "");
        return all;
    }

    private synchronized Client borrow() {
        requireOpen();
        if (!idle.isEmpty()) {
            return idle.pop();
        }
        ResponsePool pool = new ResponsePool(memory);
        return new Client(
                clients.countedClient(
                        new ManualMetadataUpdater(), pool, MetadataRecoveryStrategy.NONE),
                pool);
    }

    private synchronized boolean keep(Client client) {
        return !closed && idle.size() < MAX_IDLE_CLIENTS && idle.offerFirst(client);
    }

    private void requireOpen() {
        if (closed) {
            throw new MlogException(
                    ErrorCode.NOT_READY,
                    "link %s has changed, or the broker is stopping: repeat the command"
                            .formatted(name));
        }
    }

    /**
     * The source's error code is not passed on. A client would take it for an error of this
     * cluster, and would authenticate again or look for another leader.
     */
    private static MlogException failure(String what, Throwable cause) {
        MlogException failure =
                switch (cause) {
                    case SslAuthenticationException e ->
                            new MlogException(
                                    ErrorCode.INVALID_CONFIG,
                                    "%s: the TLS handshake failed (%s): check the certificates in --source-config"
                                            .formatted(
                                                    what,
                                                    Objects.requireNonNullElse(e.getCause(), e)
                                                            .getMessage()));
                    case IllegalSaslStateException _ ->
                            new MlogException(
                                    ErrorCode.INVALID_CONFIG,
                                    what
                                            + ": the listener does not expect SASL: check the port, and security.protocol in --source-config");
                    case UnsupportedVersionException e ->
                            new MlogException(
                                    ErrorCode.INVALID_REQUEST,
                                    "%s: %s: check that the address belongs to a broker of Kafka 2.8 or newer, and not to a controller"
                                            .formatted(what, e.getMessage()));
                    case AuthenticationException e ->
                            new MlogException(
                                    ErrorCode.INVALID_CONFIG,
                                    "%s: %s: check the credentials in --source-config"
                                            .formatted(what, e.getMessage()));
                    case AuthorizationException e ->
                            new MlogException(
                                    ErrorCode.POLICY_VIOLATION,
                                    "%s: the source's ACLs deny this to the link's user (%s)"
                                            .formatted(what, Errors.forException(e)));
                    default ->
                            new MlogException(
                                    cause instanceof RetriableException
                                            ? ErrorCode.BROKER_NOT_AVAILABLE
                                            : ErrorCode.INVALID_REQUEST,
                                    what + ": " + cause.getMessage());
                };
        failure.addSuppressed(cause);
        return failure;
    }

    private static String address(Node node) {
        return new HostPort(node.host(), node.port()).toString();
    }

    /** Fails the calls of the admin client. A request that is being sent still completes. */
    @Override
    public synchronized void close() {
        closed = true;
        idle.forEach(client -> client.network.close());
        idle.clear();
        closeAdmin();
    }

    private void closeAdmin() {
        adminTimedOut = false;
        if (admin != null) {
            // Zero would wait for the client's thread without a limit.
            admin.close(Duration.ofMillis(1));
            admin = null;
        }
    }

    /** The link's addresses. */
    @Override
    public String toString() {
        return addresses.stream().map(HostPort::toString).collect(Collectors.joining(","));
    }
}
