package io.mlog.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.broker.life.ClusterInMemory;
import io.mlog.broker.net.sockets.Sockets;
import io.mlog.config.BrokerConfig;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.fixtures.Await;
import io.mlog.model.TopicId;
import io.mlog.protocol.Finding;
import io.mlog.protocol.ListFindings;
import io.mlog.storage.memory.MemoryFileStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The contract of every feature that loads an internal topic: it returns the last acknowledged
 * state or a retriable error, recovers without an election, and reports a load that does not end.
 * The brokers run in this process, on disks in memory.
 */
@Timeout(300)
@Tag("long")
final class InternalTopicLoadTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final List<StoredNumber> FEATURES = List.of(StoredNumber.values());
    private static final Path DATA = Path.of("/data");

    private final ClusterInMemory cluster = new ClusterInMemory();
    private final Map<Integer, MemoryFileStore> disks = new HashMap<>();
    private final Map<Integer, BrokerServer> brokers = new TreeMap<>();
    private final Map<Integer, CompletableFuture<Throwable>> bugs = new HashMap<>();
    private Uuid topicId = Uuid.ZERO_UUID;

    @AfterEach
    void stop() {
        List<Throwable> found =
                brokers.keySet().stream()
                        .flatMap(id -> Stream.ofNullable(bugs.get(id)))
                        .filter(CompletableFuture::isDone)
                        .map(CompletableFuture::join)
                        .toList();
        killAll();
        assertThat(found).isEmpty();
    }

    @Test
    void aFailedReadIsReportedAndRetried() throws IOException {
        startCluster(1);
        write(100);
        killAll();
        disk(1).faults()
                .failReads(_ ->
                        FEATURES.stream()
                                .anyMatch(each ->
                                        Thread.currentThread()
                                                .getName()
                                                .equals(each.loaderThread)));

        start(1);
        assertUnavailableAndReported();

        disk(1).faults().failReads(_ -> false);
        assertRecovers(100);
    }

    @Test
    void anUncommittedTailIsAwaitedAndReported() throws IOException {
        startCluster(3);
        write(100);
        write(200);
        killAll();
        // The checkpoint normally lags by seconds. Without it, the test does not depend on its
        // timing.
        Path checkpoint = DATA.resolve("high-watermarks");
        if (disk(1).exists(checkpoint)) {
            disk(1).delete(checkpoint);
        }

        start(1);
        assertUnavailableAndReported();

        start(2);
        start(3);
        assertRecovers(200);
    }

    @Test
    void quickElectionsNeverExposeAnEarlierState() throws IOException {
        startCluster(3);
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + port(1)))) {
            for (int number = 2; number <= 4; number++) {
                elect(admin, 2, 1, 3);
                write(number);
                elect(admin, 1, 2, 3);
                elect(admin, 3, 1, 2);
                elect(admin, 1, 2, 3);
                assertReads(number);
            }
        }
        assertRecovers(4);
    }

    private void assertUnavailableAndReported() throws IOException {
        for (StoredNumber feature : FEATURES) {
            // Share groups start with their first request.
            assertThat(feature.read(port(1), topicId)).as(feature.name()).isEmpty();
        }
        for (StoredNumber feature : FEATURES) {
            await(
                    "the finding about " + feature.internalTopic,
                    () -> {
                        boolean reported = reportedTopics(1).contains(feature.internalTopic);
                        assertThat(feature.read(port(1), topicId)).as(feature.name()).isEmpty();
                        return reported;
                    });
        }
    }

    private void assertRecovers(int number) {
        assertReads(number);
        write(number + 1);
        assertReads(number + 1);
        for (int id : brokers.keySet()) {
            await("the end of the findings", () -> reportedTopics(id).isEmpty());
        }
    }

    /** Waits for a response with a number. No broker may return another number. */
    private void assertReads(long expected) {
        for (StoredNumber feature : FEATURES) {
            await(
                    "a read of " + feature,
                    () -> {
                        List<Long> numbers = new ArrayList<>();
                        for (int id : brokers.keySet()) {
                            feature.read(port(id), topicId).ifPresent(numbers::add);
                        }
                        assertThat(numbers).as(feature.name()).isSubsetOf(expected);
                        return !numbers.isEmpty();
                    });
        }
    }

    private void write(int number) {
        for (StoredNumber feature : FEATURES) {
            await(
                    "a write of " + feature,
                    () -> {
                        for (int id : brokers.keySet()) {
                            if (feature.write(port(id), topicId, number)) {
                                return true;
                            }
                        }
                        return false;
                    });
        }
    }

    /** Makes the first replica the leader of all partitions of the internal topics. */
    private void elect(Admin admin, Integer... replicas) {
        await(
                "the election of broker " + replicas[0],
                () -> {
                    Map<TopicPartition, Optional<NewPartitionReassignment>> moves = new HashMap<>();
                    internalTopics()
                            .forEach(topic ->
                                    topic.partitions()
                                            .forEach(each ->
                                                    moves.put(
                                                            new TopicPartition(
                                                                    topic.name(), each.partition()),
                                                            Optional.of(
                                                                    new NewPartitionReassignment(
                                                                            List.of(replicas))))));
                    admin.alterPartitionReassignments(moves).all().get();
                    admin.electLeaders(ElectionType.PREFERRED, moves.keySet()).partitions().get();
                    return allPartitions(each -> each.leader() == replicas[0]);
                });
    }

    private Stream<TopicImage> internalTopics() {
        return FEATURES.stream()
                .map(each -> cluster.image().topic(each.internalTopic).orElseThrow());
    }

    private boolean allPartitions(Predicate<PartitionImage> condition) {
        return internalTopics().flatMap(topic -> topic.partitions().stream()).allMatch(condition);
    }

    private void startCluster(int size) throws IOException {
        for (int id = 1; id <= size; id++) {
            start(id);
        }
        TopicId id = broker(1).topics().ensureExists(StoredNumber.TOPIC).join().id();
        topicId = new Uuid(id.mostSignificantBits(), id.leastSignificantBits());
        write(1);
        await("full ISRs", () -> allPartitions(each -> each.isr().size() == size));
    }

    private void start(int id) throws IOException {
        List<String> flags =
                new ArrayList<>(
                        List.of(
                                "--node-id=node-" + id,
                                "--data-dir=" + DATA,
                                "--bind-addr=127.0.0.1:0",
                                "--rpc-port=0",
                                "--flush-method=files",
                                "--event-loops=1",
                                "--election-wait-ms=0",
                                "--balance=off"));
        if (id > 1) {
            flags.add("--peer=127.0.0.1:0");
        }
        CompletableFuture<Throwable> bug = new CompletableFuture<>();
        bugs.put(id, bug);
        brokers.put(
                id,
                BrokerServer.start(
                        BrokerConfig.ofFlags(flags.toArray(String[]::new)),
                        new BrokerServer.Host(disk(id), cluster, Sockets.PORTABLE, bug::complete)));
    }

    private void killAll() {
        brokers.keySet().forEach(id -> cluster.cutOff("node-" + id));
        brokers.values().forEach(BrokerServer::dropConnections);
        disks.replaceAll((_, disk) -> disk.crash(MemoryFileStore.Crash.PROCESS, new Random(1)));
        brokers.values().forEach(BrokerServer::close);
        brokers.clear();
    }

    private List<String> reportedTopics(int id) throws IOException {
        var request = new ListFindings.Request(Optional.empty(), OptionalInt.empty(), false);
        return StoredNumber.callJson(port(id), request).findings().stream()
                .filter(each -> each.cause().equals("STATE_NOT_LOADED"))
                .map(Finding::name)
                .toList();
    }

    private MemoryFileStore disk(int id) {
        return disks.computeIfAbsent(id, _ -> new MemoryFileStore(System::currentTimeMillis));
    }

    private BrokerServer broker(int id) {
        return Objects.requireNonNull(brokers.get(id));
    }

    private int port(int id) {
        return broker(id).clientAddress().port();
    }

    private static void await(String what, Await.Look condition) {
        Await.until(LIMIT, what, condition);
    }
}
