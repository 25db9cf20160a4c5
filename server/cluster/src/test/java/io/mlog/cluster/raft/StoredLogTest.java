package io.mlog.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.cluster.raft.files.DamagedMetadataException;
import io.mlog.cluster.raft.files.RaftDirectoryCheck;
import io.mlog.cluster.raft.files.RaftFile;
import io.mlog.cluster.raft.files.RaftFileContent;
import io.mlog.cluster.raft.files.RaftFileReader;
import io.mlog.cluster.raft.files.StoredLog;
import io.mlog.core.metadata.command.MetadataCommand.AllocateProducerIds;
import io.mlog.core.metadata.image.MetadataImage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A node that was stopped three times in good order: two closed files, an open one, and snapshots
 * after the second life and after the third, the latter covering everything.
 */
@Tag("long")
class StoredLogTest {
    @TempDir static Path origin;
    @TempDir Path root;
    private static MetadataImage written = MetadataImage.EMPTY;
    private Path current;
    private MetadataImage last = written;

    @BeforeAll
    static void threeLives() throws Exception {
        try (Node node = Node.start(Node.settings(origin)).found()) {
            node.createTopic("orders");
        }
        for (String topic : List.of("lines", "bills")) {
            try (Node node = Node.start(Node.settings(origin))) {
                node.createTopic(topic);
                node.done(new AllocateProducerIds(1000));
                node.done(new AllocateProducerIds(1000));
                written = node.log.image();
            }
        }
    }

    @BeforeEach
    void aCopy() throws IOException {
        try (Stream<Path> files = Files.walk(origin)) {
            for (Path file : files.skip(1).toList()) {
                Files.copy(file, root.resolve(origin.relativize(file).toString()));
            }
        }
        current = Node.settings(root).groupDirectory();
    }

    @Test
    void aSoundLogIsLeftAsItIs() throws IOException {
        Map<Path, String> before = files();
        StoredLog.repair(current);
        assertThat(files()).isEqualTo(before);
    }

    @Test
    void anEntryTornAnywhereIsCutAndNothingBeforeIt() throws Exception {
        removeNewestSnapshot();
        Path open = logs().getLast().path();
        byte[] whole = Files.readAllBytes(open);
        int used = used(whole);
        List<RaftFileContent.Entry> entries = entries(logs().getLast());
        for (int torn = 1; torn < 60; torn++) {
            byte[] bytes = whole.clone();
            Arrays.fill(bytes, used - torn, used, (byte) 0);
            int broken = Arrays.mismatch(bytes, whole);
            long cut =
                    entries.stream()
                            .mapToLong(entry -> entry.position() + entry.sizeBytes())
                            .filter(end -> end <= broken)
                            .max()
                            .orElseThrow();
            Files.write(open, bytes);
            StoredLog.repair(current);
            assertThat(Arrays.copyOf(Files.readAllBytes(open), whole.length))
                    .as("%d bytes torn off", torn)
                    .isEqualTo(Arrays.copyOf(Arrays.copyOf(whole, (int) cut), whole.length));
            assertThat(findings()).isEmpty();
        }
    }

    @Test
    void aNodeGoesOnBehindItsSnapshotWhateverBecameOfTheLogBeforeIt() throws Exception {
        Path open = logs().getLast().path();
        flip(open, used(Files.readAllBytes(open)) - 8);
        goesOnWithEverything("a bit of the last entry");

        flip(logs().getFirst().path(), 50);
        goesOnWithEverything("a bit of a closed file");

        Files.write(logs().getLast().path(), new byte[] {1, 2, 3});
        goesOnWithEverything("the open file");

        Files.delete(logs().getLast().path());
        goesOnWithEverything("the open file is gone");
    }

    private void goesOnWithEverything(String what) throws Exception {
        try (Node node = Node.start(Node.settings(root))) {
            assertThat(node.log.image().topicsByName()).as(what).isEqualTo(last.topicsByName());
            long before = node.log.image().nextProducerId();
            node.done(new AllocateProducerIds(7));
            last = node.log.image();
            assertThat(last.nextProducerId()).as(what).isEqualTo(before + 7);
        }
        assertThat(findings()).as(what).isEmpty();
        try (Node node = Node.start(Node.settings(root))) {
            assertThat(node.log.image()).as(what).isEqualTo(last);
        }
    }

