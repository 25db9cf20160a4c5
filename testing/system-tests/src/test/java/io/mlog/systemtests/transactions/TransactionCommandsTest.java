package io.mlog.systemtests.transactions;

import static io.mlog.systemtests.transactions.Shop.begin;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.admin.Inspector;
import io.mlog.client.AdminClient;
import io.mlog.client.TransactionList;
import io.mlog.fixtures.Await;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.ListOffsets;
import io.mlog.protocol.TransactionStatus;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.TestBroker;
import io.mlog.systemtests.harness.TestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.KafkaException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Our own clients and commands, around the transactions of Kafka's producer. */
@Timeout(400)
class TransactionCommandsTest {
    private static final TopicPartition FIRST = new TopicPartition(Shop.TOPIC, 0);
    private static final String READ = "consumer connect --topic orders --partition 0 --until-end ";
    private static final String LABELS = "partition=\"0\",topic=\"orders\"} ";

    @TempDir private Path folder;

    @Test
    void readersSeeWhatIsCommittedAndAreToldWhatHoldsThemBack() throws Exception {
        try (TestBroker broker = TestBroker.in(folder)) {
            broker.start();
            try (Shop shop = new Shop(broker.address());
                    AdminClient admin = AdminClient.connect(broker.address())) {
                shop.createTopic(1);
                assertThat(admin.listTransactions(true))
                        .isEqualTo(new TransactionList(List.of(), List.of()));
                assertThat(broker.http("/metrics").body()).doesNotContain("mlog_last_stable");
                var till = shop.producer("till");
                begin(till, "a").commitTransaction();
                begin(till, "undone").abortTransaction();
                begin(till, "b").commitTransaction();
                begin(till, "undone").abortTransaction();
                begin(till, "open");
                admin.commitOffset("g", FIRST, 5);

                assertThat(mlog(broker, READ + "--from-beginning").lines())
                        .containsExactly("a", "b");
                assertThat(mlog(broker, READ + "--offset -1").lines()).containsExactly("b");
                assertThat(mlog(broker, READ + "--offset -3 --uncommitted").lines())
                        .containsExactly("b", "undone", "open");
                assertThat(admin.fetch(FIRST, 1).orElseThrow().offset()).isEqualTo(4);
                assertThat(admin.fetch(FIRST, 5)).isEmpty();
                mlog(broker, "group seek --group late --topic orders --end");
                assertThat(admin.committedOffset("late", FIRST)).hasValue(8);
                assertThat(mlog(broker, "topic describe --topic orders"))
                        .contains("last stable offset 8");
                assertThat(mlog(broker, "why partition orders-0"))
                        .contains(
                                "stop at offset 8",
                                "Transaction 'till'",
                                "times out at",
                                "mlog transaction abort --id till");
                assertThat(mlog(broker, "why group g"))
                        .contains("is blocked by a transaction", "Transaction 'till'");
                assertThat(broker.http("/metrics").body())
                        .contains("mlog_last_stable_offset_lag_records{" + LABELS + "1");
                assertThat(mlog(broker, "transaction list")).containsPattern("till +Ongoing");
                assertThat(mlog(broker, "transaction describe --id till"))
                        .contains("open in orders-0, orders-1, orders-2");

                mlog(broker, "transaction abort --id till");

                assertThatThrownBy(till::commitTransaction).isInstanceOf(KafkaException.class);
                Await.until(
                        Shop.LIMIT,
                        "the markers",
                        () -> admin.listTransactions(false).transactions().isEmpty());
                assertThat(mlog(broker, "transaction list --all --output json"))
                        .contains("\"state\":\"CompleteAbort\"");
                assertThatThrownBy(() -> admin.abortTransaction("till"))
                        .hasMessageContaining("till");
                assertThat(new Inspector(admin).whyGroup("g"))
                        .contains(
                                "The group has no lag in the partitions for which it has committed offsets.");
                Await.until(
                        Shop.LIMIT,
                        "no lag",
                        () ->
                                broker.http("/metrics")
                                        .body()
                                        .contains(
                                                "mlog_group_lag_records{group=\"g\","
                                                        + LABELS
                                                        + "0"));
                admin.commitOffset("g", FIRST, 1);
                assertThat(admin.describeGroup("g").places().getFirst().lag()).hasValue(9);
            }
        }
    }

    @Test
    void aTransactionThatItsCoordinatorHasLostIsFoundAndAborted() throws Exception {
        Path data = folder.resolve("data");
        try (TestBroker broker = TestBroker.in(data)) {
            broker.start();
            try (Shop shop = new Shop(broker.address())) {
                shop.createTopic(1);
                begin(shop.producer("lost"), "hanging");
                begin(shop.producer("till"), "behind").commitTransaction();
            }
            broker.stop();
            assertThat(
                            Commands.run(Shop.LIMIT, Launch.bin("mlog", "verify", data.toString()))
                                    .ok()
                                    .out())
                    .contains("openTransaction partition=\"orders-0\"");
            int kept = "lost".hashCode() % 8;
            Files.move(data.resolve("__transaction_state-" + kept), folder.resolve("gone"));
            broker.start();

            String abort = "transaction abort --topic orders --partition 0 --offset 0";
            Await.until(
                    Shop.LIMIT,
                    "the way to end it",
                    () -> mlog(broker, "why partition orders-0").contains(abort));
            mlog(broker, abort);

            assertThat(mlog(broker, READ + "--from-beginning").lines()).containsExactly("behind");
        }
    }

    @Test
    void anyNodeOfAClusterAnswers() throws Exception {
        try (TestCluster cluster = TestCluster.in(folder, 3)) {
            cluster.start();
            try (Shop shop = new Shop(cluster.addresses());
                    AdminClient admin = AdminClient.connect(cluster.node(2).address())) {
                shop.createTopic(3);
                begin(shop.producer("till"), "kept").commitTransaction();
                List<String> ids = List.of("a", "b", "c");
                for (String id : ids) {
                    begin(shop.producer(id), "open");
                }

                Await.until(
                        Shop.LIMIT,
                        "all coordinators, and the markers of the committed transaction",
                        () -> {
                            TransactionList open = admin.listTransactions(false);
                            return open.gaps().isEmpty()
                                    && open.transactions().size() <= ids.size();
                        });
                List<TransactionStatus> listed = admin.listTransactions(false).transactions();
                assertThat(listed).extracting(TransactionStatus::transactionalId).isEqualTo(ids);
                assertThat(listed.stream().map(TransactionStatus::coordinatorNodeId).distinct())
                        .hasSizeGreaterThan(1);
                assertThat(
                                mlog(
                                                cluster.node(2),
                                                "consumer connect --topic orders --from-beginning --until-end")
                                        .lines())
                        .containsExactly("kept", "kept", "kept");
                for (TransactionStatus each : listed) {
                    assertThat(admin.describeTransaction(each.transactionalId())).isEqualTo(each);
                    admin.abortTransaction(each.transactionalId());
                }
                Await.until(
                        Shop.LIMIT,
                        "the markers",
                        () ->
                                admin.listOffset(FIRST, new ListOffsets.At.Latest())
                                                .offset()
                                                .orElseThrow()
                                        == 8);
            }
        }
    }

    private static String mlog(TestBroker broker, String words) throws Exception {
        return Commands.run(
                        Shop.LIMIT,
                        Launch.bin("mlog", words.split(" ", -1)).with("--addrs", broker.address()))
                .ok()
                .out();
    }
}
