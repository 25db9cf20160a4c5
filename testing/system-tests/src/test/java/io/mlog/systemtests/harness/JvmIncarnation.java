package io.mlog.systemtests.harness;

import io.mlog.broker.BrokerServer;
import io.mlog.broker.life.NetworkClusterServices;
import io.mlog.broker.net.sockets.Sockets;
import io.mlog.cli.server.ServerCommand;
import io.mlog.config.BrokerConfig;
import io.mlog.fixtures.Await;
import io.mlog.scale.cost.Cost;
import io.mlog.scale.cost.ThreadOwner;
import io.mlog.storage.file.FileStore;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.apache.ratis.util.TimeDuration;
import org.apache.ratis.util.TimeoutExecutor;
import reactor.core.scheduler.Schedulers;

/**
 * One run of a {@link TestBroker} in the test's JVM, which owns the threads that the broker starts.
 * Thread-safe.
 */
final class JvmIncarnation extends ThreadOwner {
    /** The broker derives its own memory budget from these. */
    private static final long HEAP_BYTES = 1L << 30;

    private static final long OFF_HEAP_BYTES = 1L << 30;

    /** Pools that serve the whole JVM, and that grow with their use. */
    private static final Pattern SHARED_THREADS =
            Pattern.compile("boundedElastic-.*|metrics-meter-tick-thread-.*");

    static {
        JvmBrokerLogs.install();
        startSharedThreads();
    }

    private final BoundedLog log = new BoundedLog();
    private final CompletableFuture<BrokerServer> server = new CompletableFuture<>();
    private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
    private final AtomicBoolean stopped = new AtomicBoolean();
    private final Consumer<String> logLines;
    private final FileStore files;
    private final Thread main;

    private JvmIncarnation(BrokerConfig config, FileStore files, Consumer<String> logLines) {
        this.files = files;
        this.logLines = logLines;
        main = Thread.ofPlatform().daemon().name("broker-main").unstarted(() -> run(config));
        main.setContextClassLoader(this);
    }

    /** Otherwise the first broker would own these threads, and all threads that they start. */
    private static void startSharedThreads() {
        try (Scope _ = new Cost("(threads that all brokers share)").enter()) {
            var _ = new CompletableFuture<>().orTimeout(1, TimeUnit.MILLISECONDS);
            for (int i = 0; i < TimeoutExecutor.MAXIMUM_POOL_SIZE; i++) {
                TimeoutExecutor.getInstance()
                        .onTimeout(TimeDuration.ONE_MILLISECOND, () -> {}, _ -> {});
            }
            for (int i = 0; i < Schedulers.DEFAULT_POOL_SIZE; i++) {
                var _ = Schedulers.parallel().schedule(() -> {});
            }
        }
    }

    /** Begins the start, and returns at once. */
    static JvmIncarnation start(BrokerConfig config, FileStore files, Consumer<String> logLines) {
        JvmIncarnation incarnation = new JvmIncarnation(config, files, logLines);
        incarnation.main.start();
        return incarnation;
    }

    /** An interrupt ends both the start and the service. */
    private void run(BrokerConfig config) {
        try (BrokerServer broker = open(config)) {
            server.complete(broker);
            broker.awaitTermination();
        } catch (InterruptedException _) {
            // The broker has stopped as requested.
        } catch (IOException | RuntimeException | Error e) {
            server.completeExceptionally(e);
        }
    }

    private BrokerServer open(BrokerConfig config) throws IOException {
        NetworkClusterServices cluster = NetworkClusterServices.bind(config.node());
        try {
            return BrokerServer.start(
                    config,
                    new BrokerServer.Host(
                            files,
                            cluster,
                            Sockets.FASTEST,
                            this::fail,
                            HEAP_BYTES,
                            OFF_HEAP_BYTES,
                            TestBroker.ROUND_SPEEDUP),
                    Optional.of(ServerCommand.frontends()),
                    Optional.of(() -> log.text().lines().map(line -> line + "\n").toList()));
        } catch (IOException | RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    /** A process would exit here. */
    void fail(Throwable cause) {
        if (failure.complete(cause)) {
            log("ERROR fatal: " + cause);
            main.interrupt();
        }
    }

    /** Whether the start is complete. Throws an {@link AssertionError} if it has failed. */
    boolean hasStarted() {
        if (server.isCompletedExceptionally()) {
            throw new AssertionError(
                    "the broker did not start:\n" + log.text(), server.exceptionNow());
        }
        return server.isDone();
    }

    boolean isRunning() {
        return main.isAlive();
    }

    void log(String line) {
        log.add(line);
        logLines.accept(line);
    }

    String output() {
        return log.text();
    }

    /** Stops the broker, and waits for its threads. Only the first call does anything. */
    void stop(Duration limit) {
        if (stopped.getAndSet(true)) {
            return;
        }
        main.interrupt();
        try {
            Await.until(limit, "the broker's threads to end", () -> threads().isEmpty());
        } catch (AssertionError e) {
            throw new AssertionError(
                    "the broker leaves the threads " + threads() + " behind:\n" + log.text(), e);
        }
        if (failure.isDone()) {
            throw new AssertionError("the broker failed:\n" + log.text(), failure.join());
        }
    }

    private List<String> threads() {
        return liveThreads().stream()
                .filter(thread -> of(thread, JvmIncarnation.class).equals(Optional.of(this)))
                .map(Thread::getName)
                .filter(SHARED_THREADS.asMatchPredicate().negate())
                .toList();
    }
}