    @Test
    void whatTheSnapshotCoversIsMendedWhereverABitIsFlipped() throws IOException {
        for (Path file : storedFiles()) {
            int used = used(Files.readAllBytes(file));
            for (int at = 0; at < used; at += 5) {
                Map<Path, byte[]> good = contents();
                flip(file, at);
                StoredLog.repair(current);
                assertThat(findings()).as("byte %d of %s", at, file).isEmpty();
                restore(good);
            }
        }
    }

    /** As after {@code kill -9}: the third life is in the log alone. */
    @Test
    void whatNoSnapshotCoversIsKeptOrTheDamagedFileIsNamedAndNothingChanged() throws IOException {
        removeNewestSnapshot();
        long end = lastEntry();
        int refused = 0;
        for (Path file : storedFiles()) {
            int used = used(Files.readAllBytes(file));
            for (int at = 0; at < used; at += 5) {
                Map<Path, byte[]> good = contents();
                flip(file, at);
                Map<Path, String> damaged = files();
                try {
                    StoredLog.repair(current);
                    assertThat(findings()).as("byte %d of %s", at, file).isEmpty();
                    assertThat(lastEntry())
                            .as("byte %d of %s; the last entry may be a torn one", at, file)
                            .isGreaterThanOrEqualTo(end - 1);
                } catch (DamagedMetadataException e) {
                    refused++;
                    assertThat(e).hasMessageContaining(file + " is corrupt");
                    assertThat(files()).isEqualTo(damaged);
                }
                restore(good);
            }
        }
        assertThat(refused).isPositive();
    }

    @Test
    void entriesBehindTheSnapshotSurviveDamageBeforeItInTheSameFile() throws Exception {
        Path open = logs().getLast().path();
        byte[] bytes = Files.readAllBytes(open);
        Path snapshot = newestSnapshot();
        Path earlier =
                snapshot.resolveSibling(
                        snapshot.getFileName()
                                .toString()
                                .replaceFirst("_\\d+", "_" + (lastEntry() - 1)));
        List<RaftFileContent.Entry> entries = entries(logs().getLast());
        assertThat(entries.size()).isGreaterThan(3);
        // The image of the entry before the last is not at hand: the older one with its name.
        removeNewestSnapshot();
        Files.move(newestSnapshot(), earlier);
        flip(open, (int) entries.get(1).position() + 8);

        StoredLog.repair(current);

        RaftFile.Log rest = logs().getFirst();
        assertThat(logs()).hasSize(1);
        assertThat(rest.firstIndex()).isEqualTo(entries.get(2).index());
        assertThat(entries(rest)).hasSize(entries.size() - 2);
        assertThat(Files.readAllBytes(rest.path()))
                .endsWith(Arrays.copyOfRange(bytes, (int) entries.get(2).position(), used(bytes)));
    }

    @Test
    void aDamagedSnapshotIsMadeAgainFromTheOneBeforeAndTheLog() throws Exception {
        flip(newestSnapshot(), 40);
        goesOnWithEverything("the newest snapshot");
        Files.writeString(Path.of(newestSnapshot() + ".md5"), "no sum");
        goesOnWithEverything("the newest snapshot's sum");
    }

    @Test
    void missingEntriesAreNamedWithTheWayOut() throws IOException {
        removeNewestSnapshot();
        removeNewestSnapshot();
        Files.delete(logs().getFirst().path());

        assertThatThrownBy(() -> StoredLog.repair(current))
                .hasMessageContaining(current + " is missing log entries 0 to ")
                .hasMessageContaining("nothing was changed")
                .hasMessageContaining("shut down another broker of the cluster cleanly");
    }

