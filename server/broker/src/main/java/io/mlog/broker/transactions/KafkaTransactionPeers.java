package io.mlog.broker.transactions;

import io.mlog.broker.net.PeerConnections;
import io.mlog.broker.net.PeerSecurity;
import io.mlog.broker.net.Sockets;
import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.kafka.transactions.CallCodec;
import io.mlog.kafka.transactions.EnlistmentCodec;
import io.mlog.kafka.transactions.MarkerCodec;
import io.mlog.model.ErrorCode;
import io.mlog.model.HostPort;
import io.mlog.model.MlogException;
import io.mlog.services.Enlistment;
import io.mlog.services.MarkerCommand;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reaches other brokers on their one port, with Kafka's AddPartitionsToTxn and WriteTxnMarkers. The
 * two never share a connection: answers come in order, and a question may wait for markers. It has
 * no thread before the first call. Any thread.
 */
public final class KafkaTransactionPeers implements TransactionPeers, AutoCloseable {
    private static final int MAX_ANSWER_BYTES = 8 << 20;

    private final Sockets sockets;
    private final PeerSecurity security;
    private final Map<HostPort, BatchedCalls<Enlistment>> questions = new ConcurrentHashMap<>();
    private final Map<HostPort, BatchedCalls<MarkerCommand>> markers = new ConcurrentHashMap<>();
    private @Nullable PeerConnections lines; // guarded by this
    private boolean closed; // guarded by this

    public KafkaTransactionPeers(Sockets sockets, PeerSecurity security) {
        this.sockets = sockets;
        this.security = security;
    }

    @Override
    public CompletableFuture<Void> enlist(BrokerImage coordinator, Enlistment enlistment) {
        return call(questions, EnlistmentCodec::new, coordinator, enlistment);
    }

    @Override
    public CompletableFuture<Void> write(BrokerImage leader, MarkerCommand marker) {
        return call(markers, MarkerCodec::new, leader, marker);
    }

    private <T> CompletableFuture<Void> call(
            Map<HostPort, BatchedCalls<T>> peers,
            Supplier<CallCodec<T>> codec,
            BrokerImage peer,
            T call) {
        PeerConnections started = lines();
        return started == null
                ? CompletableFuture.failedFuture(
                        new MlogException(ErrorCode.NOT_READY, "the broker is stopping"))
                : peers.computeIfAbsent(
                                peer.rpcAddress(),
                                address -> new BatchedCalls<>(started, address, codec.get()))
                        .call(call);
    }

    private synchronized @Nullable PeerConnections lines() {
        if (lines == null && !closed) {
            lines =
                    PeerConnections.start(
                            sockets,
                            security,
                            1,
                            "mlog-transaction-peers",
                            MAX_ANSWER_BYTES,
                            System::nanoTime);
        }
        return lines;
    }

    @Override
    public void close() {
        PeerConnections started;
        synchronized (this) {
            closed = true;
            started = lines;
            lines = null;
        }
        if (started != null) {
            started.close();
        }
    }
}
