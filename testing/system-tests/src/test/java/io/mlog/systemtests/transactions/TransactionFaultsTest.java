package io.mlog.systemtests.transactions;

import static io.mlog.systemtests.transactions.Shop.begin;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.JsonRpc;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.TestBroker;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
class TransactionFaultsTest {
    @TempDir private Path folder;
    private final List<BrokerProcess> brokers = new ArrayList<>();

    @AfterEach
    void end() {
        brokers.forEach(TestBroker::close);
    }

    private BrokerProcess broker(String... flags) throws IOException {
        String name = "node-" + (brokers.size() + 1);
        brokers.add(BrokerProcess.in(folder.resolve(name)).flag("--node-id", name).flag(flags));
        return brokers.getLast();
    }

    @Test
    void openTransactionsAndTheirOffsetsOutliveAKill() throws Exception {
        BrokerProcess broker = broker();
        broker.start();
        try (Shop shop = new Shop(broker.address())) {
            shop.createTopic(1);
            assertThat(broker.threadNames()).noneMatch(name -> name.startsWith("mlog-transact"));
            var till = shop.producer("till");
            assertThat(broker.threadNames()).anyMatch(name -> name.startsWith("mlog-transact"));
            begin(till, "first").commitTransaction();
            begin(till, "aborted").abortTransaction();
            shop.sendOffset(begin(till, "open"), 5);
            shop.sendOffset(till, 6);
            shop.sendOffset(begin(shop.producer("forgotten"), "fenced"), 9);

            broker.kill9();
            broker.inJvm().start();

            shop.assertCommitted("first");
            till.commitTransaction();
            begin(shop.producer("forgotten"), "last").commitTransaction();
            shop.assertCommitted("first", "open", "last");
            assertThat(shop.stableOffset()).isEqualTo(6);
            assertThat(broker.http("/metrics").body())
                    .contains(
                            "mlog_transactions_committed_total 2",
                            "mlog_transactions_aborted_total 1");
        }
    }

    @Test
    void aFullDiskStillTakesMarkers() throws Exception {
        BrokerProcess broker = broker().disk("small:" + (24 << 20));
        broker.start();
        try (Shop shop = new Shop(broker.address())) {
            shop.createTopic(1);
            var aborting = begin(shop.producer("aborting"), "aborted");
            var committing = begin(shop.producer("committing"), "kept");
            fill(broker);

            // The last batch may have left room for a marker; a larger reserve leaves none.
            broker.kill9();
            broker.flag("--disk-reserve-bytes", Integer.toString(20 << 20)).start();

            aborting.abortTransaction();
            committing.commitTransaction();

            shop.assertCommitted("kept");
        }
    }

    private static void fill(TestBroker broker) {
        try (var filler =
                KafkaClients.producer(
                        broker.address(), Map.of("enable.idempotence", false, "retries", 0))) {
            assertThatThrownBy(
                            () -> {
                                for (int i = 0; i < 100; i++) {
                                    filler.send(new ProducerRecord<>("fill", new byte[1 << 19]))
                                            .get();
                                }
                            })
                    .hasMessageContaining("is full");
        }
    }

    @Test
    void transactionsAndGroupsOutliveTheBrokerThatTheyBeganWith() throws Exception {
        BrokerProcess first = broker();
        BrokerProcess second = broker("--peer", first.gossipAddress()).inJvm();
        BrokerProcess third = broker("--peer", first.gossipAddress()).inJvm();
        first.start();
        try (Shop shop =
                new Shop(String.join(",", first.address(), second.address(), third.address()))) {
            shop.createTopic(1);
            var till = shop.producer("till");
            begin(till, "aborted").abortTransaction();
            shop.sendOffset(begin(till, "open"), 5);
            shop.commitOffset("plain", 7);

            second.start();
            third.start();
            for (String topic : List.of("__transaction_state", "__consumer_offsets")) {
                Await.until(
                        Shop.LIMIT, "three copies of " + topic, () -> shop.leastInSync(topic) == 3);
            }
            move(shop, 0, List.of(2, 3));
            move(shop, 1, List.of(3, 2));
            move(shop, 2, List.of(1, 2, 3));
            awaitThreeVoters(second);
            awaitThreeVoters(third);
            first.kill9();

            shop.assertCommitted();
            till.commitTransaction();
            begin(till, "later").commitTransaction();
            shop.assertCommitted("open", "later");
            assertThat(shop.stableOffset()).isEqualTo(5);
            assertThat(shop.stableOffset("plain")).isEqualTo(7);
            shop.commitOffset("plain", 8);
            assertThat(shop.stableOffset("plain")).isEqualTo(8);
        }
    }

    private static void awaitThreeVoters(TestBroker broker) {
        String request = "{\"id\":1,\"type\":\"DescribeCluster\"}";
        Pattern voter = Pattern.compile("\"voter\"");
        Await.until(
                Shop.LIMIT,
                broker.address() + " to report three voters",
                () ->
                        voter.matcher(JsonRpc.call(broker.rpcPort(), request)).results().count()
                                == 3);
    }

    private static void move(Shop shop, int partition, List<Integer> replicas) throws Exception {
        shop.admin
                .alterPartitionReassignments(
                        Map.of(
                                new TopicPartition(Shop.TOPIC, partition),
                                Optional.of(new NewPartitionReassignment(replicas))))
                .all()
                .get();
        Await.until(
                Shop.LIMIT,
                "the move to " + replicas,
                () -> shop.admin.listPartitionReassignments().reassignments().get().isEmpty());
    }
}