    /** Ratis cuts a closed file before it gives it the name of its new end. */
    @Test
    void aFileThatWasBeingShortenedGetsItsName() throws Exception {
        removeNewestSnapshot();
        RaftFile.Log open = logs().getLast();
        List<RaftFileContent.Entry> entries = entries(open);
        Path closed =
                current.resolve(
                        "log_%d-%d".formatted(open.firstIndex(), entries.getLast().index()));
        Files.move(open.path(), closed);
        byte[] bytes = Files.readAllBytes(closed);
        Files.write(closed, Arrays.copyOf(bytes, (int) entries.getLast().position()));

        StoredLog.repair(current);

        assertThat(logs().getLast().lastIndex()).isEqualTo(entries.getLast().index() - 1);
        assertThat(findings()).isEmpty();
    }

    private List<String> findings() throws IOException {
        List<String> findings = new ArrayList<>();
        new RaftDirectoryCheck(
                        root,
                        (file, position, expected, found, torn) ->
                                findings.add(
                                        "%s at %d: expected %s, found %s"
                                                .formatted(file, position, expected, found)))
                .run();
        return findings;
    }

    private List<RaftFile.Log> logs() throws IOException {
        return RaftFile.in(current).stream()
                .filter(RaftFile.Log.class::isInstance)
                .map(RaftFile.Log.class::cast)
                .toList();
    }

    private static List<RaftFileContent.Entry> entries(RaftFile file) throws IOException {
        List<RaftFileContent.Entry> entries = new ArrayList<>();
        RaftFileReader.read(
                file,
                content -> {
                    if (content instanceof RaftFileContent.Entry entry) {
                        entries.add(entry);
                    }
                });
        return entries;
    }

    private long lastEntry() throws IOException {
        List<RaftFileContent.Entry> entries = entries(logs().getLast());
        return entries.isEmpty() ? logs().getLast().firstIndex() - 1 : entries.getLast().index();
    }

    private Path newestSnapshot() throws IOException {
        return RaftFile.in(current.resolveSibling("sm")).stream()
                .filter(RaftFile.Snapshot.class::isInstance)
                .map(RaftFile.Snapshot.class::cast)
                .max(Comparator.comparingLong(RaftFile.Snapshot::index))
                .orElseThrow()
                .path();
    }

    private void removeNewestSnapshot() throws IOException {
        Path newest = newestSnapshot();
        Files.delete(newest);
        Files.delete(Path.of(newest + ".md5"));
    }

    private static void flip(Path file, int at) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[at] ^= (byte) (1 << at % 8);
        Files.write(file, bytes);
    }

    private static int used(byte[] bytes) {
        int used = bytes.length;
        while (used > 0 && bytes[used - 1] == 0) {
            used--;
        }
        return used;
    }

    /** Logs, snapshots and their sums. */
    private List<Path> storedFiles() throws IOException {
        List<Path> files = new ArrayList<>();
        for (Path directory : List.of(current, current.resolveSibling("sm"))) {
            for (RaftFile file : RaftFile.in(directory)) {
                if (file instanceof RaftFile.Log
                        || file instanceof RaftFile.Snapshot
                        || file instanceof RaftFile.SnapshotSum) {
                    files.add(file.path());
                }
            }
        }
        return files;
    }

    private Map<Path, byte[]> contents() throws IOException {
        Map<Path, byte[]> contents = new TreeMap<>();
        for (Path directory : List.of(current, current.resolveSibling("sm"))) {
            try (Stream<Path> files = Files.list(directory)) {
                files.forEach(file -> contents.put(file, read(file)));
            }
        }
        return contents;
    }

    private void restore(Map<Path, byte[]> contents) throws IOException {
        for (Path file : contents().keySet()) {
            Files.delete(file);
        }
        for (Map.Entry<Path, byte[]> file : contents.entrySet()) {
            Files.write(file.getKey(), file.getValue());
        }
    }

    private Map<Path, String> files() throws IOException {
        Map<Path, String> files = new TreeMap<>();
        contents().forEach((file, bytes) -> files.put(file, Arrays.toString(bytes)));
        return files;
    }

    private static byte[] read(Path file) {
        try {
            return Files.readAllBytes(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
