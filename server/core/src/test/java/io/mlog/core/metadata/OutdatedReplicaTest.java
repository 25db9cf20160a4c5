package io.mlog.core.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The only in-sync replica returns, and a follower has 120 records, of which 100 are committed. */
class OutdatedReplicaTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "an old copy, 11, 0, 10, 10, 2",
        "all committed records, 11, 0, 100, 0, 1",
        "records of a later epoch, 11, 1, 10, 10, 1",
        "records after a corrupt batch, 11, 0, 10, 150, 1",
        "an older metadata version, 10, 0, 10, 10, 1"
    })
    void theFollowerLeadsOnlyIfItWouldLoseCommittedRecords(
            String state, int level, int lastEpoch, long end, long highWatermark, int leader) {
        Commands cluster =
                Commands.clusterOf(2, level).withTopic(Map.of("min.insync.replicas", "1"), 1, 2);
        cluster.inSync("t", 0, 1);
        cluster.restart(1);
        cluster.tell(2, 0, 120, 100);
        assertThat(cluster.shown("t", 0)).contains("leader none");

        cluster.unfence(1);
        cluster.tell(1, lastEpoch, end, highWatermark);

        assertThat(cluster.shown("t", 0)).as(state).contains("leader " + leader);
    }
}
