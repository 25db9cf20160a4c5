package io.mlog.systemtests.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.faults.FaultyCluster;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.ObservedTopic;
import io.mlog.systemtests.history.JobHistory;
import io.mlog.systemtests.history.JobHistory.Copied;
import io.mlog.systemtests.history.Violation;
import io.mlog.systemtests.history.Violation.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * Copies a topic exactly once while things go wrong: a {@link CopyWorker} and an {@link
 * OutputReader} on threads of their own, and the verdict on what they did. One thread.
 */
final class CopyJob implements Job {
    static final String OUTPUT = "copied";
    static final String GROUP = "copiers";
    static final String TRANSACTIONAL_ID = "copier";
    static final String OFFSETS = "__consumer_offsets";
    static final String STATE = "__transaction_state";

    private final FaultyCluster cluster;
    private final FaultyCluster standby;
    private final ObservedTopic input;
    private final JobHistory history = new JobHistory();
    private final ExecutorService threads =
            Executors.newCachedThreadPool(
                    Thread.ofPlatform().daemon().name("copy-job-", 0).factory());
    private final CopyWorker worker;
    private final OutputReader reader;
    private final LateReader lateReader;
    private final Future<?> working;
    private final Future<?> reading;

    CopyJob(Clusters clusters, ObservedTopic input, SchemaJob schemas) throws Exception {
        this.cluster = clusters.main();
        this.standby = clusters.standby();
        this.lateReader = new LateReader(cluster.addresses());
        this.input = input;
        this.worker = new CopyWorker(cluster.addresses(), input.name(), history, schemas);
        this.reader = new OutputReader(cluster.addresses(), partitions(OUTPUT), history::read);
        this.working = threads.submit(worker);
        this.reading = threads.submit(reader);
    }

    @Override
    public void check(Duration limit) {
        assertThat(history.firstWrongRead()).isEmpty();
    }

    /** Waits until a transaction that begins from now on is read in every partition. */
    @Override
    public void awaitProgress(Duration limit) {
        int next = history.begun();
        await(
                limit,
                "transaction " + next + " or a later one at the reader",
                () ->
                        IntStream.range(0, input.partitions())
                                .allMatch(partition -> history.hasRead(partition, next)));
    }

    private void await(Duration limit, String what, Await.Look look) {
        try {
            Await.until(limit, what, () -> working.isDone() || reading.isDone() || look.isThere());
        } catch (AssertionError e) {
            throw new AssertionError(
                    "%s; %s%n%s".formatted(e.getMessage(), this, cluster.view().tell(OUTPUT)), e);
        }
        for (Future<?> part : List.of(working, reading)) {
            if (part.isDone()) {
                throw new AssertionError("the copy job broke", part.exceptionNow());
            }
        }
    }

    /**
     * Lets it come to the end of the input, which nobody may write to any more, and holds the
     * output against that. Every node must be alive.
     *
     * @return what was found; empty when all is well
     */
    @Override
    public List<Violation> judge(Duration limit) throws Exception {
        try (var asker =
                KafkaClients.consumer(
                        cluster.addresses(),
                        Map.of("group.id", GROUP, "enable.auto.commit", false))) {
            List<TopicPartition> inputs = partitions(input.name());
            for (var end : asker.endOffsets(inputs).entrySet()) {
                await(
                        limit,
                        "the job to commit " + end,
                        () -> committed(asker, end.getKey()) >= end.getValue());
            }
            worker.stop();
            awaitEnd(limit, "the worker", working);
            // High watermarks: no reader gets there past a transaction that hangs.
            Map<TopicPartition, Long> ends = asker.endOffsets(partitions(OUTPUT));
            reader.endAt(ends);
            awaitEnd(limit, "the reader at " + ends, reading);
            long remote = Tiering.awaitRemoteOffsets(cluster, OUTPUT, input.partitions(), limit);
            Map<Integer, List<Copied>> output = readAgain(cluster, limit, ends);
            System.out.printf(
                    "chaos: read %,d offsets of %s from the remote store%n", remote, OUTPUT);
            List<JobHistory.End> found = new ArrayList<>();
            for (TopicPartition partition : inputs) {
                int number = partition.partition();
                found.add(
                        new JobHistory.End(
                                input.log(number),
                                output.getOrDefault(number, List.of()),
                                committed(asker, partition)));
            }
            List<Violation> violations = history.against(found);
            return violations.isEmpty() ? judgeOtherReaders(limit, ends, output) : violations;
        }
    }

    /** Compares the standby, the compacted topic and the share group with the correct output. */
    private List<Violation> judgeOtherReaders(
            Duration limit, Map<TopicPartition, Long> ends, Map<Integer, List<Copied>> output)
            throws Exception {
        List<Violation> violations = new ArrayList<>();
        LinkJob.awaitCopy(cluster, standby, List.of(OUTPUT, CompactedOutput.TOPIC), limit);
        if (!readAgain(standby, limit, ends).equals(output)) {
            violations.add(
                    new Violation(
                            Kind.COPIES_DIFFER,
                            "the standby has other committed records in " + OUTPUT));
        }
        output.forEach((partition, records) -> {
            violations.addAll(CompactedOutput.judge(cluster, partition, records, limit));
            violations.addAll(CompactedOutput.judge(standby, partition, records, limit));
            lateReader.awaitOffsets(partition, reader.offsets(partition), limit);
        });
        return violations;
    }

    private Map<Integer, List<Copied>> readAgain(
            FaultyCluster from, Duration limit, Map<TopicPartition, Long> ends) throws Exception {
        Map<Integer, List<Copied>> output = new HashMap<>();
        OutputReader again =
                new OutputReader(
                        from.addresses(),
                        partitions(OUTPUT),
                        (partition, record) ->
                                output.computeIfAbsent(partition, _ -> new ArrayList<>())
                                        .add(record));
        again.endAt(ends);
        awaitEnd(limit, "a new reader at " + ends, threads.submit(again));
        return output;
    }

    private static void awaitEnd(Duration limit, String whose, Future<?> part) throws Exception {
        Await.until(limit, "the end of " + whose, part::isDone);
        part.get();
    }

    private static long committed(KafkaConsumer<byte[], byte[]> asker, TopicPartition partition) {
        OffsetAndMetadata offset = asker.committed(Set.of(partition)).get(partition);
        return offset == null ? 0 : offset.offset();
    }

    private List<TopicPartition> partitions(String topic) {
        return IntStream.range(0, input.partitions())
                .mapToObj(number -> new TopicPartition(topic, number))
                .toList();
    }

    @Override
    public String toString() {
        return "%s, restarts %s, %,d records at the share group"
                .formatted(history, worker.deaths(), lateReader.records());
    }

    @Override
    public void close() {
        worker.stop();
        threads.shutdownNow();
        threads.close();
        lateReader.close();
    }
}
