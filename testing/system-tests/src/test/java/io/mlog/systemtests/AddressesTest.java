package io.mlog.systemtests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.broker.BrokerServer;
import io.mlog.config.BrokerConfig;
import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.JsonRpc;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Ports;
import io.mlog.systemtests.harness.RawConnection;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Which ports serve clients, and which addresses the clients of each port are told. */
@Timeout(300)
final class AddressesTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String LIST = "{\"id\":1,\"type\":\"ListTopics\"}";

    private final Deque<BrokerServer> brokers = new ArrayDeque<>();

    @TempDir Path folder;

    /** The ports of a broker. */
    private record Node(int gossip, int raft, int rpc, int named) {
        static Node free() throws IOException {
            List<Integer> ports = Ports.free(4);
            return new Node(ports.get(0), ports.get(1), ports.get(2), ports.get(3));
        }
    }

    @AfterEach
    void stop() {
        while (!brokers.isEmpty()) {
            brokers.pop().close();
        }
    }

    @Test
    void eachClientIsToldTheAddressesOfItsOwnListener() throws Exception {
        Node one = Node.free();
        Node two = Node.free();
        start(
                one,
                "--listeners=OUT://127.0.0.1:" + one.named,
                "--advertised-listeners=OUT://localhost:" + one.named);
        start(
                two,
                "--listeners=OUT://127.0.0.1:" + two.named,
                "--advertised-listeners=OUT://localhost:" + two.named,
                "--peer=" + at(one.gossip));

        assertTold(one.rpc, at(one.rpc), at(two.rpc));
        assertTold(two.gossip, at(one.gossip), at(two.gossip));
        assertTold(one.named, "localhost:" + one.named, "localhost:" + two.named);
        try (Admin admin = KafkaClients.admin(at(one.named))) {
            ConfigResource second = new ConfigResource(ConfigResource.Type.BROKER, "2");
            Config configs =
                    Objects.requireNonNull(
                            admin.describeConfigs(List.of(second)).all().get().get(second));
            assertThat(
                            Stream.of(
                                            "node.id",
                                            "log.retention.hours",
                                            "advertised.listeners",
                                            "listeners")
                                    .map(name -> configs.get(name).value()))
                    .containsExactly(
                            "2",
                            "-1",
                            "OUT://localhost:%d,PLAINTEXT://%s".formatted(two.named, at(two.rpc)),
                            "OUT://%s,PLAINTEXT://%s".formatted(at(two.named), at(two.rpc)));

            admin.incrementalAlterConfigs(
                            Map.of(
                                    second,
                                    List.of(
                                            new AlterConfigOp(
                                                    new ConfigEntry("advertised.listener.OUT", ""),
                                                    AlterConfigOp.OpType.DELETE))))
                    .all()
                    .get();
        }
        assertTold(one.named, "localhost:" + one.named, "localhost:" + two.named);

        brokers.pop().close();
        start(two, "--advertise-client-addr=localhost:" + two.rpc, "--peer=" + at(one.gossip));
        assertTold(one.named, "localhost:" + one.named, "localhost:" + two.rpc);
        assertTold(one.gossip, at(one.gossip), "localhost:" + two.rpc);
        assertTold(two.gossip, at(one.gossip), "localhost:" + two.rpc);
    }

    @Test
    void gossipSharesItsPortWithTheClientPortOrANamedListener() throws Exception {
        Node one = Node.free();
        Node two = Node.free();
        start(new Node(one.gossip, one.raft, one.gossip, 0));
        start(two, "--listeners=PLAINTEXT://127.0.0.1:" + two.gossip, "--peer=" + at(one.gossip));

        assertTold(one.gossip, at(one.gossip), at(two.rpc));
        assertTold(two.gossip, at(one.gossip), at(two.gossip));
    }

    @Test
    void theGossipPortServesHttpAndAClientThatIsSilentAtFirst() throws Exception {
        Node node = Node.free();
        start(node);
        try (Socket silent = new Socket(InetAddress.getLoopbackAddress(), node.gossip)) {
            silent.setSoTimeout(3000);
            assertThatThrownBy(silent.getInputStream()::read)
                    .isInstanceOf(SocketTimeoutException.class);

            silent.setSoTimeout(30_000);
            silent.getOutputStream().write("GET /ready HTTP/1.0\r\n\r\n".getBytes(UTF_8));

            assertThat(new String(silent.getInputStream().readAllBytes(), UTF_8))
                    .startsWith("HTTP/1.1 200");
        }
    }

    @Test
    void theGossipPortHasTheSecurityOfTheClientPort() throws Exception {
        Node node = Node.free();
        start(node, "--login=required", "--cluster-key=a-key-of-22-characters-or-more");

        assertThat(JsonRpc.call(node.gossip, LIST)).contains("authentication is required");
    }

    @Test
    void gossipConnectsWhileClientsAreAtTheirLimit() throws Exception {
        Node node = Node.free();
        start(node, "--max-connections=1");
        try (RawConnection only = RawConnection.to(node.gossip, LIMIT)) {
            only.sendFrame(LIST.getBytes(UTF_8));
            assertThat(only.readFrame()).asString(UTF_8).contains("ListTopicsResponse");

            assertThatThrownBy(() -> JsonRpc.call(node.gossip, LIST))
                    .isInstanceOf(IOException.class);
            assertThat(firstBytes(node.gossip, "mlogsip1")).isEqualTo("mlogsip1");
        }
    }

    @Test
    void theGossipPortCanBeClosedToClients() throws Exception {
        Node node = Node.free();
        start(node, "--clients-on-gossip-port=off");

        assertThat(firstBytes(node.gossip, "GET /ready HTTP/1.0\r\n\r\n")).isEqualTo("mlogsip1");
    }

    @Test
    void anOpenListenerBeyondLoopbackNeedsInsecure() throws Exception {
        Node node = Node.free();

        assertThatThrownBy(() -> start(node, "--listeners=OUT://:" + node.named))
                .hasMessageContainingAll(
                        "the listener OUT://0.0.0.0",
                        "without TLS and authentication",
                        "--insecure");
    }

    @Test
    void topicsAreCreatedAtTheStartOrWhenThereAreEnoughBrokers() throws Exception {
        Node one = Node.free();
        BrokerServer broker = start(one, "--create-topics=orders:3,prices:1:2:compact");
        assertThat(broker.topics().metadata().topicsByName()).containsOnlyKeys("orders");
        assertThat(broker.topics().ensureExists("orders").get().partitions()).hasSize(3);

        start(Node.free(), "--peer=" + at(one.gossip));

        Await.eventually(() -> broker.topics().metadata().topicsByName().containsKey("prices"));
        assertThat(broker.topics().ensureExists("prices").get().configs())
                .containsEntry("cleanup.policy", "compact");
    }

    private static String firstBytes(int port, String sent) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(30_000);
            socket.getOutputStream().write(sent.getBytes(UTF_8));
            return new String(socket.getInputStream().readNBytes(8), UTF_8);
        }
    }

    /** By Kafka's protocol and by the JSON RPC, on that very port. */
    private static void assertTold(int port, String... addresses) throws IOException {
        Await.until(
                LIMIT,
                "the addresses " + List.of(addresses),
                () -> kafkaBrokers(port).equals(List.of(addresses)));
        assertThat(JsonRpc.call(port, "{\"id\":1,\"type\":\"DescribeCluster\"}"))
                .contains(Stream.of(addresses).map(address -> "\"addr\":\"" + address).toList());
    }

    private static List<String> kafkaBrokers(int port) throws IOException {
        RequestHeader header = new RequestHeader(ApiKeys.METADATA, (short) 9, "test", 1);
        try (RawConnection connection = RawConnection.to(port, LIMIT)) {
            connection.sendFrame(
                    MetadataRequest.Builder.allTopics()
                            .build(header.apiVersion())
                            .serializeWithHeader(header)
                            .array());
            var response =
                    (MetadataResponse)
                            AbstractResponse.parseResponse(
                                    ByteBuffer.wrap(connection.readFrame()), header);
            return response.data().brokers().stream()
                    .map(broker -> broker.host() + ":" + broker.port())
                    .toList();
        }
    }

    private static String at(int port) {
        return "127.0.0.1:" + port;
    }

    private BrokerServer start(Node node, String... flags) throws IOException {
        List<String> all = new ArrayList<>(List.of(flags));
        all.addAll(
                List.of(
                        "--bind-addr=" + at(node.gossip),
                        "--raft-addr=" + at(node.raft),
                        "--rpc-port=" + node.rpc,
                        "--node-id=node-" + node.raft,
                        "--data-dir=" + folder.resolve("node-" + node.raft)));
        brokers.push(BrokerServer.start(BrokerConfig.read(all, Map.of())));
        return brokers.element();
    }
}
