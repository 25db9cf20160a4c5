package io.mlog.transactions;

import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.features.client.BrokerClient;
import io.mlog.features.client.Lane;
import io.mlog.kafka.transactions.EnlistmentCodec;
import io.mlog.kafka.transactions.MarkerCodec;
import io.mlog.model.HostPort;
import io.mlog.services.transactions.Enlistment;
import io.mlog.services.transactions.MarkerCommand;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Sends Kafka's AddPartitionsToTxn and WriteTxnMarkers to other brokers. Each has its own lane,
 * because a verification may wait for markers. Any thread.
 */
public final class KafkaTransactionPeers implements TransactionPeers {
    private static final Lane VERIFICATION = lane("transaction-verification");
    private static final Lane MARKERS = lane("transaction-markers");

    private final BrokerClient client;
    private final Map<HostPort, BatchedCalls<Enlistment>> verifications = new ConcurrentHashMap<>();
    private final Map<HostPort, BatchedCalls<MarkerCommand>> markers = new ConcurrentHashMap<>();

    public KafkaTransactionPeers(BrokerClient client) {
        this.client = client;
    }

    @Override
    public CompletableFuture<Void> enlist(BrokerImage coordinator, Enlistment enlistment) {
        return verifications
                .computeIfAbsent(
                        coordinator.rpcAddress(),
                        address ->
                                new BatchedCalls<>(
                                        client, VERIFICATION, address, new EnlistmentCodec()))
                .call(enlistment);
    }

    @Override
    public CompletableFuture<Void> write(BrokerImage leader, MarkerCommand marker) {
        return markers.computeIfAbsent(
                        leader.rpcAddress(),
                        address -> new BatchedCalls<>(client, MARKERS, address, new MarkerCodec()))
                .call(marker);
    }

    private static Lane lane(String name) {
        return Lane.kafka(name, "mlog-transaction-peers", 8 << 20);
    }
}
