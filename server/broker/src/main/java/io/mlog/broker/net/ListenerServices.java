package io.mlog.broker.net;

import io.mlog.broker.net.tls.Certificates;
import io.mlog.broker.security.Security;
import io.mlog.rpc.JsonService;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.metrics.Metrics;
import io.mlog.services.metrics.RequestMetrics;
import java.util.Optional;

/**
 * The services of a listener from the moment it is bound.
 *
 * @param beforeReady answers JSON requests until {@link Listener#serve}
 * @param http answers HTTP, before and after
 * @param metrics shows the listener's counts of connections and bytes
 * @param requests takes the latencies of Kafka requests
 * @param certificates empty for a port without TLS
 */
public record ListenerServices(
        JsonService beforeReady,
        HttpProtocol http,
        Metrics metrics,
        RequestMetrics requests,
        Security security,
        Optional<Certificates> certificates,
        MemoryBudget memory) {}
