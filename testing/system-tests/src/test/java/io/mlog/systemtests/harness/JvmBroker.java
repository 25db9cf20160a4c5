package io.mlog.systemtests.harness;

import io.mlog.config.BrokerConfig;
import io.mlog.scale.cost.Cost;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A broker in the test's JVM, which saves the start and the warm-up of a process. Stopping or
 * closing it fails the test if the broker had a fatal error or leaves a thread behind.
 */
final class JvmBroker extends TestBroker {
    private static final Set<String> LAUNCHER_VARIABLES =
            Set.of("MLOG_HEAP", "MLOG_JVM_OPTS", "MLOG_JAVA_HOME", "MLOG_AOT");

    private volatile Optional<JvmIncarnation> latest = Optional.empty();

    JvmBroker(Path dataDir) throws IOException {
        super(dataDir);
    }

    @Override
    public JvmBroker environment(String name, String value) {
        boolean setting = name.startsWith("MLOG_") && !LAUNCHER_VARIABLES.contains(name);
        if (!setting && !value.equals(System.getenv(name))) {
            throw new IllegalArgumentException(
                    name + " is not a setting, and affects only a process: use BrokerProcess");
        }
        super.environment(name, value);
        return this;
    }

    @Override
    public Duration start(String... furtherFlags) {
        long began = System.nanoTime();
        List<String> flags = new ArrayList<>(flagsOn(dataDir()));
        flags.addAll(List.of(furtherFlags));
        Cost.current().ifPresent(Cost::countJvmBroker);
        close();
        for (int port : List.of(gossipPort(), raftPort(), rpcPort())) {
            Ports.awaitFree(new InetSocketAddress("127.0.0.1", port));
        }
        JvmIncarnation started =
                JvmIncarnation.start(BrokerConfig.read(flags, environment), this::keep);
        latest = Optional.of(started);
        awaitReady(START_LIMIT, started::hasStarted);
        return Duration.ofNanos(System.nanoTime() - began);
    }

    @Override
    public int stop() {
        latest.orElseThrow().stop(STOP_LIMIT);
        return 0;
    }

    @Override
    public boolean isRunning() {
        return latest.map(JvmIncarnation::isRunning).orElse(false);
    }

    @Override
    public String output() {
        return latest.map(JvmIncarnation::output).orElse("");
    }

    @Override
    public void close() {
        latest.ifPresent(incarnation -> incarnation.stop(STOP_LIMIT));
    }
}
