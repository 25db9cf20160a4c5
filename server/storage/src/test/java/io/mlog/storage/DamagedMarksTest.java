package io.mlog.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.storage.log.PartitionLog;
import io.mlog.storage.log.ProducerState;
import io.mlog.storage.memory.MemoryFileStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Small files that are damaged or gone, and what the rest of the directory knows of them. */
class DamagedMarksTest {
    private static final Path ROOT = Path.of("/srv/mlog");

    private MemoryFileStore store = new MemoryFileStore(() -> 0);

    private DataDirectory openAt(long nowMs) throws IOException {
        Clock clock = Clock.fixed(Instant.ofEpochMilli(nowMs), ZoneOffset.UTC);
        return DataDirectory.open(store, ROOT, 0, clock, new Random(nowMs));
    }

    private static PartitionLog create(DataDirectory directory, String topic, int id)
            throws IOException {
        return directory.createLog(
                new TopicPartition(topic, 0), new TopicId(1, id), Disk.SMALL, ProducerState.NONE);
    }

    @Test
    void aDamagedIdentityIsMadeAnewFromItsCopyAndTheOtherWayRound() throws IOException {
        DirectoryIdentity mine;
        try (DataDirectory directory = openAt(1)) {
            mine = directory.claim("cluster-a", "node-1");
        }
        for (String name : List.of("identity", "identity.copy", "identity")) {
            store.flipBit(ROOT.resolve(name), 18, 0);
            try (DataDirectory directory = openAt(2)) {
                assertThat(directory.identity()).as("damaged %s", name).contains(mine);
            }
        }
        store.flipBit(ROOT.resolve("identity"), 18, 0);
        store.flipBit(ROOT.resolve("identity.copy"), 18, 0);
        assertThatThrownBy(() -> openAt(2))
                .hasMessageContaining("/srv/mlog/identity at position 12: expected checksum")
                .hasMessageContaining("restore the file");
    }

    /** As one that was written by an earlier build. */
    @Test
    void anIdentityWithoutACopyGetsOne() throws IOException {
        DirectoryIdentity mine;
        try (DataDirectory directory = openAt(1)) {
            mine = directory.claim("cluster-a", "node-1");
        }
        store.delete(ROOT.resolve("identity.copy"));
        openAt(2).close();
        store.flipBit(ROOT.resolve("identity"), 18, 0);
        try (DataDirectory directory = openAt(3)) {
            assertThat(directory.identity()).contains(mine);
        }
    }

    @Test
    void aDamagedBootEpochIsMadeAnewAndStillRisesAfterACleanStop() throws IOException {
        for (boolean clean : new boolean[] {true, false}) {
            store = new MemoryFileStore(() -> 0);
            DataDirectory first = openAt(500);
            if (clean) {
                first.closeCleanly(Map.of());
            } else {
                first.close();
            }
            store.flipBit(ROOT.resolve("boot-epoch"), 18, 0);

            try (DataDirectory directory = openAt(clean ? 20 : 501)) {
                assertThat(directory.brokerEpoch()).as("clean: %s", clean).isEqualTo(501);
            }
        }
    }

    @Test
    void damagedAndMissingPartitionMetadataIsMadeAnewWithTheTopicsId() throws IOException {
        TopicPartition orders = new TopicPartition("orders", 0);
        Path file = ROOT.resolve("orders-0/partition.metadata");
        try (DataDirectory directory = openAt(1)) {
            create(directory, "orders", 2);
            create(directory, "lines", 3);
            directory.writeCheckpoints(Map.of(orders, 0L));
        }
        List<FoundPartition> all;
        try (DataDirectory directory = openAt(2)) {
            all = directory.found();
            assertThat(all).hasSize(2);
        }
        for (int at = 0; at < 38; at++) {
            store.flipBit(file, at, at % 8);
            try (DataDirectory directory = openAt(3)) {
                assertThat(directory.found()).as("byte %d", at).isEqualTo(all);
            }
        }
        store.delete(file);
        try (DataDirectory directory = openAt(4)) {
            assertThat(directory.found()).isEqualTo(all);
        }
        assertThat(PartitionDirectories.readName(store, file).topicId())
                .isEqualTo(new TopicId(1, 2));
    }

    @Test
    void recordsWhoseTopicsIdNothingKnowsAreTakenOverByTheNextPartitionOfThatName()
            throws IOException {
        try (DataDirectory directory = openAt(1)) {
            PartitionLog log = create(directory, "orders", 2);
            log.append(Batches.batch(0, "a", "b", "c"), 0, 0);
            log.flush();
        }
        store.flipBit(ROOT.resolve("orders-0/partition.metadata"), 20, 0);
        try (DataDirectory directory = openAt(2)) {
            assertThat(directory.found()).isEmpty();
            assertThat(create(directory, "orders", 2).logEndOffset()).isEqualTo(3);
        }
    }

    @Test
    void anIdentityThatIsGoneIsMadeAnewFromItsCopyOrTheMetadata() throws IOException {
        DirectoryIdentity mine;
        try (DataDirectory directory = openAt(1)) {
            mine = directory.claim("cluster-a", "node-1");
            create(directory, "orders", 2);
        }
        store.delete(ROOT.resolve("identity"));
        try (DataDirectory directory = openAt(2)) {
            assertThat(directory.identity()).contains(mine);
        }
        store.delete(ROOT.resolve("identity"));
        store.delete(ROOT.resolve("identity.copy"));
        assertThatThrownBy(() -> openAt(3))
                .hasMessageContaining("contains partitions, but the file identity is missing");
        try (DataDirectory directory =
                DataDirectory.open(
                        store,
                        ROOT,
                        () -> Optional.of(mine),
                        0,
                        Clock.systemUTC(),
                        new Random(4))) {
            assertThat(directory.identity()).contains(mine);
        }
        try (DataDirectory directory = openAt(5)) {
            assertThat(directory.identity()).as("written down").contains(mine);
        }
    }
}
