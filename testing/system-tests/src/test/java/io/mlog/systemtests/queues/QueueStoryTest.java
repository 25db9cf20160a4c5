package io.mlog.systemtests.queues;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.mlog.admin.Inspector;
import io.mlog.client.AdminClient;
import io.mlog.fixtures.Await;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.DescribeTopic;
import io.mlog.protocol.NewRecord;
import io.mlog.protocol.RecordHeader;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.ShareAcknowledgements;
import io.mlog.systemtests.harness.TestCluster;
import io.mlog.systemtests.harness.Tools;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Two queues live through the same outage: one with Kafka's share consumer, and one with curl. */
@Timeout(300)
final class QueueStoryTest {
    private static final Duration LIMIT = Duration.ofSeconds(120);
    private static final List<String> GOOD_JOBS = List.of("a.png", "b.png", "c.png", "d.png");
    private static final String BAD_JOB = "e.webp";
    private static final int VICTIM = 3;
    private static final ObjectMapper JSON = new ObjectMapper();

    private volatile boolean databaseUp;
    private volatile boolean bugFixed;
    private volatile boolean ended;
    private volatile String address = "";

    @Test
    void everyJobCompletesDespiteAnOutageAKilledLeaderAndABadJob(@TempDir Path directory)
            throws Exception {
        Tools.requireOrSkip("curl");
        Queue kafka = new Queue("for-kafka");
        Queue curl = new Queue("for-curl");
        List<Queue> queues = List.of(kafka, curl);
        try (TestCluster cluster = TestCluster.in(directory, 3, node -> node == VICTIM);
                AdminClient admin = AdminClient.connect(cluster.addresses().split(","));
                ExecutorService workers = Executors.newVirtualThreadPerTaskExecutor()) {
            cluster.start();
            address = cluster.node(1).address();
            for (Queue queue : queues) {
                queue.createWithJobs(admin);
            }
            try {
                kafka.worker = workers.submit(() -> workWithKafka(kafka, cluster.addresses()));
                curl.worker = workers.submit(() -> workWithCurl(curl));

                for (Queue queue : queues) {
                    queue.await("a failed job", () -> queue.failures.get() > GOOD_JOBS.size());
                    queue.await("a job in backoff", () -> queue.isBackingOff(admin));
                }
                cluster.process(VICTIM).kill9();
                for (Queue queue : queues) {
                    queue.await("a new leader", () -> queue.hasFailedOver(admin));
                    int before = queue.failures.get();
                    queue.await("a retry after the failover", () -> queue.failures.get() > before);
                }

                databaseUp = true;
                for (Queue queue : queues) {
                    queue.await("an empty queue", () -> queue.isEmpty(admin));
                    assertThat(queue.completed.keySet())
                            .containsExactlyInAnyOrderElementsOf(GOOD_JOBS);
                }

                bugFixed = true;
                for (Queue queue : queues) {
                    assertThat(mlog("queue", "replay", queue.name, "--yes"))
                            .contains(BAD_JOB, "replayed 1 dead letter");
                    queue.await("the replayed job", () -> queue.completed.containsKey(BAD_JOB));
                    assertThat(queue.completed)
                            .containsEntry(BAD_JOB, "key-e.webp [trace=of-e.webp]");
                    assertThat(mlog("queue", "replay", queue.name, "--yes"))
                            .contains("No pending dead letter");
                }
            } finally {
                ended = true;
            }
        }
    }

    private void workWithKafka(Queue queue, String addresses) {
        try (var consumer =
                KafkaClients.shareConsumer(
                        addresses,
                        Map.of("group.id", queue.name, "share.acknowledgement.mode", "explicit"))) {
            consumer.subscribe(List.of(queue.name));
            while (!ended) {
                ShareAcknowledgements.acknowledgeEach(
                        consumer,
                        consumer.poll(Duration.ofMillis(200)),
                        job -> process(queue, job));
                consumer.commitAsync();
            }
        }
    }

    private static AcknowledgeType process(Queue queue, ConsumerRecord<byte[], byte[]> job) {
        List<String> headers = new ArrayList<>();
        job.headers()
                .forEach(each -> headers.add(each.key() + "=" + new String(each.value(), UTF_8)));
        return queue.process(new String(job.key(), UTF_8), new String(job.value(), UTF_8), headers);
    }

