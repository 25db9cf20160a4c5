package io.mlog.broker.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.storage.memory.MemoryFileStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Two topics differ only in letter case, on a disk that ignores case, during a held upgrade. */
class HeldDirectoryNamesTest extends OneOfThreeBrokers {
    private static final TopicPartition SECOND = new TopicPartition("Orders", 0);

    HeldDirectoryNamesTest() {
        disk = new MemoryFileStore(time::millis, true);
        metadataVersion = MetadataLevel.TIERED_STORAGE;
        brokerVersion = "1+level" + MetadataLevel.NEWEST;
    }

    @BeforeEach
    void createBoth() {
        create(ORDERS.topic(), ORDERS_ID, List.of(List.of(1)));
        append(0);
        create(SECOND.topic(), new TopicId(9, 9), List.of(List.of(1)));
    }

    @Test
    void noDirectoryIsCreatedThatTheOldReleaseCannotOpen() throws IOException {
        reconciler.openAgain();

        assertThat(disk.list(Path.of("/data"))).noneMatch(path -> path.toString().contains("+"));
        assertThat(hosted(ORDERS).log().logEndOffset()).isEqualTo(1);
        assertThat(hosted.unopened())
                .singleElement()
                .satisfies(replica -> {
                    assertThat(replica.name()).isEqualTo(SECOND);
                    assertThat(replica.reason()).contains("Orders-0", "finish-upgrade");
                });
    }

    @Test
    void theSecondTopicIsOpenedWhenTheUpgradeIsFinished() {
        submit(new MetadataCommand.RaiseLevel(MetadataLevel.SAFEGUARDS));
        act();

        assertThat(hosted.unopened()).isEmpty();
        assertThat(hosted(SECOND).log().logEndOffset()).isZero();
        assertThat(hosted(ORDERS).log().logEndOffset()).isEqualTo(1);
    }
}
