package io.mlog.partitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.Acks;
import io.mlog.model.ErrorCode;
import io.mlog.storage.memory.MemoryFileStore.Crash;
import io.mlog.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Each of three segments has one record. The first segment of the third replica is corrupt. */
class CorruptReplicaTest extends ThreeReplicas {
    private static final Path DIRECTORY = Path.of("/data/orders-0");

    @BeforeEach
    void corruptTheThirdReplica() {
        all(1, 1, 1, 1, 3);
        for (String value : List.of("a", "b", "c")) {
            leader.produce(Acks.ALL, value);
            leader.flush();
            third.catchUpWith(leader);
            assertThat(leader.answer().error()).isEqualTo(ErrorCode.NONE);
            leader.partition.log().roll();
            third.partition.log().roll();
        }
        third.damage();
    }

    @Test
    void aRecordThatIsCorruptOnTheLeaderSurvivesTheRebuild() throws IOException {
        ByteBuffer intact = third.content(new SegmentFiles(DIRECTORY, 1).log());
        leader.disk.flipBit(new SegmentFiles(DIRECTORY, 1).log(), 40, 2);
        all(2, 2, 1, 1);

        for (int i = 0; i < 5; i++) {
            third.fetchFrom(leader);
            third.flush();
            time.pass(1000); // The follower pauses after a corrupt response.
        }

        assertThat(third.log()).containsExactly("0=a");
        assertThat(keptAfterCleanup()).containsExactly(kept(1), kept(2));
        third.crash(Crash.POWER);
        assertThat(third.content(kept(1))).isEqualTo(intact);
    }

    @Test
    void anOldSegmentIsDeletedOnlyWhenItsNewCopyIsDurable() throws IOException {
        all(2, 2, 1, 1);

        third.fetchFrom(leader);
        assertThat(third.logEnd()).isPositive();
        assertThat(keptAfterCleanup()).containsExactly(kept(0), kept(1), kept(2));

        third.flush();
        third.catchUpWith(leader);
        assertThat(third.log()).containsExactly("0=a", "1=b", "2=c");
        assertThat(keptAfterCleanup()).isEmpty();
    }

    @Test
    void otherRecordsAtTheSameOffsetsDoNotReplaceTheOldSegments() throws IOException {
        second.image(2, 2, 2, 1, 2);
        third.image(2, 2, 2, 1, 2);
        produce(second, "x", "y", "z");

        third.catchUpWith(second);

        assertThat(third.log()).containsExactly("0=x", "1=y", "2=z");
        assertThat(keptAfterCleanup()).containsExactly(kept(0), kept(1), kept(2));
    }

    @Test
    void oldSegmentsBelowTheLogStartOffsetAreDeleted() throws IOException {
        all(2, 2, 1, 1);
        leader.partition.log().advanceLogStart(2);

        third.catchUpWith(leader);

        assertThat(third.log()).containsExactly("2=c");
        assertThat(keptAfterCleanup()).isEmpty();
    }

    private List<Path> keptAfterCleanup() throws IOException {
        third.partition.maintenance().clean();
        return third.disk.list(DIRECTORY).stream()
                .filter(SegmentFiles::isCutFile)
                .sorted()
                .toList();
    }

    private static Path kept(long baseOffset) {
        return DIRECTORY.resolve(SegmentFiles.digits(baseOffset) + "-cut-1.log");
    }
}
