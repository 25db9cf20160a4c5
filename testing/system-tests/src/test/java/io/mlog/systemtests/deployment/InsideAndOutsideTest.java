package io.mlog.systemtests.deployment;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.Child;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Tools;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three brokers on two networks, with clients that each reach only one of them. */
@Timeout(900)
final class InsideAndOutsideTest {
    private static final int INSIDE = 32;
    private static final int OUTSIDE = 33;

    @TempDir Path folder;

    @Test
    void clientsOnBothSidesKeepWorkingThroughAFailover() throws Exception {
        Tools.requireOrSkip(
                Commands.run(
                                        Hosts.LIMIT,
                                        Launch.of(
                                                "/usr/bin/python3", "-c", "import confluent_kafka"))
                                .exit()
                        == 0,
                "python3-confluent-kafka is not installed");
        try (Hosts hosts = new Hosts(folder)) {
            List<Child> brokers = startBrokers(hosts);
            List<Side> sides =
                    List.of(
                            new Side(hosts, INSIDE, "in", 19092),
                            new Side(hosts, OUTSIDE, "out", 29092));
            for (Side side : sides) {
                side.round("before");
            }

            brokers.getFirst().close();

            for (Side side : sides) {
                side.round("after");
                side.assertListsTransactionsAndGroups();
            }
        }
    }

    private List<Child> startBrokers(Hosts hosts) throws Exception {
        Map<Hosts.Host, Child> brokers = new LinkedHashMap<>();
        for (int number = 1; number <= 3; number++) {
            Hosts.Host host = hosts.add();
            hosts.name("in" + number, host.connect(INSIDE, number));
            hosts.name("out" + number, host.connect(OUTSIDE, number));
            String variables =
                    """
                    MLOG_NODE_ID=node-%1$d
                    MLOG_DATA_DIR=%2$s
                    MLOG_INSECURE=true
                    MLOG_ADVERTISE_ADDR=in%1$d
                    MLOG_PEER=in1:9092,in2:9092,in3:9092
                    MLOG_BOOTSTRAP_EXPECT=3
                    MLOG_LISTENERS=INSIDE://0.0.0.0:19092,OUTSIDE://0.0.0.0:29092
                    MLOG_ADVERTISED_LISTENERS=INSIDE://in%1$d:19092,OUTSIDE://out%1$d:29092
                    MLOG_CREATE_TOPICS=java-in:3,java-out:3,c-in:3,c-out:3,mlog-in:3,mlog-out:3
                    """
                            .formatted(number, folder.resolve("node-" + number));
            brokers.put(host, host.startImage(Hosts.variables(variables)));
        }
        for (var broker : brokers.entrySet()) {
            broker.getKey().awaitPage(broker.getValue(), 9094, "/caught-up");
        }
        return List.copyOf(brokers.values());
    }

    /** The clients on one network. They run for the whole test. */
    private static final class Side {
        private final Hosts.Host host;
        private final String name;
        private final String address;
        private final List<Child> transactional;
        private final Child producer;
        private final Child consumer;

        Side(Hosts hosts, int network, String name, int port) throws Exception {
            this.host = hosts.add();
            this.name = name;
            this.address = name + "2:" + port;
            host.connect(network, 100);
            transactional =
                    List.of(
                            host.start(
                                    Launch.withProduct(
                                            TransactionRounds.class, address, "java-" + name)),
                            host.start(
                                    Launch.of(
                                            "/usr/bin/python3",
                                            Hosts.testFile("python/transaction_rounds.py"),
                                            address,
                                            "c-" + name)));
            producer = host.start(mlog("produce", "mlog-" + name, "--key-separator", ":"));
            consumer =
                    host.start(
                            mlog(
                                    "consume",
                                    "mlog-" + name,
                                    "--group",
                                    "mlog-" + name,
                                    "--from-beginning"));
        }

        void round(String word) throws IOException {
            for (Child client : transactional) {
                type(client, word);
                awaitOutput(client, "read %1$s %1$s %1$s".formatted(word));
            }
            for (int key = 0; key < 12; key++) {
                type(producer, key + ":" + word + key + ".");
                awaitOutput(consumer, word + key + ".");
            }
        }

        void assertListsTransactionsAndGroups() throws Exception {
            assertThat(host.run(mlog("transaction", "list", "--all")).ok().out())
                    .contains("java-" + name, "c-" + name);
            assertThat(host.run(mlog("group", "list")).ok().out())
                    .contains("java-" + name, "c-" + name, "mlog-" + name);
        }

        private Launch mlog(String... words) {
            return Launch.bin("mlog", words).with("--addrs", address, "--timeout", "120");
        }

        private static void type(Child client, String line) throws IOException {
            client.stdin().write((line + "\n").getBytes(UTF_8));
            client.stdin().flush();
        }

        private static void awaitOutput(Child client, String text) {
            Await.until(
                    Hosts.LIMIT,
                    text,
                    () -> {
                        assertThat(client.isAlive()).as(client.output()).isTrue();
                        return client.out().text().contains(text);
                    });
        }
    }
}
