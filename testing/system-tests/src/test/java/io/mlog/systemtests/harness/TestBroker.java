package io.mlog.systemtests.harness;

import io.mlog.config.BrokerConfig;
import io.mlog.fixtures.Await;
import io.mlog.scale.cost.Cost;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.RealFileStore;
import io.mlog.systemtests.disk.DiskServer;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One broker with real Raft, sockets and files, on free ports, with its data in a directory of the
 * test. It can be stopped and started again with the same ports and data. One thread at a time.
 *
 * <p>It runs in the test's JVM, which saves the start and the warm-up of a process. Stopping or
 * closing it fails the test if it had a fatal error or leaves a thread behind. A test that kills or
 * pauses the broker, limits its memory, or runs a launcher or another release uses a {@link
 * BrokerProcess} instead.
 */
public sealed class TestBroker implements AutoCloseable permits BrokerProcess {
    static final Duration START_LIMIT = Duration.ofMinutes(2);
    static final Duration STOP_LIMIT = Duration.ofMinutes(1);

    /** Tests at full size wait for the real periods of background rounds. */
    static final int ROUND_SPEEDUP = Launch.CI_SCALE ? 4 : 1;

    static final boolean ONLY_PROCESSES = !Launch.CI_SCALE || Boolean.getBoolean("mlog.processes");

    private static final Set<String> LAUNCHER_VARIABLES =
            Set.of("MLOG_HEAP", "MLOG_JVM_OPTS", "MLOG_JAVA_HOME", "MLOG_AOT");

    /** A client for each broker would cost a thread and a TLS context. */
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    final Map<String, String> environment = new HashMap<>();
    Optional<String> disk = Optional.empty();
    private final List<String> flags = new ArrayList<>();
    private final Path dataDir;
    private final int gossipPort;
    private final int raftPort;
    private final int rpcPort;
    private volatile @Nullable Path logFile;
    private volatile Optional<JvmIncarnation> latest = Optional.empty();

    TestBroker(Path dataDir) throws IOException {
        List<Integer> ports = Ports.free(3);
        this.dataDir = dataDir;
        this.gossipPort = ports.get(0);
        this.raftPort = ports.get(1);
        this.rpcPort = ports.get(2);
    }

    /**
     * A broker that is not started yet. It is a process at full size, and with the system property
     * {@code mlog.processes}.
     */
    public static TestBroker in(Path dataDir) throws IOException {
        return ONLY_PROCESSES ? BrokerProcess.in(dataDir) : new TestBroker(dataDir);
    }

    /** Adds flags and their values to every later start. They replace the harness's own. */
    public TestBroker flag(String... flagAndValue) {
        flags.addAll(List.of(flagAndValue));
        return this;
    }

    /** Lets every later start run on one of the disks of {@link DiskServer}. */
    public TestBroker disk(String kind) {
        disk = Optional.of(kind);
        return this;
    }

    /** Adds a variable to the environment of every later start. */
    public TestBroker environment(String name, String value) {
        environment.put(name, value);
        return this;
    }

    /**
     * Starts it, with further flags for this start only, and waits until it is ready.
     *
     * @return the time that the start took
     */
    public Duration start(String... furtherFlags) throws IOException, InterruptedException {
        environment.forEach(TestBroker::requireSetting);
        long began = System.nanoTime();
        List<String> all = new ArrayList<>(flagsOn(dataDir));
        all.addAll(List.of(furtherFlags));
        Cost.current().ifPresent(Cost::countJvmBroker);
        close();
        for (int port : List.of(gossipPort, raftPort, rpcPort)) {
            Ports.awaitFree(new InetSocketAddress("127.0.0.1", port));
        }
        FileStore files =
                disk.isPresent() ? DiskServer.disk(disk.get(), dataDir) : new RealFileStore();
        JvmIncarnation started =
                JvmIncarnation.start(BrokerConfig.read(all, environment), files, this::keep);
        latest = Optional.of(started);
        awaitReady(START_LIMIT, started::hasStarted);
        return Duration.ofNanos(System.nanoTime() - began);
    }

