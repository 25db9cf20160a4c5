package io.mlog.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.mlog.admin.why.Why;
import io.mlog.client.AdminClient;
import io.mlog.client.why.GroupOverview;
import io.mlog.client.why.HoldingTransaction;
import io.mlog.fixtures.rpc.FakeBroker;
import io.mlog.fixtures.rpc.FakeLogs;
import io.mlog.model.ErrorCode;
import io.mlog.model.HostPort;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.AbortInPartition;
import io.mlog.protocol.DescribeCluster;
import io.mlog.protocol.DescribeGroup;
import io.mlog.protocol.DescribeTopic;
import io.mlog.protocol.ErrorResponse;
import io.mlog.protocol.FindTopicLeader;
import io.mlog.protocol.ListTransactions;
import io.mlog.protocol.RpcResponse;
import io.mlog.protocol.TransactionStatus;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** What the admin client concludes from the answers of a leader and a coordinator. */
class HoldingTransactionsTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final List<TopicPartition> ALL =
            List.of(new TopicPartition("__transaction_state", 0));
    private static final DescribeTopic.OpenTransaction OPEN =
            new DescribeTopic.OpenTransaction(7, 4, 1_000);

    private volatile List<DescribeTopic.OpenTransaction> open = List.of(OPEN);

    @Test
    void oneThatNoCoordinatorHasInThisPartitionIsAborted() throws IOException {
        assertThat(
                        abort(() ->
                                new ListTransactions.Response(
                                        List.of(status("Ongoing", new TopicPartition("orders", 1))),
                                        0,
                                        ALL)))
                .isEqualTo("aborted");
    }

    @Test
    void oneThatACoordinatorMayKnowIsLeftAlone() throws IOException {
        assertThat(abort(() -> new ListTransactions.Response(List.of(), 0, List.of())))
                .contains("no coordinator responded for partition [0]");
        assertThat(abort(() -> new ListTransactions.Response(List.of(), 3, ALL)))
                .contains("omitted 3 transactions");
        assertThat(
                        abort(() ->
                                new ListTransactions.Response(
                                        List.of(status("PrepareCommit", ORDERS)), 0, ALL)))
                .contains(
                        "The transaction is committed, but its marker has not been written to orders-0",
                        "--id 'the till'");
    }

    @Test
    void whoMayNotSeeTheCoordinatorsTopicAsksEveryNodeAndIsToldOfTheGap() throws IOException {
        try (FakeBroker broker = new FakeBroker(new FakeLogs());
                AdminClient admin = AdminClient.connect(broker.address().toString())) {
            var node =
                    new DescribeCluster.Node(
                            "node-1",
                            1,
                            broker.address(),
                            "up",
                            "1",
                            List.of(),
                            0,
                            0,
                            0,
                            OptionalLong.empty(),
                            Optional.of(List.of()),
                            false);
            broker.script(request ->
                    new FakeBroker.Verdict.Answer(
                            switch (request) {
                                case DescribeCluster.Request _ ->
                                        new DescribeCluster.Response(
                                                "c",
                                                List.of(node),
                                                new DescribeCluster.Raft(
                                                        Optional.empty(), 1, List.of()),
                                                Optional.empty());
                                case ListTransactions.Request _ ->
                                        new ListTransactions.Response(
                                                List.of(status("Ongoing", ORDERS)), 0, ALL);
                                default ->
                                        ErrorResponse.of(
                                                ErrorCode.TOPIC_AUTHORIZATION_FAILED, "no");
                            }));
            assertThat(admin.listTransactions(false))
                    .asString()
                    .contains("the till", "requires DESCRIBE");
        }
    }

    @Test
    void oneThatEndsBetweenTheQuestionsDoesNotHang() throws IOException {
        assertThat(
                        abort(() -> {
                            open = List.of();
                            return new ListTransactions.Response(List.of(), 0, ALL);
                        }))
                .contains("no open transaction was found");
    }

    @Test
    void aMemberThatStandsAtATransactionIsNotBlamed() {
        DescribeGroup.Response group =
                new DescribeGroup.Response(
                        "g",
                        "node-1",
                        "consumer",
                        "Stable",
                        "consumer",
                        1,
                        "",
                        List.of(
                                new DescribeGroup.Member(
                                        "m", Optional.empty(), "app", "host", 1, List.of(ORDERS))),
                        List.of(new DescribeGroup.Offset(ORDERS, 4, 0)),
                        List.of());
        GroupOverview held =
                new GroupOverview(group, Map.of(ORDERS, 9L), Set.of(), Set.of(ORDERS), Map.of());
        HoldingTransaction holding =
                new HoldingTransaction(
                        ORDERS, OPEN, Optional.of(status("Ongoing", ORDERS)), List.of());

        assertThat(String.join(" ", Why.group(held, List.of(holding), 31_000)))
                .contains(
                        "'the till'",
                        "started at offset 4 at 1970-01-01T00:00:01Z (30 s ago)",
                        "times out at 1970-01-01T00:01:01Z (in 30 s)")
                .doesNotContain("is not polling");
    }

    private static TransactionStatus status(String state, TopicPartition partition) {
        return new TransactionStatus(
                "the till",
                "node-1",
                state,
                7,
                0,
                OptionalLong.of(1_000),
                60_000,
                List.of(partition));
    }

    private String abort(Supplier<RpcResponse> listed) throws IOException {
        try (FakeBroker broker = new FakeBroker(new FakeLogs());
                AdminClient admin = AdminClient.connect(broker.address().toString())) {
            broker.script(request ->
                    new FakeBroker.Verdict.Answer(
                            switch (request) {
                                case DescribeTopic.Request asked ->
                                        topic(asked.topic(), broker.address());
                                case ListTransactions.Request _ -> listed.get();
                                case AbortInPartition.Request _ -> new AbortInPartition.Response(7);
                                default -> new FindTopicLeader.Response("node-1", broker.address());
                            }));
            Throwable refusal = catchThrowable(() -> admin.abortHangingTransaction(ORDERS, 4));
            assertThat(broker.received(AbortInPartition.Request.class))
                    .hasSize(refusal == null ? 1 : 0);
            return refusal == null ? "aborted" : refusal.toString();
        }
    }

    private DescribeTopic.Response topic(String name, HostPort leader) {
        DescribeTopic.Log log =
                new DescribeTopic.Log(
                        0,
                        9,
                        9,
                        9,
                        100,
                        1,
                        List.of(),
                        true,
                        Optional.empty(),
                        List.of(),
                        OptionalLong.of(4),
                        open,
                        Optional.empty());
        List<String> nodes = List.of("node-1");
        return new DescribeTopic.Response(
                name,
                new TopicId(1, 2),
                1,
                List.of(),
                List.of(
                        new DescribeTopic.Partition(
                                0,
                                Optional.of("node-1"),
                                Optional.of(leader),
                                0,
                                nodes,
                                nodes,
                                Optional.of(log),
                                List.of(),
                                List.of())),
                Optional.empty());
    }
}
