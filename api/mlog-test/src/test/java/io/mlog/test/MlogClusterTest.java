package io.mlog.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.junit.jupiter.api.Test;

class MlogClusterTest {
    private static MlogCluster threeWithOrders() {
        return MlogBroker.with().topic("orders").startCluster(3);
    }

    @Test
    void clientsSeeTheSameIdsPortsAndLeader() throws Exception {
        try (MlogCluster kafka = threeWithOrders()) {
            TopicPartitionInfo orders = new Clients(kafka.broker(3)).firstPartition("orders");

            assertThat(orders.isr())
                    .hasSize(3)
                    .allMatch(node -> node.port() == kafka.broker(node.id()).port());
            assertThat(kafka.leaderOf("orders", 0).id()).isEqualTo(orders.leader().id());
            assertThat(kafka.broker(2).log())
                    .anyMatch(line -> line.contains("broker 2 is in service"))
                    .noneMatch(line -> line.contains("broker 3 is in service"));
        }
    }

    @Test
    void theOthersFindOutThatALeaderWasKilledAndGoOnWithItsRecords() throws Exception {
        try (MlogCluster kafka = threeWithOrders()) {
            Clients clients = new Clients(kafka);
            clients.send("orders", "two apples");
            MlogBroker killed = kafka.leaderOf("orders", 0);

            killed.kill();

            assertThat(kafka.leaderOf("orders", 0)).isNotSameAs(killed);
            assertThat(kafka.brokers())
                    .flatMap(MlogBroker::log)
                    .anyMatch(line -> line.contains("broker " + killed.id() + " is fenced"));
            clients.send("orders", "a pear");
            assertThat(clients.read("billing", "orders", 2))
                    .containsExactly("two apples", "a pear");
        }
    }

    @Test
    void aBrokerThatComesBackCopiesWhatItMissedAndServesItOnItsPort() throws Exception {
        try (MlogCluster kafka = threeWithOrders()) {
            Clients ofTheFirst = new Clients(kafka.broker(1));
            kafka.broker(1).stop();
            new Clients(kafka).send("orders", "two apples");
            kafka.broker(1).restart();
            kafka.awaitInSync();

            kafka.broker(2).stop();
            kafka.broker(3).stop();
            kafka.awaitInSync();

            assertThat(ofTheFirst.firstPartition("orders").isr()).map(Node::id).containsExactly(1);
            assertThat(ofTheFirst.readWithoutGroup("orders")).containsExactly("two apples");
        }
    }

    @Test
    void nothingIsLostOrDoubledWhileLeaderAfterLeaderIsKilled() throws Exception {
        writeWhileLeadersEnd(MlogBroker::kill);
    }

    @Test
    void nothingIsLostOrDoubledWhileLeaderAfterLeaderStops() throws Exception {
        writeWhileLeadersEnd(MlogBroker::stop);
    }

    private static void writeWhileLeadersEnd(Consumer<MlogBroker> end) throws Exception {
        try (MlogCluster kafka = threeWithOrders();
                KafkaProducer<String, String> producer = new Clients(kafka).producer()) {
            List<String> sent = new ArrayList<>();
            for (int round = 0; round < 3; round++) {
                MlogBroker leader = kafka.leaderOf("orders", 0);
                List<Future<?>> answers = new ArrayList<>();
                for (int i = 0; i < 3000; i++) {
                    String order = "order " + sent.size();
                    sent.add(order);
                    answers.add(producer.send(new ProducerRecord<>("orders", order)));
                }
                end.accept(leader);
                for (Future<?> answer : answers) {
                    answer.get();
                }
                leader.restart();
                kafka.awaitInSync();
            }

            assertThat(new Clients(kafka).read("billing", "orders", sent.size())).isEqualTo(sent);
        }
    }

    @Test
    void aStopDoesNotWaitForPartitionsThatNobodyCanTakeOver() throws Exception {
        try (MlogCluster kafka = MlogCluster.start(2)) {
            new Clients(kafka).create(new NewTopic("alone", 1, (short) 1));
            MlogBroker only = kafka.leaderOf("alone", 0);

            only.stop();

            assertThat(only.log())
                    .noneMatch(line -> line.contains("is stopping while it still leads"));
        }
    }