    private static void requireSetting(String name, String value) {
        boolean setting = name.startsWith("MLOG_") && !LAUNCHER_VARIABLES.contains(name);
        if (!setting && !value.equals(System.getenv(name))) {
            throw new IllegalArgumentException(
                    name + " is not a setting, and affects only a process: use BrokerProcess");
        }
    }

    /**
     * Stops it as SIGTERM does, and waits for that.
     *
     * @return its exit code
     */
    public int stop() throws IOException, InterruptedException {
        latest.orElseThrow().stop(STOP_LIMIT);
        return 0;
    }

    /** Whether it was started, and is neither stopped nor paused. */
    public boolean isRunning() {
        return latest.map(JvmIncarnation::isRunning).orElse(false);
    }

    /** What it has logged since its latest start. */
    public String output() {
        return latest.map(JvmIncarnation::output).orElse("");
    }

    /** Ends it, if it runs. */
    @Override
    public void close() {
        latest.ifPresent(incarnation -> incarnation.stop(STOP_LIMIT));
    }

    /** Waits for {@code /ready}. The check throws an {@link AssertionError} if the start failed. */
    final void awaitReady(Duration limit, Await.Look hasStarted) {
        Await.until(
                limit,
                "/ready of the broker",
                () -> {
                    // Frequent requests would take the CPU from the starting broker.
                    TimeUnit.MILLISECONDS.sleep(30);
                    return hasStarted.isThere() && http("/ready").statusCode() == 200;
                });
    }

    final void keep(String line) {
        Path file = logFile;
        if (file != null) {
            try {
                Files.writeString(
                        file, line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** Keeps what it logs from now on in this file. */
    public void logTo(Path file) {
        logFile = file;
    }

    /** All flags of a start on this data directory. */
    final List<String> flagsOn(Path data) {
        List<String> all = new ArrayList<>();
        ownFlags(data)
                .forEach((flag, value) ->
                        all.addAll(flags.contains(flag) ? List.of() : List.of(flag, value)));
        all.addAll(flags);
        return all;
    }

    /** The flags by which the harness gives it ports and a directory of its own. */
    public Map<String, String> ownFlags() {
        return ownFlags(dataDir);
    }

    private Map<String, String> ownFlags(Path data) {
        return Map.of(
                "--bind-addr",
                "127.0.0.1:" + gossipPort,
                "--raft-addr",
                "127.0.0.1:" + raftPort,
                "--rpc-port",
                Integer.toString(rpcPort),
                "--data-dir",
                data.toString());
    }

    /** A GET on the one port. */
    public HttpResponse<String> http(String path) throws IOException, InterruptedException {
        return HTTP.send(
                HttpRequest.newBuilder(URI.create("http://" + address() + path))
                        .timeout(Duration.ofSeconds(10))
                        .build(),
                BodyHandlers.ofString());
    }

    /** Waits until the segment files have all records, for a test that reads or changes them. */
    public void awaitSegmentsWritten() {
        Await.until(
                Duration.ofSeconds(60),
                "the buffered appends of " + address(),
                () ->
                        http("/metrics")
                                .body()
                                .lines()
                                .filter(line -> line.startsWith("mlog_journal_buffered_partitions"))
                                .allMatch(line -> line.endsWith(" 0.0")));
    }

    /** Whether its Raft port responds to a plaintext call, if only with an error. */
    public boolean respondsToPlaintextRaft() throws IOException {
        try (RawConnection raft = RawConnection.to(raftPort, STOP_LIMIT)) {
            try {
                raft.send("mlograf1".getBytes(StandardCharsets.US_ASCII));
                raft.sendFrame(new byte[] {Byte.MAX_VALUE});
                return raft.readFrame().length > 0;
            } catch (EOFException | SocketException hungUp) {
                return false;
            }
        }
    }

    /** Where clients connect, {@code 127.0.0.1:PORT}. */
    public String address() {
        return "127.0.0.1:" + rpcPort;
    }

    /** The address through which other brokers join, {@code 127.0.0.1:PORT}. */
    public String gossipAddress() {
        return "127.0.0.1:" + gossipPort;
    }

    public int gossipPort() {
        return gossipPort;
    }

    public int raftPort() {
        return raftPort;
    }

    public int rpcPort() {
        return rpcPort;
    }

    public Path dataDir() {
        return dataDir;
    }
}
