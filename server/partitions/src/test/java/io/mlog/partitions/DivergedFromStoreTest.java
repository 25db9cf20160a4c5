package io.mlog.partitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.TestSettings;
import io.mlog.storage.memory.MemoryFileStore.Crash;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** R14 for a former leader that returns after its successor has uploaded other records. */
@ParameterizedClass(name = "elected: {0}")
@ValueSource(booleans = {false, true})
class DivergedFromStoreTest extends ThreeReplicas {
    private static final int REMOTE_END = 8;

    /** Whether the former leader returns as the leader, or as a follower. */
    @Parameter boolean elected;

    @ParameterizedTest
    @CsvSource({"0, 1", "0, 5", "1, 7", "2, 3", "3, 7", "6, 7", "0, 8", "0, 11"})
    void committedRecordsAreSavedFromTheDivergence(int common, int end) throws IOException {
        diverge(common, end, true);
        ByteBuffer lost = recordsFrom(common);

        comeBack();

        assertThat(leader.partition.takeLostRecords()).isEqualTo(end - common);
        leader.crash(Crash.POWER);
        assertThat(leader.savedFiles()).containsExactly(lost);
    }

    @ParameterizedTest
    @ValueSource(ints = {4, REMOTE_END})
    void onlyTheRecordsAfterTheDeletedOffsetsAreSaved(int start) throws IOException {
        diverge(0, 11, true);
        tier.deleteBefore(start);
        ByteBuffer lost = recordsFrom(start);

        comeBack();

        assertThat(leader.savedFiles()).containsExactly(lost);
        assertThat(leader.partition.takeLostRecords()).isEqualTo(11 - start);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 6})
    void uploadedAndUncommittedRecordsAreNotSaved(int end) throws IOException {
        diverge(3, end, false);

        comeBack();

        assertThat(leader.savedFiles()).isEmpty();
        assertThat(leader.partition.takeLostRecords()).isZero();
    }

    @Test
    void allRecordsAreSavedIfACorruptObjectPreventsTheComparison() throws IOException {
        diverge(3, 3, true);
        tier.corruptAt = 2;
        ByteBuffer all = recordsFrom(0);

        comeBack();

        assertThat(leader.savedFiles()).containsExactly(all);
        assertThat(leader.partition.takeLostRecords()).isZero();
    }

    @Test
    void aMissingObjectDoesNotHideAnEarlierDivergence() throws IOException {
        diverge(2, 7, true);
        tier.missingFrom = 5;
        ByteBuffer lost = recordsFrom(2);
        ByteBuffer missing = recordsFrom(5);

        comeBack();

        assertThat(leader.savedFiles()).containsExactlyInAnyOrder(lost, missing);
    }

    @Test
    void localRetentionStopsAtTheDivergence() throws IOException {
        diverge(3, 7, true);
        ByteBuffer lost = recordsFrom(3);
        Map<String, String> configs =
                Map.of("remote.storage.enable", "true", "local.retention.bytes", "1");
        leader.partition.update(new PartitionSettings(TestSettings.of(configs)), leader.config);

        for (int round = 0; round < 3; round++) {
            leader.partition.maintenance().clean();
            tier.work();
            time.pass(1000);
        }

        assertThat(leader.log()).containsExactly("3=old", "4=old", "5=old", "6=old");
        comeBack();
        assertThat(leader.savedFiles()).containsExactly(lost);
    }

    /** Broker 1 writes up to {@code end}. Broker 2 is elected with {@code common} records. */
    private void diverge(int common, int end, boolean committed) {
        leader.image(1, 1, 1, 1, 1);
        fill(leader, common, "common");
        if (common > 0) {
            second.partition.log().appendAsFollower(recordsFrom(0), time.millis());
        }
        if (!committed) {
            leader.image(1, 1, 2, 1, 1, 2);
        }
        fill(leader, end, "old");
        assertThat(leader.hw()).isEqualTo(committed ? end : common);

        second.image(2, 2, 3, 1, 2);
        fill(second, REMOTE_END, "new");
        tier.upload(second, REMOTE_END);
        second.partition.log().advanceLogStart(REMOTE_END);
    }

    private void fill(Node node, int end, String value) {
        while (node.logEnd() < end) {
            node.partition.log().roll();
            produce(node, value);
        }
    }

    private void comeBack() {
        if (elected) {
            leader.image(1, 3, 4, 1, 1);
        } else {
            leader.image(2, 2, 3, 1, 2).fetchFrom(second);
        }
        tier.work();
        assertThat(leader.log()).isEmpty();
        assertThat(leader.logEnd()).isEqualTo(REMOTE_END);
    }

    private ByteBuffer recordsFrom(long offset) {
        ByteBuffer records = ByteBuffer.allocate(4096);
        for (long next = offset; next < leader.logEnd(); next++) {
            records.put(Node.bytes(leader.partition.log().read(next, 1, next + 1, true)));
        }
        return records.flip();
    }
}
