package io.mlog.broker.life;

import io.mlog.core.metadata.command.MetadataLog;
import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.features.client.BrokerClient;
import io.mlog.protocol.AwaitMetadata;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Asks how far the other brokers have acted on the metadata. Any thread; does not block. */
public final class MetadataPropagation {
    private final int self;
    private final MetadataLog log;
    private final BrokerClient client;

    /** The other brokers of the cluster that {@code log} describes. */
    public MetadataPropagation(int self, MetadataLog log, BrokerClient client) {
        this.self = self;
        this.log = log;
        this.client = client;
    }

    /**
     * Completes once every other broker in service has acted on the command at {@code index}, or
     * after {@code timeoutMs}, so that a dead broker that is not fenced yet delays callers no
     * longer than that. Never fails.
     */
    public CompletableFuture<?> actedOn(long index, int timeoutMs) {
        List<CompletableFuture<?>> answers = new ArrayList<>();
        for (BrokerImage broker : log.image().brokers().values()) {
            if (broker.id() != self && broker.active()) {
                answers.add(
                        client.call(
                                        broker.rpcAddress(),
                                        new AwaitMetadata.Request(index, timeoutMs),
                                        timeoutMs)
                                .exceptionally(failure -> null));
            }
        }
        return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new));
    }
}
