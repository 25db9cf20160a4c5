package io.mlog.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.client.AdminClient;
import io.mlog.client.ConnectionConfig;
import io.mlog.fixtures.rpc.FakeBroker;
import io.mlog.fixtures.rpc.FakeLogs;
import io.mlog.model.ErrorCode;
import io.mlog.protocol.DescribeCluster;
import io.mlog.protocol.DescribeLoad;
import io.mlog.protocol.Diagnose;
import io.mlog.protocol.ErrorResponse;
import io.mlog.protocol.Finding;
import io.mlog.protocol.RecordFilter;
import io.mlog.protocol.RpcRequest;
import io.mlog.protocol.RpcResponse;
import io.mlog.protocol.Search;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What a look into the cluster says when a broker answers only in part. */
class InspectorTest {
    private static final Search.Span ALL = new Search.Span(0, 0, 10, OptionalLong.empty());
    private static final Search.Response NOT_LED =
            new Search.Response(List.of(), List.of(), false, false);

    private final FakeBroker broker = new FakeBroker(new FakeLogs());
    private final AdminClient admin =
            AdminClient.connect(
                    ConnectionConfig.builder().addresses(List.of(broker.address())).build());

    InspectorTest() throws IOException {}

    @AfterEach
    void close() throws IOException {
        admin.close();
        broker.close();
    }

    @Test
    void aSearchAsksAgainForAPartitionWhoseLeaderHasJustChanged() {
        Search.Span rest = new Search.Span(0, 0, 4, OptionalLong.of(1));
        answer(_ ->
                broker.received(Search.Request.class).size() == 1
                        ? NOT_LED
                        : new Search.Response(List.of(), List.of(rest), false, false));

        SearchProgress search = step();

        assertThat(search.missed()).isEmpty();
        assertThat(search.spans()).containsExactly(rest);
    }

    @Test
    void aSearchNamesThePartitionThatNobodyLeadsAndEnds() {
        answer(_ -> NOT_LED);

        SearchProgress search = step();

        assertThat(search.missed()).containsOnlyKeys(0);
        assertThat(search.done()).isTrue();
    }

    @Test
    void aSurveyWithoutItsGroupsDoesNotSayThatAllIsWell() {
        answer(request ->
                switch (request) {
                    case DescribeLoad.Request _ -> new DescribeLoad.Response(List.of());
                    case Diagnose.Request _ -> new Diagnose.Response(List.of());
                    default -> ErrorResponse.of(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, "loading");
                });

        assertThat(new Inspector(admin).survey().findings())
                .extracting(Finding::cause)
                .containsExactly("GROUPS_UNKNOWN");
    }

    private SearchProgress step() {
        SearchProgress begun =
                new SearchProgress(
                        "orders",
                        RecordFilter.ALL,
                        List.of(),
                        List.of(ALL),
                        List.of(),
                        Map.of(),
                        false);
        return new Inspector(admin).searchOn(begun, 10, OptionalInt.empty());
    }

    private void answer(Function<RpcRequest<?>, RpcResponse> answers) {
        DescribeCluster.Node node =
                new DescribeCluster.Node(
                        "node-1",
                        1,
                        broker.address(),
                        "up",
                        "0.2.0",
                        List.of("broker"),
                        1,
                        1,
                        0,
                        OptionalLong.empty(),
                        Optional.empty(),
                        false);
        DescribeCluster.Response cluster =
                new DescribeCluster.Response(
                        "cluster",
                        List.of(node),
                        new DescribeCluster.Raft(Optional.of("node-1"), 1, List.of("node-1")),
                        Optional.empty());
        broker.script(request ->
                new FakeBroker.Verdict.Answer(
                        request instanceof DescribeCluster.Request
                                ? cluster
                                : answers.apply(request)));
    }
}
