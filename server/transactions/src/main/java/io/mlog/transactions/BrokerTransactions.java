package io.mlog.transactions;

import io.mlog.config.BrokerConfig;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.features.FeatureContext;
import io.mlog.groups.feature.ConsumerGroups;
import io.mlog.partitions.Enlister;
import io.mlog.services.Feature;
import io.mlog.services.cluster.FindingReport;
import io.mlog.services.metrics.Samples;
import io.mlog.services.runtime.ScheduledTimer;
import io.mlog.services.runtime.SerialTasks;
import io.mlog.services.transactions.ProducerIdentity;
import io.mlog.services.transactions.TransactionService;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The parts for transactions on this broker, joined. They start their threads with the first
 * transaction.
 */
public final class BrokerTransactions implements Feature {
    private final ScheduledTimer timer;

    private final TransactionCoordinator coordinator;
    private final List<Object> services;

    /** Starts nothing yet. */
    public BrokerTransactions(
            FeatureContext broker,
            ConsumerGroups groups,
            Supplier<CompletableFuture<ProducerIdentity>> producerIds) {
        BrokerConfig config = broker.config();

        timer = broker.workers().timer("mlog-transactions");
        SerialTasks owner = new SerialTasks(task -> timer.after(0, task));
        CoordinatorContext context =
                new CoordinatorContext(
                        broker.self().brokerId(),
                        config.transactions(),
                        broker.memory(),
                        owner,
                        owner.timer(timer),
                        broker.clock(),
                        broker.clock(),
                        producerIds,
                        broker.log()::submit,
                        new MarkerWriter(broker.hosted(), groups::complete),
                        new KafkaTransactionPeers(broker.client()));
        coordinator = new TransactionCoordinator(context, broker.hosted());
        services =
                List.of(
                        new CoordinatorQuestions(context, coordinator),
                        new Transactions(
                                coordinator,
                                context.markers(),
                                broker.topics(),
                                groups.service(),
                                config.groups().offsetsReplicas()));
    }

    /** The {@link Enlister} for partitions, and the {@link TransactionService} for clients. */
    @Override
    public List<Object> services() {
        return services;
    }

    @Override
    public void acted(MetadataImage image) {
        coordinator.acted(image);
    }

    @Override
    public void collect(Samples samples) {
        coordinator.metrics().collect(samples);
    }

    @Override
    public void report(FindingReport report) {
        coordinator.report(report);
    }

    @Override
    public void close() {
        timer.finish();
    }
}
