package io.mlog.client;

import io.mlog.client.net.Connector;
import io.mlog.model.ErrorCode;
import io.mlog.model.HostPort;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.DescribeTopic;
import io.mlog.protocol.Impact;
import io.mlog.protocol.RequestType;
import io.mlog.protocol.RpcRequest;
import io.mlog.protocol.RpcResponse;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.FastThreadLocalThread;
import java.net.SocketAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The common base of the clients: one event loop with a pool of connections. Sends each request to
 * the node that can answer it, and retries until the request's deadline. May be called from any
 * thread; futures complete on the event loop, which must not be blocked.
 *
 * @hidden For mlog's own modules.
 */
public final class ClusterCaller implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterCaller.class);

    private final MultiThreadIoEventLoopGroup group;
    private final List<Thread> threads = new CopyOnWriteArrayList<>();
    private final EventLoop loop;
    private final ConnectionConfig config;
    private final LongSupplier clock;
    private final ConnectionPool pool;
    private final KnownNodes nodes;
    private final Backoff backoff;
    private final Set<RetryingCall<?>> calls = new HashSet<>();
    private final Map<HostPort, IdleReaders> idleReaders = new HashMap<>();
    private final KeyRouting keyRouting = new KeyRouting(this);
    private final UnaryOperator<HostPort> routes;
    private boolean ended;
    private @Nullable Deadline quietUntil;

    /** Starts the thread; connects when first needed. */
    ClusterCaller(String threadName, ConnectionConfig config) {
        this(threadName, config, System::nanoTime, RandomGenerator.getDefault());
    }

    ClusterCaller(
            String threadName,
            ConnectionConfig config,
            LongSupplier clock,
            RandomGenerator random) {
        this(threadName, config, clock, random, UnaryOperator.identity(), Map.of(), bytes -> {});
    }

    public ClusterCaller(
            String threadName,
            ConnectionConfig config,
            LongSupplier clock,
            RandomGenerator random,
            UnaryOperator<HostPort> routes,
            Map<HostPort, SocketAddress> inProcess,
            IntConsumer beforeResponse) {
        this.routes = routes;
        ThreadFactory newThread = task -> thread(threadName, task);
        this.group = new MultiThreadIoEventLoopGroup(1, newThread, NioIoHandler.newFactory());
        this.loop = group.next();
        this.config = config;
        this.clock = clock;
        int connectMs = Math.toIntExact(config.connectTimeout().toMillis());
        Connector connector =
                new Connector(loop, NioSocketChannel.class, connectMs, inProcess, System::nanoTime);
        this.pool = new ConnectionPool(connector, config, clock, beforeResponse);
        this.nodes = new KnownNodes(config.addresses());
        this.backoff =
                new Backoff(
                        config.backoffFirst().toMillis(), config.backoffMax().toMillis(), random);
    }

    EventLoop loop() {
        return loop;
    }

    public LongSupplier clock() {
        return clock;
    }

    Backoff backoff() {
        return backoff;
    }

    /** Reports one of the retries that an outage causes for many partitions; on the event loop. */
    void noticeRetry(String sentence) {
        if (quietUntil == null || quietUntil.hasPassed()) {
            quietUntil = Deadline.in(RetryingCall.NOTICE_MS, clock);
            notice(sentence);
        }
    }

    /** Passes a notice to the configured listener; an exception of the listener is ignored. */
    void notice(String sentence) {
        notice(config.notices(), sentence);
    }

    static void notice(Consumer<String> listener, String sentence) {
        SafeCallbacks.run(
                () -> listener.accept(sentence),
                failure ->
                        LOG.warn(
                                "the notice listener threw an exception on: {}",
                                sentence,
                                failure));
    }

    /** Owned by the event loop. */
    KnownNodes nodes() {
        assert loop.inEventLoop();
        return nodes;
    }

    /** Owned by the event loop. */
    KeyRouting keyRouting() {
        return keyRouting;
    }

    /**
     * The readers that wait at a broker; on the event loop. A connection has one session, so a
     * client must always pass the same options.
     */
    IdleReaders idleReadersAt(HostPort broker, boolean allowFollower, boolean uncommitted) {
        return idleReaders.computeIfAbsent(
                broker, at -> new IdleReaders(at, allowFollower, uncommitted, this));
    }

    /** The deadline of a request that starts now. */
    public Deadline requestDeadline() {
        return Deadline.in(config.requestTimeout().toMillis(), clock);
    }

    /**
     * How long a node may take, in ms, when other nodes could answer too.
     *
     * @param failures how many attempts have failed in a row
     */
    long patienceMs(int failures) {
        return config.patience().toMillis() << Math.min(failures, 10);
    }

    /** Sends the request to any node. */
    public <R extends RpcResponse> CompletableFuture<R> any(
            RpcRequest<R> request, RetryPolicy retryPolicy, Deadline deadline) {
        return start(new RetryingCall<>(this, request, new Route.Any(), retryPolicy, deadline));
    }

    /** Sends a repeatable request whose response can take long to any node. */
    <R extends RpcResponse> CompletableFuture<R> slow(RpcRequest<R> request) {
        return start(
                new RetryingCall<>(
                        this, request, new Route.Probed(), RetryPolicy.ALWAYS, requestDeadline()));
    }

    /** Sends the request to the leader of a partition. */
    public <R extends RpcResponse> CompletableFuture<R> leader(
            TopicPartition partition, RpcRequest<R> request, Deadline deadline) {
        return leader(partition, request, RetryPolicy.ALWAYS, deadline);
    }

    public <R extends RpcResponse> CompletableFuture<R> leader(
            TopicPartition partition,
            RpcRequest<R> request,
            RetryPolicy retryPolicy,
            Deadline deadline) {
        return start(
                new RetryingCall<>(
                        this, request, new Route.Leader(partition), retryPolicy, deadline));
    }

    /** Sends the request to a node that holds a replica of a partition. */
    <R extends RpcResponse> CompletableFuture<R> replica(
            TopicPartition partition, RpcRequest<R> request, Deadline deadline) {
        return start(
                new RetryingCall<>(
                        this, request, new Route.Replica(partition), RetryPolicy.ALWAYS, deadline));
    }

    /** Sends the request to the destination that it declares, within the request timeout. */
    public <R extends RpcResponse> CompletableFuture<R> call(RpcRequest<R> request) {
        return call(request, requestDeadline());
    }

    /** Sends the request to the destination that it declares, and repeats it only if it allows. */
    public <R extends RpcResponse> CompletableFuture<R> call(
            RpcRequest<R> request, Deadline deadline) {
        RequestType type = request.declaration();
        Route route =
                switch (type.destination()) {
                    case ANY_BROKER, EACH_BROKER -> new Route.Any();
                    case CONTROLLER -> new Route.Probed();
                    case LEADER ->
                            request.routedPartition()
                                    .<Route>map(Route.Leader::new)
                                    .orElseGet(Route.Any::new);
                    case COORDINATOR -> new Route.Coordinator(request.routedGroup().orElseThrow());
                };
        RetryPolicy retries =
                type.impact() == Impact.CHANGE ? RetryPolicy.IF_NOT_SENT : RetryPolicy.ALWAYS;
        return start(new RetryingCall<>(this, request, route, retries, deadline));
    }

    /** Describes a topic, and remembers the leaders of its partitions. */
    public CompletableFuture<DescribeTopic.Response> topic(
            String topic, boolean autoCreate, Deadline deadline) {
        return onLoop(() ->
                any(new DescribeTopic.Request(topic, autoCreate), RetryPolicy.ALWAYS, deadline)
                        .thenApply(this::remembered));
    }

    /** One attempt at one node; on the event loop. */
    public CompletableFuture<RpcResponse> once(
            HostPort address, RpcRequest<?> request, long timeoutMs) {
        return pool.with(routes.apply(address), connection -> connection.call(request, timeoutMs));
    }

    /** Sends a request without a reply to one node; on the event loop. */
    CompletableFuture<Boolean> tell(HostPort address, RpcRequest<?> request) {
        return pool.with(routes.apply(address), connection -> connection.tell(request));
    }

    /**
     * Blocks until the result is available.
     *
     * @throws MlogException with which the request failed
     * @throws IllegalStateException on the event loop's own thread, which would wait for itself
     */
    public <T> T await(CompletableFuture<T> result) {
        if (loop.inEventLoop()) {
            throw new IllegalStateException(
                    "a blocking call on the client's I/O thread would deadlock: do not call blocking methods from a callback");
        }
        try {
            return result.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new MlogException(
                    ErrorCode.REQUEST_TIMED_OUT, "interrupted while waiting for a response");
        } catch (ExecutionException e) {
            Throwable cause = MlogException.causeOf(e.getCause() == null ? e : e.getCause());
            if (cause instanceof Error error) {
                throw error;
            }
            throw cause instanceof MlogException refusal
                    ? refusal
                    : new IllegalStateException(cause);
        }
    }

    /** Closes every connection and ends the thread; waits for that for some seconds at most. */
    @Override
    public void close() {
        if (!group.isShuttingDown()) {
            loop.execute(this::end);
        }
        group.shutdownGracefully(0, 5, TimeUnit.SECONDS);
        if (!loop.inEventLoop()) {
            group.terminationFuture().awaitUninterruptibly(10, TimeUnit.SECONDS);
            threads.forEach(ClusterCaller::join);
        }
    }

    /** Runs a task on the event loop, and returns its result to other threads. */
    public <T> CompletableFuture<T> onLoop(Supplier<CompletableFuture<T>> task) {
        if (loop.inEventLoop()) {
            return task.get();
        }
        CompletableFuture<T> result = new CompletableFuture<>();
        try {
            loop.execute(() ->
                    SafeCallbacks.run(
                            () ->
                                    task.get()
                                            .whenComplete((value, failure) -> {
                                                if (failure == null) {
                                                    result.complete(value);
                                                } else {
                                                    result.completeExceptionally(failure);
                                                }
                                            }),
                            result::completeExceptionally));
        } catch (RejectedExecutionException e) {
            result.completeExceptionally(closed());
        }
        return result;
    }

    private <R extends RpcResponse> CompletableFuture<R> start(RetryingCall<R> call) {
        return onLoop(() -> {
            if (ended) {
                return CompletableFuture.failedFuture(closed());
            }
            calls.add(call);
            call.result().whenComplete((reply, failure) -> calls.remove(call));
            call.attempt();
            return call.result();
        });
    }

    private void end() {
        ended = true;
        for (RetryingCall<?> call : List.copyOf(calls)) {
            call.result().completeExceptionally(closed());
        }
        idleReaders.values().forEach(IdleReaders::close);
        pool.close();
    }

    private Thread thread(String name, Runnable task) {
        Thread thread = new FastThreadLocalThread(task, name);
        thread.setDaemon(true);
        threads.add(thread);
        return thread;
    }

    private static void join(Thread thread) {
        try {
            thread.join(1000);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static MlogException closed() {
        return new MlogException(ErrorCode.NOT_READY, "this client was closed");
    }

    private DescribeTopic.Response remembered(DescribeTopic.Response description) {
        for (DescribeTopic.Partition partition : description.partitions()) {
            partition
                    .leaderAddr()
                    .ifPresent(leader ->
                            nodes.leads(
                                    new TopicPartition(description.topic(), partition.partition()),
                                    leader));
        }
        return description;
    }
}
