package io.mlog.broker.net;

import io.mlog.broker.net.frames.FrameBudget;
import io.mlog.broker.net.tls.Certificates;
import io.mlog.broker.security.Security;
import io.mlog.cluster.net.RateLimitedLog;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import java.net.InetAddress;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.slf4j.LoggerFactory;

/** The shared state of all connections of a listener. */
record ListenerContext(
        ConnectionLimits limits,
        ReadyGate gate,
        HttpProtocol http,
        Security security,
        Optional<Certificates> certificates,
        Connections connections,
        FrameBudget budget,
        MemoryBudget memory,
        PipeliningReserve pipelining,
        NetMetrics metrics,
        KafkaStats kafkaStats,
        RateLimitedLog faults,
        LongSupplier nanoTime) {
    /** A context with no connections yet. Shares the metrics of the given services. */
    static ListenerContext of(
            ConnectionLimits limits, ListenerServices services, LongSupplier nanoTime) {
        FrameBudget budget =
                FrameBudget.forRequests(
                        services.memory().buffers(),
                        services.memory().shareBytes(MemoryKind.REQUEST_BUFFERS),
                        () -> services.memory().addedBytes(MemoryKind.REQUEST_BUFFERS));
        services.memory().measure(MemoryKind.REQUEST_BUFFERS, budget::heldBytes);
        NetMetrics metrics = new NetMetrics(budget);
        services.metrics().add(metrics);
        return new ListenerContext(
                limits,
                new ReadyGate(services.beforeReady()),
                services.http(),
                services.security(),
                services.certificates(),
                new Connections(limits.maxConnections()),
                budget,
                services.memory(),
                new PipeliningReserve(services.memory()),
                metrics,
                new KafkaStats(services.requests()),
                new RateLimitedLog(LoggerFactory.getLogger(Listener.class), nanoTime),
                nanoTime);
    }

    /** Logs a client's error, once a minute. */
    void complain(InetAddress client, String what) {
        String address = client.getHostAddress();
        faults.warn(address, "client %s: %s".formatted(address, what));
    }
}
