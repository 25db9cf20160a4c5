package io.mlog.broker.transactions;

import io.mlog.broker.config.BrokerConfig;
import io.mlog.broker.feature.FeatureContext;
import io.mlog.broker.groups.ConsumerGroups;
import io.mlog.broker.topics.ProducerIds;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.metrics.Samples;
import io.mlog.partitions.Enlister;
import io.mlog.services.Feature;
import io.mlog.services.FindingReport;
import io.mlog.services.GroupService;
import io.mlog.services.ScheduledTimer;
import io.mlog.services.TopicService;
import io.mlog.services.TransactionService;
import java.time.InstantSource;

/**
 * The parts for transactions on this broker, joined. They start their threads with the first
 * transaction.
 */
public final class BrokerTransactions implements Feature {
    private final ScheduledTimer timer;
    private final CoordinatorContext context;
    private final TransactionCoordinator coordinator;
    private final int replicas;

    /** Starts nothing yet. */
    public BrokerTransactions(
            FeatureContext broker, ConsumerGroups groups, ProducerIds producerIds) {
        BrokerConfig config = broker.config();
        replicas = config.groups().offsetsReplicas();
        timer = broker.workers().timer("mlog-transactions");
        context =
                new CoordinatorContext(
                        broker.self().brokerId(),
                        config.transactions(),
                        broker.memory(),
                        timer,
                        InstantSource.system(),
                        producerIds::next,
                        new MarkerWriter(broker.hosted(), groups::complete),
                        new KafkaTransactionPeers(broker.client()));
        coordinator = new TransactionCoordinator(context, broker.hosted());
    }

    /** For the partitions that this broker leads. */
    public Enlister enlister() {
        return new CoordinatorQuestions(context, coordinator);
    }

    @Override
    public void acted(MetadataImage image) {
        coordinator.acted(image);
    }

    /** The service that answers clients; {@code topics} may create the brokers' internal topics. */
    public TransactionService service(TopicService topics, GroupService groups) {
        return new Transactions(coordinator, context.markers(), topics, groups, replicas);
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
