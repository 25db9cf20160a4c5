package io.mlog.benchmarks.loads;

import io.mlog.benchmarks.Events;
import io.mlog.benchmarks.Figure;
import io.mlog.benchmarks.Trial;
import io.mlog.benchmarks.brokers.Cluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntFunction;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/** Kafka's clients, each on its own thread and with one small request in flight. */
public record SmallRequests(int clients) {
    private static final int PARTITIONS = 12;
    private static final Duration PASS = Duration.ofMillis(50);

    private interface Request<C> {
        /** Returns when the response has arrived. */
        void send(C client, long number) throws Exception;
    }

    /** Each producer writes one record at a time, to the partitions in turn. */
    public Map<Figure, Double> produce(Trial trial) throws Exception {
        Cluster cluster = trial.cluster();
        cluster.createTopic("producers", PARTITIONS);
        Events events = new Events(220);
        return measure(
                trial,
                Trial.Traffic.RECORDS,
                _ -> cluster.producer("acks=all linger.ms=0 enable.metrics.push=false"),
                (producer, number) -> {
                    int partition = (int) (number % PARTITIONS);
                    byte[] value = events.get(number);
                    producer.send(new ProducerRecord<>("producers", partition, null, value)).get();
                });
    }

    /** Each consumer has its own group, and commits new offsets for all partitions. */
    public Map<Figure, Double> commit(Trial trial) throws Exception {
        Cluster cluster = trial.cluster();
        cluster.createTopic("commits", PARTITIONS);
        return Figure.ofRequests(
                measure(
                        trial,
                        Trial.Traffic.COMMITS,
                        id -> cluster.consumer("enable.auto.commit=false", "group.id=group-" + id),
                        (consumer, number) -> {
                            Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
                            for (int partition = 0; partition < PARTITIONS; partition++) {
                                offsets.put(
                                        new TopicPartition("commits", partition),
                                        new OffsetAndMetadata(number));
                            }
                            consumer.commitSync(offsets);
                        }));
    }

    private <C extends AutoCloseable> Map<Figure, Double> measure(
            Trial trial, Trial.Traffic traffic, IntFunction<C> connect, Request<C> request)
            throws Exception {
        LongAdder responses = new LongAdder();
        AtomicBoolean over = new AtomicBoolean();
        List<Future<Void>> running = new ArrayList<>();
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            try {
                LongAdder started = new LongAdder();
                for (int id = 0; id < clients; id++) {
                    C client = connect.apply(id);
                    long first = id;
                    Callable<Void> loop =
                            () -> {
                                try (client) {
                                    request.send(client, first);
                                    started.increment();
                                    for (long number = first + 1; !over.get(); number++) {
                                        request.send(client, number);
                                        responses.increment();
                                    }
                                }
                                return null;
                            };
                    running.add(threads.submit(loop));
                }
                Trial.Pass pass =
                        () -> {
                            Thread.sleep(PASS);
                            for (Future<Void> client : running) {
                                if (client.isDone()) {
                                    client.get(); // throws the client's failure
                                }
                            }
                            return responses.sumThenReset();
                        };
                while (started.sum() < clients) {
                    pass.run();
                }
                trial.warmUp(traffic, pass);
                return trial.measure(pass);
            } finally {
                over.set(true);
            }
        }
    }
}
