package io.mlog.simulation;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.transaction.Transaction;
import io.mlog.core.transaction.TransactionRecords;
import io.mlog.core.transaction.TransactionState;
import io.mlog.core.transaction.TransactionVersion;
import io.mlog.core.transaction.TransactionalProducer;
import io.mlog.model.Principals;
import io.mlog.partitions.Partition;
import io.mlog.partitions.PartitionWriter;
import io.mlog.records.Codec;
import io.mlog.records.RecordBatchBuilder;
import io.mlog.services.transactions.ProducerIdentity;
import io.mlog.transactions.TransactionCoordinator;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * A {@link Scene} with one transactional id. At first broker 1 leads partition 0, broker 2
 * partition 1, and broker 3 coordinates.
 */
final class TransactionScene {
    /** Index of the coordinator's partition. */
    static final int STATE = 2;

    private static final String ID = "shop";

    private final List<MetadataImage> decided = new ArrayList<>();
    final Scene scene;
    private final Cluster cluster;
    private final Settings settings;
    private int instances;

    TransactionScene() {
        this(Settings.PLAIN);
    }

    TransactionScene(Settings base) {
        settings = base.withCoordinators(1).withSegmentBytes(1024);
        scene = new Scene(settings, decided::add);
        cluster = scene.cluster();
    }

    Calls calls() {
        return cluster.machines().calls();
    }

    BrokerLife leader(int partition) {
        return scene.broker(cluster.decided(partition).leader()).running();
    }

    TransactionCoordinator coordinator() {
        return leader(STATE).coordinator();
    }

    /** Returns in the event in which the broker has begun to lead. */
    void move(int partition, int to) {
        cluster.machines().prefer(to, partition, partition + 1);
        Partition replica = Objects.requireNonNull(scene.broker(to).running().partition(partition));
        scene.until(to + " leads " + replica.name(), () -> replica.leading().isPresent());
    }

    /** The last metadata without the clients' topic. */
    MetadataImage beforeTheTopic() {
        return decided.stream()
                .filter(image -> image.topic(Settings.TOPIC).isEmpty())
                .toList()
                .getLast();
    }

    /**
     * Writes the id's record for the next coordinator, as so many transactions would have left it.
     */
    void skipToEpoch(int epoch) {
        Transaction idle =
                new Transaction(
                        ID,
                        1L << 40,
                        (short) epoch,
                        1000,
                        TransactionState.EMPTY,
                        List.of(),
                        -1,
                        scene.broker(3).clock().millis(),
                        TransactionVersion.V2,
                        -1,
                        (short) -1,
                        -1);
        RecordBatchBuilder builder = new RecordBatchBuilder(256, 1024);
        builder.reset(Codec.NONE);
        builder.append(
                idle.updatedMs(),
                TransactionRecords.key(ID),
                TransactionRecords.value(idle),
                List.of());
        PartitionWriter writer = Objects.requireNonNull(leader(STATE).partition(STATE)).writer();
        writer.append(writer.leaderEpoch(), builder.build());
        scene.settle();
    }

    /** A consumer reads partition 0 with read_committed. */
    void read(int broker) {
        await(new StableConsumer(cluster.clients(), 0).read(scene.broker(broker).running(), 0, 0));
    }

    <T> T await(CompletableFuture<T> answer) {
        scene.until("there is an answer", answer::isDone);
        if (answer.isCompletedExceptionally()) {
            throw new Violation("refused: " + answer.exceptionNow());
        }
        return answer.join();
    }

    void settle() {
        scene.quorum().recover();
        scene.run(50);
        scene.settle();
    }

    Producer producer(TransactionVersion version) {
        return new Producer(version);
    }

    /** An instance that hands its requests to brokers, once each. */
    final class Producer {
        private final String name = "instance " + ++instances;
        private final TransactionVersion version;
        private final Map<Integer, Integer> sequences = new HashMap<>();
        private TransactionalProducer self = new TransactionalProducer(ID, -1, (short) -1);
        private Intent intent;

        private Producer(TransactionVersion version) {
            this.version = version;
            become(
                    await(
                            coordinator()
                                    .init(
                                            self,
                                            ProducerInstance.MOST_TIMEOUT_MS,
                                            Principals.ANONYMOUS)));
            intent = cluster.invariants().intents().begin(self);
        }

        private void become(ProducerIdentity given) {
            if (given.producerEpoch() != self.epoch()) {
                sequences.clear();
            }
            self = new TransactionalProducer(ID, given.producerId(), given.producerEpoch());
            cluster.invariants().intents().given(self, name);
        }

        /** Its further requests are of the next transaction. */
        void begin() {
            intent = cluster.invariants().intents().begin(self);
        }

        CompletableFuture<Void> add(int partition) {
            return coordinator().add(self, List.of(settings.partition(partition)), version);
        }

        TransactionalBatch batch(int partition) {
            int sequence = sequences.merge(partition, 1, Integer::sum) - 1;
            return new TransactionalBatch(
                    ID, version, partition, intent.batch(partition, sequence, 1));
        }

        CompletableFuture<Long> send(TransactionalBatch batch) {
            return batch.appendAt(leader(batch.partition()), cluster.clients());
        }

        /** One acknowledged record in each. */
        void write(int... partitions) {
            for (int partition : partitions) {
                if (version == TransactionVersion.V1) {
                    await(add(partition));
                }
                await(send(batch(partition)));
            }
        }

        void commit() {
            await(end(coordinator(), true));
        }

        void abort() {
            await(end(coordinator(), false));
        }

        CompletableFuture<Void> end(TransactionCoordinator at, boolean commit) {
            Intent ended = intent;
            ended.asksToEnd(commit);
            return at.end(self, commit, version)
                    .thenAccept(given ->
                            cluster.invariants()
                                    .later(() -> {
                                        ended.told(commit);
                                        become(given);
                                    }));
        }
    }
}