    @Test
    void recordsAndOffsetsOutliveTheDeathOfAll() throws Exception {
        try (MlogCluster kafka = threeWithOrders()) {
            Clients clients = new Clients(kafka);
            clients.send("orders", "two apples");
            assertThat(clients.read("billing", "orders", 1)).containsExactly("two apples");

            kafka.brokers().forEach(MlogBroker::kill);
            assertThatThrownBy(() -> kafka.leaderOf("orders", 0))
                    .hasMessageStartingWith("partition 0 of 'orders' has no leader: restart");
            List.of(3, 1, 2).forEach(id -> kafka.broker(id).restart());

            clients.send("orders", "a pear");
            assertThat(clients.read("billing", "orders", 1)).containsExactly("a pear");
            assertThat(clients.read("audit", "orders", 2)).containsExactly("two apples", "a pear");
        }
    }

    @Test
    void aTakenPortEndsTheBrokersThatHadStarted() throws Exception {
        int first;
        try (ServerSocket taken = portBehindAFreeOne()) {
            first = taken.getLocalPort() - 1;
            assertThatThrownBy(() -> MlogBroker.with().port(first).startCluster(2))
                    .hasMessageStartingWith("port %d is already in use", first + 1);
        }
        try (MlogCluster kafka = MlogBroker.with().port(first).startCluster(2)) {
            assertThat(kafka.bootstrapServers())
                    .isEqualTo("127.0.0.1:%d,127.0.0.1:%d", first, first + 1);
        }
    }

    /** Below the ports that systems give to connections. */
    private static ServerSocket portBehindAFreeOne() throws IOException {
        InetAddress loopback = InetAddress.getByName("127.0.0.1");
        for (int attempt = 1; ; attempt++) {
            int port = ThreadLocalRandom.current().nextInt(2000, 9000);
            try (ServerSocket free = new ServerSocket(port, 1, loopback)) {
                return new ServerSocket(free.getLocalPort() + 1, 1, loopback);
            } catch (BindException e) {
                if (attempt == 100) {
                    throw e;
                }
            }
        }
    }

    @Test
    void whatCannotBeIsRefusedInTheWordsOfThisApi() {
        refused(() -> MlogCluster.start(0), "cannot have 0 brokers: specify 1 to 9");
        refused(() -> MlogCluster.start(10), "cannot have 10 brokers");
        refused(
                () -> MlogBroker.with().port(65535).startCluster(2),
                "2 consecutive ports starting at 65535 would exceed");
        try (MlogCluster kafka = threeWithOrders()) {
            refused(() -> kafka.broker(0), "broker 0 does not exist: use an ID from 1 to 3");
            refused(() -> kafka.leaderOf("bills", 0), "topic 'bills' does not exist");
            refused(() -> kafka.leaderOf("orders", 1), "no partition 1");
        }
    }

    private static void refused(Runnable call, String why) {
        assertThatThrownBy(call::run)
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(why);
    }

    @Test
    void clustersLeaveNeitherThreadsNorFilesNorRecords() throws Exception {
        useAndClose(2);
        Left before = Left.now();
        useAndClose(6);

        assertThat(before.newThreadsThatStay()).isEmpty();
        Left after = Left.now();
        assertThat(after.files()).isLessThanOrEqualTo(before.files());
        assertThat(after.heapBytes() - before.heapBytes()).isLessThan(10L << 20);
    }

    private static void useAndClose(int clusters) throws Exception {
        for (int i = 0; i < clusters; i++) {
            try (MlogCluster kafka = threeWithOrders()) {
                new Clients(kafka).send("orders", "x".repeat(1_000_000));
                new Clients(kafka).read("billing", "orders", 1);
                kafka.broker(1).kill();
                kafka.broker(1).restart();
                kafka.broker(2).kill();
            }
        }
    }
}
