package io.mlog.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.fixtures.rpc.FakeBroker;
import io.mlog.fixtures.rpc.FakeLogs;
import io.mlog.model.ErrorCode;
import io.mlog.model.HostPort;
import io.mlog.model.MlogException;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.DescribeCluster;
import io.mlog.protocol.DescribeTopic;
import io.mlog.protocol.ListGroups;
import io.mlog.protocol.ListOffsets;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AdminClientTest {
    private final FakeLogs logs = new FakeLogs();

    @Test
    void topicsAreCreatedListedDescribedAndDeleted() throws IOException {
        try (FakeBroker broker = new FakeBroker(logs);
                AdminClient admin = AdminClient.connect(broker.address().toString())) {
            assertThat(admin.createTopic("orders", 3, 1, Map.of()).topic()).isEqualTo("orders");
            assertThat(admin.listTopics())
                    .singleElement()
                    .satisfies(topic -> assertThat(topic.partitions()).isEqualTo(3));
            assertThat(admin.describeTopic("orders").partitions()).hasSize(3);
            assertThat(admin.findLeader(new TopicPartition("orders", 1)))
                    .isEqualTo(broker.address());
            admin.deleteTopic("orders");
            assertThat(admin.listTopics()).isEmpty();
            assertThatThrownBy(() -> admin.describeTopic("orders"))
                    .isInstanceOfSatisfying(
                            MlogException.class,
                            e ->
                                    assertThat(e.code())
                                            .isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION));
        }
    }

    @Test
    void offsetsAreFoundByPlaceAndTime() throws IOException {
        TopicPartition partition = new TopicPartition("t", 0);
        logs.topic("t", 1).append(partition, "a", "b", "c");
        try (FakeBroker broker = new FakeBroker(logs);
                AdminClient admin = AdminClient.connect(broker.address().toString())) {
            assertThat(admin.listOffset(partition, new ListOffsets.At.Latest()).offset())
                    .hasValue(3);
            assertThat(admin.listOffset(partition, new ListOffsets.At.AtOrAfter(1001)).offset())
                    .hasValue(1);
            assertThat(admin.committedOffset("nobody", partition)).isEmpty();
            assertThat(admin.fetch(partition, 1).orElseThrow().offset()).isEqualTo(1);
            assertThat(admin.fetch(partition, 3)).isEmpty();
        }
    }

    /** A node that counts as up: else nobody would notice that its groups are missing. */
    @Test
    void aNodeThatIsLeftOutOfAnAnswerIsToldWithTheReason() throws IOException {
        HostPort closed;
        try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            closed = new HostPort("127.0.0.1", port.getLocalPort());
        }
        List<String> notices = new CopyOnWriteArrayList<>();
        try (FakeBroker broker = new FakeBroker(logs);
                AdminClient admin =
                        AdminClient.connect(
                                ConnectionConfig.builder()
                                        .addresses(broker.address().toString())
                                        .notices(notices::add)
                                        .build())) {
            broker.script(request ->
                    new FakeBroker.Verdict.Answer(
                            request instanceof ListGroups.Request
                                    ? new ListGroups.Response(List.of())
                                    : cluster(broker.address(), closed)));
            assertThat(admin.listGroups()).isEmpty();
        }
        assertThat(notices)
                .singleElement()
                .asString()
                .contains(
                        "the result is incomplete because the request to " + closed + " failed",
                        "Connection refused");
    }

    @Test
    void groupsAreListedOnlyWhenEveryCoordinatorIsALiveNode() throws IOException {
        AtomicInteger lookups = new AtomicInteger();
        List<Integer> listedAfter = new CopyOnWriteArrayList<>();
        try (FakeBroker broker = new FakeBroker(logs);
                AdminClient admin = AdminClient.connect(broker.address().toString())) {
            broker.script(request ->
                    new FakeBroker.Verdict.Answer(
                            switch (request) {
                                case DescribeTopic.Request _ ->
                                        offsetsLedBy(
                                                lookups.incrementAndGet() < 3
                                                        ? "gone"
                                                        : broker.address().toString());
                                case ListGroups.Request _ -> {
                                    listedAfter.add(lookups.get());
                                    yield new ListGroups.Response(List.of());
                                }
                                default -> cluster(broker.address());
                            }));
            admin.listGroups();
        }
        assertThat(listedAfter).containsExactly(3);
    }

    private static DescribeTopic.Response offsetsLedBy(String node) {
        var partition =
                new DescribeTopic.Partition(
                        0,
                        Optional.of(node),
                        Optional.empty(),
                        0,
                        List.of(),
                        List.of(),
                        Optional.empty(),
                        List.of(),
                        List.of());
        return new DescribeTopic.Response(
                "__consumer_offsets",
                new TopicId(1, 2),
                1,
                List.of(),
                List.of(partition),
                Optional.empty());
    }

    private static DescribeCluster.Response cluster(HostPort... nodes) {
        return new DescribeCluster.Response(
                "c",
                Stream.of(nodes)
                        .map(node ->
                                new DescribeCluster.Node(
                                        node.toString(),
                                        1,
                                        node,
                                        "up",
                                        "1",
                                        List.of(),
                                        0,
                                        0,
                                        0,
                                        OptionalLong.empty(),
                                        Optional.empty(),
                                        false))
                        .toList(),
                new DescribeCluster.Raft(Optional.empty(), 1, List.of()),
                Optional.empty());
    }
}