    /** A request that fails during the failover is not repeated: the broker redelivers its job. */
    private boolean workWithCurl(Queue queue) throws Exception {
        String url = "http://%s/v1/groups/%s/topics/%s/".formatted(address, queue.name, queue.name);
        Launch curl = Launch.of("curl", "-fs", "--noproxy", "*", "-X", "POST");
        while (!ended) {
            String body = Commands.run(LIMIT, curl.with(url + "receive?wait=1s")).out();
            if (!body.isBlank()) {
                JsonNode job = JSON.readTree(body);
                List<String> headers = new ArrayList<>();
                job.path("headers")
                        .forEach(each ->
                                headers.add(
                                        each.path("key").asText()
                                                + "="
                                                + each.path("value").asText()));
                AcknowledgeType outcome =
                        queue.process(
                                job.path("key").asText(), job.path("value").asText(), headers);
                Commands.run(
                        LIMIT,
                        curl.with(
                                url + outcome.name().toLowerCase(Locale.ROOT),
                                "-d",
                                job.path("receipt").asText()));
            }
        }
        return true;
    }

    private String mlog(String... words) throws Exception {
        return Commands.run(LIMIT, Launch.bin("mlog", words).with("--addrs", address)).ok().out();
    }

    /** A queue and what its worker has done. */
    private final class Queue {
        final String name;
        final AtomicInteger failures = new AtomicInteger();

        /** The key and the headers of each completed job. */
        final Map<String, String> completed = new ConcurrentHashMap<>();

        Future<?> worker = new CompletableFuture<>();

        Queue(String name) {
            this.name = name;
        }

        /** The broker that will be killed leads the partition that gets the jobs. */
        void createWithJobs(AdminClient admin) throws Exception {
            mlog(
                    "queue",
                    "create",
                    name,
                    "-p=3",
                    "-r=3",
                    "--max-backoff=3s",
                    "--max-deliveries=25");
            DescribeTopic.Partition led =
                    admin.describeTopic(name).partitions().stream()
                            .filter(each ->
                                    each.leaderNodeId().equals(Optional.of("node-" + VICTIM)))
                            .findFirst()
                            .orElseThrow();
            for (String job : Stream.concat(Stream.of(BAD_JOB), GOOD_JOBS.stream()).toList()) {
                admin.produce(
                        new TopicPartition(name, led.partition()),
                        new NewRecord(
                                Bytes.utf8("key-" + job),
                                Bytes.utf8(job),
                                List.of(new RecordHeader("trace", Bytes.utf8("of-" + job)))));
            }
        }

        AcknowledgeType process(String key, String job, List<String> headers) {
            if (!databaseUp) {
                failures.incrementAndGet();
                return AcknowledgeType.RELEASE;
            }
            if (job.equals(BAD_JOB) && !bugFixed) {
                return AcknowledgeType.REJECT;
            }
            completed.put(job, key + " " + headers);
            return AcknowledgeType.ACCEPT;
        }

        boolean hasFailedOver(AdminClient admin) {
            return admin.describeTopic(name).partitions().stream()
                    .allMatch(each ->
                            each.leaderNodeId()
                                    .filter(id -> !id.equals("node-" + VICTIM))
                                    .isPresent());
        }

        boolean isBackingOff(AdminClient admin) {
            return new Inspector(admin)
                    .lag(name).share().orElseThrow().partitions().stream()
                            .flatMap(each -> each.deliveries().stream())
                            .anyMatch(deliveries -> deliveries.inBackoff() > 0);
        }

        boolean isEmpty(AdminClient admin) {
            return new Inspector(admin)
                    .lag(name).share().orElseThrow().partitions().stream()
                            .anyMatch(each -> each.startOffset() > GOOD_JOBS.size());
        }

        void await(String what, BooleanSupplier condition) throws Exception {
            Await.until(
                    LIMIT, what + " in " + name, () -> worker.isDone() || condition.getAsBoolean());
            if (worker.isDone()) {
                worker.get();
            }
        }
    }
}
