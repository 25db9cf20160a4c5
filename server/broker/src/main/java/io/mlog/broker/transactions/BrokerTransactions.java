package io.mlog.broker.transactions;

import io.mlog.broker.threads.ScheduledTimer;
import io.mlog.broker.groups.ConsumerGroups;
import io.mlog.broker.BrokerStart;
import io.mlog.broker.config.BrokerConfig;
import io.mlog.partitions.Enlister;
import io.mlog.partitions.HostedPartitions;
import io.mlog.broker.topics.ProducerIds;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.services.GroupService;
import io.mlog.services.TopicService;
import io.mlog.services.TransactionService;
import java.time.InstantSource;

/**
 * The parts for transactions on this broker, joined. They start their threads with the first
 * transaction.
 */
final class BrokerTransactions implements AutoCloseable {
    private final ScheduledTimer timer;
    private final KafkaTransactionPeers peers;
    private final CoordinatorContext context;
    private final TransactionCoordinator coordinator;
    private final int replicas;

    BrokerTransactions(
            BrokerStart.Surroundings given,
            int brokerId,
            HostedPartitions hosted,
            ConsumerGroups groups,
            ProducerIds producerIds) {
        BrokerConfig config = given.live().now();
        replicas = config.groups().offsetsReplicas();
        timer = new ScheduledTimer("mlog-transactions", given.fatal());
        peers = new KafkaTransactionPeers(given.sockets(), given.peers());
        context =
                new CoordinatorContext(
                        brokerId,
                        config.transactions(),
                        given.memory(),
                        timer,
                        InstantSource.system(),
                        producerIds::next,
                        new MarkerWriter(hosted, groups::complete),
                        peers);
        coordinator = new TransactionCoordinator(context, hosted);
        given.metrics().add(coordinator.metrics());
    }

    /** For the partitions that this broker leads. */
    Enlister enlister() {
        return new CoordinatorQuestions(context, coordinator);
    }

    /** The partitions have acted on the image; called by the reconciler. */
    void acted(MetadataImage image) {
        coordinator.acted(image);
    }

    /** The service that answers clients; {@code topics} may create the brokers' internal topics. */
    TransactionService service(TopicService topics, GroupService groups) {
        return new Transactions(coordinator, context.markers(), topics, groups, replicas);
    }

    @Override
    public void close() {
        timer.finish();
        peers.close();
    }
}
