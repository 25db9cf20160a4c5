package io.mlog.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.Test;

class MlogBrokerTest {
    @Test
    void everyBrokerIsEmptyAndHasAPortOfItsOwn() throws Exception {
        try (MlogBroker one = MlogBroker.start();
                MlogBroker other = MlogBroker.start()) {
            new Clients(one).send("orders", "two apples");

            assertThat(new Clients(one).topics()).containsOnlyKeys("orders");
            assertThat(new Clients(other).topics()).isEmpty();
            assertThat(one.port()).isNotEqualTo(other.port());
        }
    }

    @Test
    void beginsWithTheTopicsThatWereAskedFor() throws Exception {
        try (MlogBroker kafka =
                MlogBroker.with()
                        .topic("orders", 3)
                        .topic("bills")
                        .setting("default-partitions", "2")
                        .start()) {
            Clients clients = new Clients(kafka);
            clients.send("made-by-a-client", "x");

            assertThat(clients.topics())
                    .containsEntry("orders", 3)
                    .containsEntry("bills", 1)
                    .containsEntry("made-by-a-client", 2);
        }
    }

    @Test
    void goesOnAfterAStopWithPortRecordsAndOffsets() throws Exception {
        try (MlogBroker kafka = MlogBroker.start()) {
            int port = kafka.port();
            Clients clients = new Clients(kafka);
            clients.send("orders", "two apples");
            assertThat(clients.read("billing", "orders", 1)).containsExactly("two apples");

            kafka.stop();
            kafka.stop();
            kafka.restart();

            assertThat(kafka.port()).isEqualTo(port);
            clients.send("orders", "a pear");
            assertThat(clients.read("billing", "orders", 1)).containsExactly("a pear");
            assertThat(clients.read("audit", "orders", 2)).containsExactly("two apples", "a pear");
        }
    }

    @Test
    void keepsWhatItHadAcknowledgedWhenItIsKilled() throws Exception {
        try (MlogBroker kafka = MlogBroker.start()) {
            Clients clients = new Clients(kafka);
            for (int i = 0; i < 3; i++) {
                clients.send("orders", "order " + i);
                kafka.kill();
                kafka.restart();
            }

            assertThat(clients.read("billing", "orders", 3))
                    .containsExactly("order 0", "order 1", "order 2");
            assertThat(kafka.log()).anyMatch(line -> line.contains("killed by the test"));
        }
    }

    @Test
    void topicNamesNeedNotBeValidOrDistinctAsWindowsFileNames() throws Exception {
        String[] topics = {"orders", "Orders", "orders.", "CON", "nul.events"};
        try (MlogBroker kafka = MlogBroker.start()) {
            Clients clients = new Clients(kafka);
            for (String topic : topics) {
                clients.send(topic, topic);
            }
            kafka.kill();
            kafka.restart();

            for (String topic : topics) {
                assertThat(clients.readWithoutGroup(topic)).containsExactly(topic);
            }
        }
    }

    @Test
    void aTakenPortIsRefusedWithItsNumber() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            int port = taken.getLocalPort();
            assertThatThrownBy(() -> MlogBroker.with().port(port).start())
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessage(
                            "port %d is already in use: stop the process that uses it, choose another port, or omit the port to get a free one"
                                    .formatted(port));
        }
    }

    @Test
    void whatCannotBeIsRefusedInTheWordsOfThisApi() {
        MlogBroker.Builder broker = MlogBroker.with();
        assertThatThrownBy(() -> broker.port(0)).hasMessageContaining("port 0");
        assertThatThrownBy(() -> broker.topic("orders", 0)).hasMessageContaining("'orders'");
        refused(MlogBroker.with().topic("or ders"), "topic 'or ders' cannot be created");
        refused(MlogBroker.with().setting("default-partition", "3"), "'default-partition'");
        refused(MlogBroker.with().setting("default-partitions", "many"), "many");
        refused(MlogBroker.with().setting("data-dir", "/srv"), "data-dir cannot be set");
        refused(MlogBroker.with().setting("rpc-port", "9092"), "use port(…)");
        refused(MlogBroker.with().setting("remote-store", "s3://logs"), "includes no S3 client");
    }

    private static void refused(MlogBroker.Builder broker, String why) {
        assertThatThrownBy(broker::start)
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(why)
                .hasMessageNotContaining("--");
    }

    @Test
    void twoHundredBrokersLeaveNeitherThreadsNorFilesNorRecords() throws Exception {
        startAndClose(10);
        Left before = Left.now();
        startAndClose(200);

        assertThat(before.newThreadsThatStay()).isEmpty();
        Left after = Left.now();
        assertThat(after.files()).isLessThanOrEqualTo(before.files());
        assertThat(after.heapBytes() - before.heapBytes()).isLessThan(10L << 20);
    }

    /** Every fortieth gets five megabytes. */
    private static void startAndClose(int brokers) throws Exception {
        String megabyte = "x".repeat(1_000_000);
        for (int i = 0; i < brokers; i++) {
            try (MlogBroker kafka = MlogBroker.start()) {
                if (i % 40 == 0) {
                    new Clients(kafka)
                            .send("orders", megabyte, megabyte, megabyte, megabyte, megabyte);
                }
            }
        }
    }
}
