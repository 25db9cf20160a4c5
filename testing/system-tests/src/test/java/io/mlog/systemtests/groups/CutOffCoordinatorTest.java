package io.mlog.systemtests.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.faults.FaultyCluster;
import io.mlog.systemtests.harness.JsonRpc;
import java.nio.file.Path;
import java.time.Duration;
import java.util.OptionalLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A coordinator that the others do not reach any more, and clients do. */
class CutOffCoordinatorTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    /** A group of partition 0. */
    private static final String GROUP = "h";

    @TempDir private Path folder;
    private FaultyCluster cluster;

    @BeforeEach
    void startCluster() throws Exception {
        cluster = FaultyCluster.in(folder, 3);
        cluster.start();
    }

    @AfterEach
    void endCluster() throws Exception {
        cluster.close();
    }

    @Test
    @Timeout(180)
    void aCommittedOffsetNeverGoesBack() throws Exception {
        call(1, "{\"id\":1,\"type\":\"CreateTopic\",\"topic\":\"orders\"}");
        Await.until(LIMIT, "the first commit", () -> commitsAnywhere(1));
        cluster.awaitConverged();
        int old = awaitCoordinatorWithOffset(1);

        cluster.network().isolate(old);
        Await.until(LIMIT, "a commit elsewhere", () -> commitsAnywhere(2));

        assertThat(call(old, fetch())).contains("COORDINATOR_NOT_AVAILABLE");
        cluster.network().heal();
        Await.until(LIMIT, "the old one to know", () -> !call(old, fetch()).contains("AVAILABLE"));
        assertThat(committed(old)).isIn(OptionalLong.empty(), OptionalLong.of(2));
    }

    /** Errors are retried, but the first successful response must have the offset. */
    private int awaitCoordinatorWithOffset(long offset) {
        int[] node = new int[1];
        String[] response = {""};
        Await.until(
                LIMIT,
                "an offset from the coordinator",
                () -> {
                    node[0] = cluster.view().leader(1, "__consumer_offsets", 0).orElseThrow();
                    response[0] = call(node[0], fetch());
                    return response[0].contains("FetchOffsetResponse");
                });
        assertThat(JsonRpc.number(response[0], "offset")).hasValue(offset);
        return node[0];
    }

    private boolean commitsAnywhere(long offset) throws Exception {
        for (int node : cluster.nodes()) {
            String answer =
                    call(
                            node,
                            "{\"id\":1,\"type\":\"CommitOffset\",\"topic\":\"orders\",\"partition\":0,\"consumerId\":\"%s\",\"offset\":%d}"
                                    .formatted(GROUP, offset));
            if (answer.contains("CommitOffsetResponse")) {
                return true;
            }
        }
        return false;
    }

    private OptionalLong committed(int node) throws Exception {
        return JsonRpc.number(call(node, fetch()), "offset");
    }

    private static String fetch() {
        return "{\"id\":1,\"type\":\"FetchOffset\",\"topic\":\"orders\",\"partition\":0,\"consumerId\":\"%s\"}"
                .formatted(GROUP);
    }

    private String call(int node, String request) throws Exception {
        return JsonRpc.call(cluster.node(node).rpcPort(), request);
    }
}
