package io.mlog.broker.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.model.TopicId;
import io.mlog.storage.file.DeferredLogs;
import io.mlog.storage.memory.MemoryFileStore.Crash;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** While the metadata version is held, a deletion leaves nothing that 0.3.0 does not know. */
final class HeldVersionDeletionTest extends OneOfThreeBrokers {
    HeldVersionDeletionTest() {
        metadataVersion = MetadataLevel.KEPT_TOPICS - 1;
    }

    /** A link creates its copies with the IDs of their sources. */
    @Test
    void aNewPartitionGetsItsFilesAtOnce() {
        create("orders", ORDERS_ID, List.of(List.of(1)));
        disk = disk.crash(Crash.POWER, new Random(1));

        assertThat(disk.exists(directory.root().resolve("orders-0/" + "0".repeat(20) + ".log")))
                .isTrue();
        assertThat(disk.exists(directory.root().resolve(DeferredLogs.FILE))).isFalse();
    }

    @Test
    void noLogIsKeptIfItsTopicIdIsUsedAgainDuringTheDeletion() throws IOException {
        List<List<Integer>> replicas = Collections.nCopies(300, List.of(1));
        create("orders", ORDERS_ID, replicas);
        betweenSteps.add(() -> {
            submit(
                    new MetadataCommand.CreateTopic(
                            "orders", ORDERS_ID, -1, -1, replicas, Map.of()));
            reconciler.published(metadata.image());
        });
        submit(new MetadataCommand.DeleteTopic("orders", TopicId.ZERO));

        act();

        assertThat(hosted.all()).hasSize(300);
        assertThat(directory.kept().list()).isEmpty();
    }
}
