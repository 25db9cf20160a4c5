package io.mlog.broker.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.storage.file.CheckedFile;
import io.mlog.storage.file.DeferredLogs;
import io.mlog.storage.file.FileKind;
import io.mlog.storage.memory.MemoryFileStore.Crash;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** What a broker writes for a small change while it has many partitions without records. */
final class UnusedPartitionsTest {
    private static final int UNUSED = 1000;
    private static final List<List<Integer>> ONE = List.of(List.of(1));

    @Nested
    final class NewestVersion extends OneOfThreeBrokers {
        @Test
        void aSmallChangeWritesFewerBytesThanThereArePartitions() throws IOException {
            create("unused", new TopicId(1, 1), Collections.nCopies(UNUSED, List.of(1)));
            checkpoint();
            restart(Crash.POWER, 10);
            act();
            checkpoint();

            assertCheap("a new topic", () -> create("orders", ORDERS_ID, ONE));
            assertCheap(
                    "an added partition",
                    () -> submit(new MetadataCommand.CreatePartitions("orders", 2, ONE)));
            assertCheap(
                    "a first record",
                    () -> {
                        append(decided().leaderEpoch());
                        hosted(ORDERS).log().flush();
                    });
            assertCheap(
                    "a deletion",
                    () -> submit(new MetadataCommand.DeleteTopic("orders", TopicId.ZERO)));
            assertThat(hosted.all().size()).isEqualTo(UNUSED);
        }

        private void assertCheap(String what, Runnable change) throws IOException {
            long before = disk.writtenBytes();
            change.run();
            act();
            checkpoint();
            assertThat(disk.writtenBytes() - before).as(what).isBetween(1L, (long) UNUSED);
        }

        private void checkpoint() throws IOException {
            Map<TopicPartition, Long> highWatermarks = new HashMap<>();
            hosted.all()
                    .forEach(each -> highWatermarks.put(each.name(), each.log().flushedOffset()));
            directory.writeCheckpoints(highWatermarks);
        }
    }

    @Nested
    final class HeldVersion extends OneOfThreeBrokers {
        HeldVersion() {
            metadataVersion = MetadataLevel.DEFERRED_CHANGES - 1;
        }

        @Test
        void theListKeepsTheFormatOfThePreviousRelease() throws IOException {
            create("unused", new TopicId(1, 1), Collections.nCopies(UNUSED, List.of(1)));

            Path list = directory.root().resolve(DeferredLogs.FILE);
            assertThat(CheckedFile.read(disk, list, FileKind.DEFERRED_LOGS).getInt())
                    .isEqualTo(UNUSED);
        }
    }
}
