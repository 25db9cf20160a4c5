package io.mlog.systemtests.harness;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.scale.cost.Cost;
import io.mlog.systemtests.disk.DiskServer;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A broker as a user has it: {@code bin/server} in a process of its own. Closing kills it. {@link
 * #kill9()} may be called from any thread.
 *
 * <p>Only an incarnation that is killed or paused needs a process. Start the others {@link #inJvm}.
 */
public final class BrokerProcess extends TestBroker {
    private static final long SMALL_CONTAINER_BYTES = 512 << 20;
    private static final String JVM_OPTIONS =
            Launch.JVM_OPTIONS + " -Dmlog.roundSpeedup=" + ROUND_SPEEDUP;

    private Optional<Path> program = Optional.empty();
    private volatile @Nullable Child child;
    private volatile boolean paused;
    private boolean inJvm;

    private BrokerProcess(Path dataDir) throws IOException {
        super(dataDir);
    }

    /** A broker that will keep its data in this folder; not started. */
    public static BrokerProcess in(Path dataDir) throws IOException {
        return new BrokerProcess(dataDir);
    }

    @Override
    public BrokerProcess flag(String... flagAndValue) {
        super.flag(flagAndValue);
        return this;
    }

    /** Lets every later start run in the test's JVM, unless all brokers must be processes. */
    public BrokerProcess inJvm() {
        inJvm = !ONLY_PROCESSES;
        return this;
    }

    /** Lets every later start run as a process. Restarts a broker that runs in the JVM. */
    public BrokerProcess asProcess() throws IOException, InterruptedException {
        inJvm = false;
        if (super.isRunning()) {
            super.stop();
            start();
        }
        return this;
    }

    /** Adds options of the Java virtual machine to every later start. */
    public BrokerProcess jvmOptions(String options) {
        environment.put(
                "MLOG_JVM_OPTS",
                environment.getOrDefault("MLOG_JVM_OPTS", JVM_OPTIONS) + " " + options);
        return this;
    }

    /** Makes every later start see a machine with 512 MiB, which gives a heap of 256 MiB. */
    public BrokerProcess inSmallContainer() {
        return jvmOptions("-XX:MaxRAM=" + SMALL_CONTAINER_BYTES);
    }

    /**
     * Asserts that the broker runs, and that its resident memory has always fitted that machine.
     */
    public void assertFitsSmallContainer() throws IOException {
        assertThat(process().isAlive())
                .as(() -> "running; its output:\n" + process().output())
                .isTrue();
        long peakBytes = ProcStat.peakRssBytes(process().pid());
        System.out.printf("peak resident memory: %d MiB%n", peakBytes >> 20);
        assertThat(peakBytes).as("peak resident memory").isLessThan(SMALL_CONTAINER_BYTES);
    }

    @Override
    public BrokerProcess disk(String kind) {
        super.disk(kind);
        return this;
    }

    /** Lets every later start run the server of another build. */
    public BrokerProcess program(Path server) {
        program = Optional.of(server);
        return this;
    }

    /** Lets every later start run the server of the checkout. */
    public void ownProgram() {
        program = Optional.empty();
    }

    @Override
    public BrokerProcess environment(String name, String value) {
        super.environment(name, value);
        return this;
    }

    @Override
    public Duration start(String... furtherFlags) throws IOException, InterruptedException {
        if (!inJvm) {
            return start(launch().with(furtherFlags));
        }
        if (disk.isPresent() || program.isPresent()) {
            throw new IllegalStateException("a faulty disk or another build needs a process");
        }
        close();
        child = null;
        return super.start(furtherFlags);
    }

    /** Starts it this way, which must lead to the same port, and waits until it is ready. */
    public Duration start(Launch launch) throws IOException, InterruptedException {
        return start(launch, START_LIMIT);
    }

    /** The same; an {@link AssertionError} says that it ended, or was not ready in this time. */
    public Duration start(Launch launch, Duration limit) throws IOException, InterruptedException {
        long began = System.nanoTime();
        Cost.current().ifPresent(Cost::countProcessBroker);
        Child started = Child.start(launch, this::keep);
        child = started;
        paused = false;
        started.stdin().close();
        awaitReady(
                limit,
                () -> {
                    if (!started.isAlive()) {
                        throw new AssertionError(
                                "the broker ended with "
                                        + started.awaitExit(STOP_LIMIT)
                                        + ":\n"
                                        + started.output());
                    }
                    return true;
                });
        return Duration.ofNanos(System.nanoTime() - began);
    }

    /** How it would be started, for tests of a start that fails. */
    public Launch launch() {
        return launchOn(dataDir());
    }

    /** The same on the data of another. */
    public Launch launchOn(Path data) {
        Launch launch =
                disk.map(kind -> Launch.withProduct(DiskServer.class, kind))
                        .or(() -> program.map(server -> Launch.of(server.toString())))
                        .orElseGet(() -> Launch.bin("server"));
        launch = launch.with(flagsOn(data).toArray(String[]::new));
        // Huge pages add resident memory. A test that measures it replaces this value with
        // jvmOptions.
        launch =
                launch.env(
                        "MLOG_JVM_OPTS", JVM_OPTIONS + " " + String.join(" ", Launch.HUGE_PAGES));
        for (var variable : environment.entrySet()) {
            launch = launch.env(variable.getKey(), variable.getValue());
        }
        return launch;
    }

    /** Kills it as {@code kill -9} does and waits until it is gone. */
    public void kill9() {
        process().close();
    }

    /** Stops its threads with SIGSTOP. Its connections stay open, and get no responses. */
    public void pause() throws IOException, InterruptedException {
        process().signal("STOP");
        paused = true;
    }

    /** Lets it continue after {@link #pause}. */
    public void resume() throws IOException, InterruptedException {
        process().signal("CONT");
        paused = false;
    }

    @Override
    public boolean isRunning() {
        return child == null ? super.isRunning() : process().isAlive() && !paused;
    }

    @Override
    public String output() {
        return child == null ? super.output() : process().output();
    }

    @Override
    public int stop() throws IOException, InterruptedException {
        if (child == null) {
            return super.stop();
        }
        process().signal("TERM");
        return process().awaitExit(STOP_LIMIT);
    }

    /** The newest process of this broker. */
    public Child process() {
        Child now = child;
        if (now == null) {
            throw new IllegalStateException("the broker was not started as a process");
        }
        return now;
    }

    /** The number of the newest process; empty when there was none yet. */
    public OptionalLong pid() {
        Child now = child;
        return now == null ? OptionalLong.empty() : OptionalLong.of(now.pid());
    }

    /** What its threads are called, cut to 15 characters as the kernel does. */
    public List<String> threadNames() throws IOException {
        List<String> names = new ArrayList<>();
        Path threads = Path.of("/proc", Long.toString(process().pid()), "task");
        try (DirectoryStream<Path> each = Files.newDirectoryStream(threads)) {
            for (Path thread : each) {
                try {
                    names.add(Files.readString(thread.resolve("comm")).strip());
                } catch (IOException e) {
                    // A thread can end after it was listed.
                    if (Files.exists(thread)) {
                        throw e;
                    }
                }
            }
        }
        return names;
    }

    public ProcStat stat() throws IOException {
        return ProcStat.of(process().pid());
    }

    @Override
    public void close() {
        Child now = child;
        if (now != null) {
            now.close();
        }
        super.close();
    }
}
