package io.mlog.benchmarks.features;

import io.mlog.benchmarks.brokers.Candidate;
import io.mlog.benchmarks.brokers.Cluster;
import io.mlog.benchmarks.brokers.Commands;
import io.mlog.benchmarks.brokers.Http;
import io.mlog.benchmarks.brokers.WorkFolder;
import io.mlog.client.AdminClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.Nullable;

/** A scenario in one size: its broker, its clients and its clock. It belongs to one thread. */
final class Run implements AutoCloseable {
    final int size;

    private final Path checkout;
    private final WorkFolder data;
    private Path store;
    private @Nullable Broker broker;
    private @Nullable Cost stop;
    private int names;
    private Cost start = new Cost(0, 0, 0);

    private record Broker(Cluster cluster, AdminClient java) {}

    /** The client is this process together with the commands that it runs. */
    record Cost(double ms, double clientCpuMs, double brokerCpuMs) {
        /** CPU time is counted in ticks of 10 ms, so a cost counts as at least one. */
        String growthText(Cost small) {
            double smallCpuMs = Math.max(10, small.clientCpuMs + small.brokerCpuMs);
            return String.format(
                    Locale.ROOT,
                    "%.1f; %.1f",
                    ms / small.ms,
                    (clientCpuMs + brokerCpuMs) / smallCpuMs);
        }

        String text() {
            return String.format(Locale.ROOT, "%,.0f; %,.0f; %,.0f", ms, clientCpuMs, brokerCpuMs);
        }
    }

    Run(Path checkout, WorkFolder data, int size) throws IOException {
        this.checkout = checkout;
        this.data = data;
        this.size = size;
        this.store = data.fresh();
    }

    /** Stops the broker, and deletes all backups. */
    void emptyStore() throws IOException {
        close();
        store = data.fresh();
    }

    /** Replaces the broker with an empty one. The remote store stays. */
    void startBroker(String... flags) throws IOException, InterruptedException {
        stopBroker();
        Candidate mlog = new Candidate.Mlog("mlog", checkout, "group", List.of(flags));
        Cluster cluster = new Cluster(mlog, 1, data.fresh());
        broker = new Broker(cluster, AdminClient.connect(cluster.addresses()));
    }

    Cost measure(Scenario.Action action) throws Exception {
        startClock();
        action.run(this);
        Cost end = stop == null ? now() : stop;
        return new Cost(
                end.ms() - start.ms(),
                end.clientCpuMs() - start.clientCpuMs(),
                end.brokerCpuMs() - start.brokerCpuMs());
    }

    /** Excludes from the measurement what the action has done so far. */
    void startClock() throws IOException {
        start = now();
        stop = null;
    }

    /** Excludes the rest of the action from the measurement. */
    void stopClock() throws IOException {
        stop = now();
    }

    private Cost now() throws IOException {
        Duration own = ProcessHandle.current().info().totalCpuDuration().orElseThrow();
        return new Cost(
                System.nanoTime() / 1e6,
                (double) own.toMillis() + 1000 * Commands.cpuSeconds(),
                1000 * cluster().cpuSeconds());
    }

    /** A name that is no prefix of another one, for a topic, a group or a subject. */
    String newName() {
        return "name-" + ++names + "-";
    }

    String storeUrl() {
        return "file://" + store;
    }

    Path file(String name) {
        return cluster().directory().resolve(name);
    }

    Cluster cluster() {
        return broker().cluster();
    }

    Admin kafka() {
        return cluster().admin();
    }

    AdminClient java() {
        return broker().java();
    }

    Http http() {
        return new Http(cluster());
    }

    /** Runs a command, and returns the number of lines that it has printed. */
    long mlog(String arguments) throws IOException, InterruptedException {
        return new Commands(cluster()).run("mlog " + arguments);
    }

    private Broker broker() {
        if (broker == null) {
            throw new IllegalStateException("the scenario has not started a broker");
        }
        return broker;
    }

    private void stopBroker() throws IOException {
        if (broker != null) {
            broker.java().close();
            broker.cluster().close();
            WorkFolder.delete(broker.cluster().directory());
            broker = null;
        }
    }

    @Override
    public void close() throws IOException {
        stopBroker();
        WorkFolder.delete(store);
    }
}
