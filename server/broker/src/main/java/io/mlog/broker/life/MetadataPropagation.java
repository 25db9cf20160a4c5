package io.mlog.broker.life;

import io.mlog.core.metadata.command.MetadataLog;
import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.features.client.BrokerClient;
import io.mlog.protocol.AwaitMetadata;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Waits for the other brokers to apply a metadata change. Thread-safe; does not block. */
public final class MetadataPropagation {
    private final int self;
    private final MetadataLog log;
    private final BrokerClient client;

    /** Takes the list of brokers from the current image of {@code log}. */
    public MetadataPropagation(int self, MetadataLog log, BrokerClient client) {
        this.self = self;
        this.log = log;
        this.client = client;
    }

    /**
     * Completes once every other active broker has applied the command at {@code index}, or after
     * {@code timeoutMs}. The timeout bounds the delay caused by a broker that has failed but is not
     * fenced yet. Never completes exceptionally.
     */
    public CompletableFuture<?> actedOn(long index, int timeoutMs) {
        List<CompletableFuture<?>> responses = new ArrayList<>();
        for (BrokerImage broker : log.image().brokers().values()) {
            if (broker.id() != self && broker.active()) {
                responses.add(
                        client.call(
                                        broker.rpcAddress(),
                                        new AwaitMetadata.Request(index, timeoutMs),
                                        timeoutMs)
                                .exceptionally(failure -> null));
            }
        }
        return CompletableFuture.allOf(responses.toArray(CompletableFuture[]::new));
    }
}
