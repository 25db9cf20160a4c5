package io.mlog.broker;

import io.mlog.broker.diagnostics.Diagnostics;
import io.mlog.broker.disk.StorageLostException;
import io.mlog.broker.findings.GroupFindingMetrics;
import io.mlog.broker.http.HttpHandler;
import io.mlog.broker.http.HttpSite;
import io.mlog.broker.http.Readiness;
import io.mlog.broker.life.ClusterServices;
import io.mlog.broker.life.NetworkClusterServices;
import io.mlog.broker.net.GossipPort;
import io.mlog.broker.net.Listener;
import io.mlog.broker.net.ListenerServices;
import io.mlog.broker.net.RequestServices;
import io.mlog.broker.net.peer.PeerSecurity;
import io.mlog.broker.net.sockets.Sockets;
import io.mlog.broker.net.tls.Certificates;
import io.mlog.broker.security.Security;
import io.mlog.config.BoundListener;
import io.mlog.config.BrokerConfig;
import io.mlog.config.LiveConfig;
import io.mlog.config.SchemaSettings;
import io.mlog.model.HostPort;
import io.mlog.rpc.DiagnosticsService;
import io.mlog.rpc.JsonRpc;
import io.mlog.rpc.NotReadyRpc;
import io.mlog.schemas.feature.RegistryRoutes;
import io.mlog.services.http.Frontends;
import io.mlog.services.memory.BufferMemory;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.metrics.Metrics;
import io.mlog.services.metrics.RequestMetrics;
import io.mlog.services.runtime.Workers;
import io.mlog.services.security.SecurityService;
import io.mlog.services.topics.ConfigService;
import io.mlog.services.topics.TopicService;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.RealFileStore;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A broker in this process: its port, and the {@link RunningBroker} that answers there. {@link
 * #start} returns once the broker serves; {@link #close} frees ports, directory and threads.
 */
public final class BrokerServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerServer.class);

    /** Exit codes of BSD's sysexits.h: an internal software error, an I/O error. */
    private static final int EX_SOFTWARE = 70;

    private static final int EX_IOERR = 74;

    private final Readiness readiness = new Readiness();
    private final Metrics metrics = new Metrics();
    private final RequestMetrics requests = new RequestMetrics();
    private final AtomicReference<@Nullable RunningBroker> running = new AtomicReference<>();
    private final CloseStack undo = new CloseStack();
    private final AtomicBoolean closing = new AtomicBoolean();
    private final CountDownLatch closed = new CountDownLatch(1);
    private final String bindHost;
    private final LiveConfig live;
    private final MemoryBudget memory;
    private final Workers workers;
    private final Security security;
    private final Optional<Certificates> certificates;
    private final PeerSecurity peers;
    private final DiagnosticsService diagnostics;
    private final Listener listener;
    private final BrokerPorts ports;
    private final HttpSite site;
    private final Optional<OnFirstUse<Frontends>> frontends;
    private volatile boolean rejoining;

    /**
     * What the program around a broker gives it.
     *
     * @param files the real file system, or a substitute
     * @param fatal called with a broken invariant, after which the broker can guarantee nothing, or
     *     with a {@link StorageLostException} when nothing can be written any more: the broker, and
     *     a process that is only its own, should end at once
     * @param heapBytes how much of the heap is this broker's; its memory budget is derived from it
     * @param offHeapBytes the memory that is left for network buffers
     * @param roundSpeedup 1, except in tests: see {@link Workers#roundMs}
     */
    public record Host(
            FileStore files,
            ClusterServices cluster,
            Sockets sockets,
            Consumer<Throwable> fatal,
            long heapBytes,
            long offHeapBytes,
            int roundSpeedup) {
        /** For a broker in a process whose memory outside the heap is not limited. */
        public Host(
                FileStore files,
                ClusterServices cluster,
                Sockets sockets,
                Consumer<Throwable> fatal,
                long heapBytes) {
            this(files, cluster, sockets, fatal, heapBytes, BufferMemory.MAX_BYTES, 1);
        }

        /** For a broker that has the whole heap. */
        public Host(
                FileStore files,
                ClusterServices cluster,
                Sockets sockets,
                Consumer<Throwable> fatal) {
            this(files, cluster, sockets, fatal, Runtime.getRuntime().maxMemory());
        }
    }

    private BrokerServer(
            BrokerConfig config,
            Host host,
            Optional<Frontends.Factory> frontends,
            Optional<Supplier<List<String>>> log)
            throws IOException {
        live = new LiveConfig(config);
        bindHost = config.network().clientAddress().host();
        Optional<GossipPort> gossip = host.cluster().gossipPort();
        BrokerPorts.prepare(config, gossip);
        workers = undo.begun(new Workers(host.fatal(), host.roundSpeedup()));
        memory =
                new MemoryBudget(
                        MemoryBudget.forHeap(host.heapBytes()),
                        host.offHeapBytes(),
                        workers.coalescing("mlog-memory", Workers.OnFailure.STOP_BROKER));
        security = undo.begun(new Security(config, workers, memory));
        certificates =
                config.security()
                        .tls()
                        .map(tls ->
                                new Certificates(
                                        tls,
                                        !config.node().clusterKeys().isEmpty(),
                                        InstantSource.system()));
        peers = new PeerSecurity(config, certificates);

        this.frontends =
                frontends.map(factory ->
                        new OnFirstUse<>(
                                () -> factory.create(frontendContext()), Frontends::close));
        site =
                new HttpSite(
                        config,
                        security,
                        readiness,
                        metrics,
                        memory,
                        this::siteServices,
                        this.frontends.map(it -> it));
        site.announce(new RegistryRoutes());
        Supplier<DiagnosticsService> onDemand =
                new OnFirstUse<>(() -> new Diagnostics(config, log, metrics, workers), _ -> {});
        diagnostics = request -> onDemand.get().describe(request);
        listener =
                undo.begun(
                        Listener.bind(
                                BrokerPorts.toBind(config, gossip),
                                host.sockets(),
                                NetworkLimits.eventLoops(config.network()),
                                NetworkLimits.of(config.network(), memory),
                                new ListenerServices(
                                        new NotReadyRpc(
                                                () -> readiness.state().detail(),
                                                config.security().isOff()
                                                        ? Optional.of(diagnostics)
                                                        : Optional.empty(),
                                                requests),
                                        pipeline -> HttpHandler.install(pipeline, site, requests),
                                        metrics,
                                        requests,
                                        security,
                                        certificates,
                                        memory)));
        ports = new BrokerPorts(config, gossip, listener::port);
        metrics.add(workers);
        metrics.add(requests);
        metrics.add(security);
    }

    /**
     * Starts a broker with Raft, gossip and real files; ends the process when an invariant breaks
     * or the disk is lost.
     *
     * @throws IOException as the other {@code start}
     */
    public static BrokerServer start(BrokerConfig config) throws IOException {
        return start(config, new RealFileStore());
    }

    /**
     * Starts the same broker on another file store. The metadata log does not use that store: the
     * Raft library opens its own files, below {@code raft} in the data directory.
     *
     * @throws IOException as the other {@code start}
     */
    public static BrokerServer start(BrokerConfig config, FileStore files) throws IOException {
        return start(config, files, Optional.empty(), Optional.empty(), BufferMemory.MAX_BYTES);
    }

    /**
     * Starts a broker with real files, the console and the record routes.
     *
     * @param log the recent log events of this process, for support bundles
     * @throws IOException as {@code start}
     */
    public static BrokerServer startWithFrontends(
            BrokerConfig config,
            Frontends.Factory frontends,
            Supplier<List<String>> log,
            long offHeapBytes)
            throws IOException {
        return start(
                config,
                new RealFileStore(),
                Optional.of(frontends),
                Optional.of(log),
                offHeapBytes);
    }

    private static BrokerServer start(
            BrokerConfig config,
            FileStore files,
            Optional<Frontends.Factory> frontends,
            Optional<Supplier<List<String>>> log,
            long offHeapBytes)
            throws IOException {
        NetworkClusterServices services = NetworkClusterServices.bind(config.node());
        try {
            return start(
                    config,
                    new Host(
                            files,
                            services,
                            Sockets.FASTEST,
                            BrokerServer::halt,
                            Runtime.getRuntime().maxMemory(),
                            offHeapBytes,
                            Integer.getInteger("mlog.roundSpeedup", 1)),
                    frontends,
                    log);
        } catch (IOException | RuntimeException e) {
            services.close();
            throw e;
        }
    }

    /** One call at a time, so that only the first reason is reported. */
    private static synchronized void halt(Throwable why) {
        if (why instanceof StorageLostException lost) {
            LOG.error("{}", lost.getMessage());
            Runtime.getRuntime().halt(EX_IOERR);
        }
        LOG.error(
                "this broker is exiting because of a fatal error; no acknowledged records are lost",
                why);
        Runtime.getRuntime().halt(EX_SOFTWARE);
    }

    /**
     * Starts a broker and waits until it serves. While it recovers, its port answers HTTP with its
     * progress and JSON with NOT_READY.
     *
     * @throws IOException when a port, the data directory or the metadata log is not available; the
     *     message says which one and what to do
     */
    public static BrokerServer start(BrokerConfig config, Host host) throws IOException {
        return start(config, host, Optional.empty(), Optional.empty());
    }

    /**
     * The same, with the console and the record routes, and with log events for support bundles.
     *
     * @throws IOException as the other {@code start}
     */
    public static BrokerServer start(
            BrokerConfig config,
            Host host,
            Optional<Frontends.Factory> frontends,
            Optional<Supplier<List<String>>> log)
            throws IOException {
        BrokerServer server = new BrokerServer(config, host, frontends, log);
        try {
            server.serve(host);
            return server;
        } catch (IOException | RuntimeException e) {
            server.close();
            throw e;
        }
    }

    private void serve(Host host) throws IOException {
        certificates.ifPresent(tls -> {
            metrics.add(tls);
            undo.begun(workers.timer("mlog-certificates"))
                    .every(workers.roundMs(Certificates.REFRESH_MS), tls::refresh);
        });
        RunningBroker broker =
                undo.begun(
                        BrokerStart.of(
                                new BrokerStart.Surroundings(
                                        live,
                                        host.files(),
                                        host.cluster(),
                                        host.sockets(),
                                        security,
                                        peers,
                                        ports,
                                        listener::retire,
                                        readiness,
                                        metrics,
                                        requests,
                                        () ->
                                                certificates
                                                        .map(Certificates::describe)
                                                        .orElse(List.of()),
                                        memory,
                                        workers,
                                        host.fatal(),
                                        this::leave,
                                        this::rejoin)));
        running.set(broker);
        JsonRpc json = broker.json(requests, diagnostics);
        metrics.add(json);
        listener.serve(new RequestServices(json, broker.kafka(metrics)));
        broker.routes().forEach(site::add);
        frontends.ifPresent(undo::onEnd);
        frontends.ifPresent(lazy ->
                metrics.add(
                        new GroupFindingMetrics(
                                () -> GroupFindingMetrics.isResponsible(broker.services()),
                                () -> lazy.get().console().countGroupFindings(),
                                broker.timer())));
        readiness.become(Readiness.Phase.READY, "");
        undo.onEnd(() -> readiness.become(Readiness.Phase.STOPPING, "stopping"));
    }

    /** Stops this broker cleanly, on its own thread; {@link #awaitTermination} then returns. */
    private void leave() {
        Thread.ofPlatform().name("mlog-leave").start(this::close);
    }

    private void rejoin() {
        rejoining = true;
        leave();
    }

    private Frontends.Context frontendContext() {
        return new Frontends.Context(
                ClusterRoutes.network(clientAddress(), listener.inProcess(), siteServices(), peers),
                memory,
                workers,
                Objects.requireNonNull(running.get()).timer(),
                () ->
                        SchemaSettings.topicInUse(live.now().settings())
                                .flatMap(siteServices().topics().metadata()::topic)
                                .isPresent());
    }

    private HttpSite.Services siteServices() {
        RunningBroker broker = running.get();
        if (broker == null) {
            throw new IllegalStateException(
                    "an HTTP page was requested before the broker was ready");
        }
        return broker.siteServices();
    }

    /**
     * Calls {@code listener} with the configuration at once, and whenever a setting was changed
     * while this broker runs. It must not block.
     */
    public void onConfig(Consumer<BrokerConfig> listener) {
        live.listen(listener);
    }

    /** The address for clients, with the port that was bound. */
    public HostPort clientAddress() {
        return new HostPort(bindHost, ports.clientPort());
    }

    /** The memory outside the heap, for a program around this broker. */
    public BufferMemory buffers() {
        return memory.buffers();
    }

    /** Every port that serves clients. */
    public List<BoundListener> listeners() {
        return ports.bound();
    }

    /** The kind of sockets in use, {@code epoll} or {@code nio}. */
    public String transport() {
        return listener.transport();
    }

    /** The topics, for a program around this broker. */
    public TopicService topics() {
        return siteServices().topics();
    }

    /** The configs of groups and brokers, for a program around this broker. */
    public ConfigService configs() {
        return Objects.requireNonNull(running.get()).services().configs();
    }

    /** The users, ACLs and quotas, for a program around this broker. */
    public SecurityService access() {
        return Objects.requireNonNull(running.get()).services().security();
    }

    /** The cluster's permanent name. */
    public String clusterId() {
        return siteServices().broker().clusterId();
    }

    /** This broker's number, as Kafka clients see it. */
    public int brokerId() {
        return siteServices().broker().brokerId();
    }

    /** Whether the directory was empty, so that this start has founded the cluster. */
    public boolean founded() {
        RunningBroker broker = running.get();
        return broker != null && broker.founded();
    }

    /**
     * Frees the port and breaks every connection without an answer, as the end of a process does:
     * for a program around this broker that plays its death. {@link #close} frees the rest.
     */
    public void dropConnections() {
        listener.drop();
    }

    /**
     * Waits until {@link #close} is done.
     *
     * @throws RejoinException if the broker must be started again
     */
    public void awaitTermination() throws InterruptedException, RejoinException {
        closed.await();
        if (rejoining) {
            throw new RejoinException();
        }
    }

    /**
     * Answers the accepted requests, flushes, and frees all resources; blocks for a few seconds at
     * most.
     */
    @Override
    public void close() {
        if (closing.compareAndSet(false, true)) {
            undo.all();
            closed.countDown();
        }
    }
}
