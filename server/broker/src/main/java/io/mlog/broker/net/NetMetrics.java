package io.mlog.broker.net;

import static java.util.Objects.requireNonNull;

import io.mlog.broker.net.frames.FrameBudget;
import io.mlog.services.metrics.MetricSource;
import io.mlog.services.metrics.Samples;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;

/** Counters of connections. Any thread. */
final class NetMetrics implements MetricSource {
    final LongAdder bytesIn = new LongAdder();
    final LongAdder bytesOut = new LongAdder();
    final LongAdder accepted = new LongAdder();

    private final Map<Protocol, LongAdder> open = new EnumMap<>(Protocol.class);
    private final Map<CloseReason, LongAdder> closed = new EnumMap<>(CloseReason.class);
    private final FrameBudget budget;

    NetMetrics(FrameBudget budget) {
        this.budget = budget;
        for (Protocol protocol : Protocol.values()) {
            open.put(protocol, new LongAdder());
        }
        for (CloseReason reason : CloseReason.values()) {
            closed.put(reason, new LongAdder());
        }
    }

    LongAdder open(Protocol protocol) {
        return requireNonNull(open.get(protocol));
    }

    LongAdder closed(CloseReason reason) {
        return requireNonNull(closed.get(reason));
    }

    @Override
    public void collect(Samples samples) {
        samples.counter(
                "mlog_network_in_bytes",
                "Bytes received on client ports, including requests from other brokers.",
                (double) bytesIn.sum());
        samples.counter(
                "mlog_network_out_bytes",
                "Bytes sent on client ports, including responses to other brokers.",
                (double) bytesOut.sum());
        samples.counter(
                "mlog_connections_accepted", "Connections accepted.", (double) accepted.sum());
        samples.gauge(
                "mlog_partial_frame_bytes",
                "Memory held for partially received requests.",
                (double) budget.heldBytes());
        for (Protocol protocol : Protocol.values()) {
            samples.gauge(
                    "mlog_connections",
                    "Open connections, by protocol.",
                    (double) open(protocol).sum(),
                    "language",
                    protocol.label());
        }
        for (CloseReason reason : CloseReason.values()) {
            samples.counter(
                    "mlog_connections_closed",
                    "Connections that this broker closed, by reason.",
                    (double) closed(reason).sum(),
                    "reason",
                    reason.label());
        }
    }
}
