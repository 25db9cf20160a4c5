package io.mlog.storage.runs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.records.HandOffException;
import io.mlog.records.LoopBudget;
import io.mlog.storage.Disk;
import io.mlog.storage.Heard;
import io.mlog.storage.compaction.CleanerOffset;
import io.mlog.storage.file.Damage;
import io.mlog.storage.inspect.DumpLine;
import io.mlog.storage.inspect.FileDump;
import io.mlog.storage.memory.MemoryFileStore.Crash;
import io.mlog.storage.segment.LogConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.LongUnaryOperator;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RunSetTest {
    private static final long DEFINITION = 5;
    private static final long ANY_END = Long.MAX_VALUE;

    private final Disk disk = Disk.with(LogConfig.DEFAULT);

    RunSetTest() throws IOException {}

    @AfterEach
    void close() {
        disk.close();
    }

    /** Hashes, a few hot keys among hashes, and keys that rise like times. */
    @ParameterizedTest
    @ValueSource(strings = {"uniform", "hot", "rising"})
    void searchesAgreeWithTheEntriesBeforeAndAfterAMerge(String distribution) throws IOException {
        Random random = new Random(1);
        long[] hashes = random.longs(5000).toArray();
        long[] keys =
                LongStream.range(0, 20_000)
                        .map(offset ->
                                switch (distribution) {
                                    case "hot" -> hashes[random.nextInt(offset % 4 > 0 ? 2 : 5000)];
                                    case "rising" -> 1_700_000_000_000L + offset / 3;
                                    default -> hashes[random.nextInt(5000)];
                                })
                        .toArray();
        int[] ends = {255, 255 * 17, 255 * 33, 14_001, 20_000};
        for (int i = 0; i < ends.length; i++) {
            add(i == 0 ? 0 : ends[i - 1], ends[i], offset -> keys[(int) offset]);
        }
        assertSearches(keys, 0, random);

        disk.log.runs().merge(view().slices(), 100, CleanerOffset.NOTHING);
        assertThat(ranges()).containsExactly("100-20000");
        assertThat(files()).hasSize(1);
        assertSearches(keys, 100, random);
        assertThat(verified()).isEmpty();
    }

    private void assertSearches(long[] keys, int start, Random random) throws IOException {
        RunSearch search = new RunSearch(null);
        for (int i = 0; i < 300; i++) {
            long key = keys[random.nextInt(keys.length)] + (i % 10 == 0 ? 1 : 0);
            long from = i % 2 == 0 ? 0 : random.nextInt(keys.length);
            long end = i % 3 == 0 ? keys.length : random.nextLong(from, keys.length);
            long[] offsets =
                    LongStream.range(Math.max(from, start), end)
                            .filter(offset -> keys[(int) offset] == key)
                            .toArray();
            boolean none = offsets.length == 0;
            assertThat(search.count(view(), key, from, end)).isEqualTo(offsets.length);
            assertThat(search.first(view(), key, from, end)).isEqualTo(none ? -1 : offsets[0]);
            assertThat(search.last(view(), key, from, end))
                    .isEqualTo(none ? -1 : offsets[offsets.length - 1]);
        }
    }

    @Test
    void aSearchAmongAMillionHashesReadsFewBlocks() throws IOException {
        long[] keys = new Random(2).longs(1_000_000).toArray();
        add(0, keys.length, offset -> keys[(int) offset]);

        long before = disk.store.readBytes();
        for (int offset = 0; offset < keys.length; offset += 1000) {
            assertThat(new RunSearch(null).last(view(), keys[offset], 0, ANY_END))
                    .isEqualTo(offset);
        }
        assertThat((disk.store.readBytes() - before) / 1000).isLessThan(3 * 4096);
    }

    @Test
    void aSearchWithABudgetDoesNotWaitForTheDisk() throws IOException {
        add(0, 10, offset -> offset);
        assertThat(new RunSearch(new LoopBudget()).last(view(), 3, 0, ANY_END)).isEqualTo(3);

        disk.store.evict(files().getFirst());
        assertThatThrownBy(() -> new RunSearch(new LoopBudget()).last(view(), 3, 0, ANY_END))
                .isInstanceOf(HandOffException.class);
    }

    @Test
    void aRebuiltStartReplacesThatPartOfALargerRun() throws IOException {
        add(0, 100, _ -> 7);
        add(0, 40, offset -> offset == 10 ? 7 : 8);

        assertThat(ranges()).containsExactly("0-40", "40-100");
        assertThat(new RunSearch(null).count(view(), 7, 0, ANY_END)).isEqualTo(61);
        add(40, 100, _ -> 8);
        assertThat(new RunSearch(null).last(view(), 7, 0, ANY_END)).isEqualTo(10);
        assertThat(files()).hasSize(2);
    }

    @Test
    void aTruncationDeletesItsRunsDurablyAndRejectsOneThatWasBeingBuilt() throws IOException {
        disk.append("a");
        disk.append("b", "c");
        disk.append("d");
        add(0, 1, _ -> 1);
        add(1, 2, _ -> 1);
        disk.log.flush();
        disk.store.syncAll();
        RunView before = view();

        disk.log.truncateTo(2); // Removes the whole batch.
        disk.log.runs().add(before, range(1, 4), entries(1, 4, _ -> 1));

        assertThat(ranges()).containsExactly("0-1");
        disk.crash(Crash.POWER);
        assertThat(files()).hasSize(1);
    }

    @Test
    void aTruncationAlsoDeletesRunsThatAreNotOpen() throws IOException {
        disk.appendMany(4);
        add(0, 2, _ -> 1);
        add(2, 4, _ -> 1);
        disk.stopCleanlyAndReopen();

        disk.log.truncateTo(2);
        disk.appendMany(2);
        assertThat(ranges()).containsExactly("0-2");
        disk.log.restartAt(10);
        assertThat(files()).isEmpty();
    }

    @Test
    void runsOfAnotherHistoryOrDefinitionAreDeletedWhenTheyAreOpened() throws IOException {
        disk.append(0, "a");
        disk.append(1, "b");
        add(0, 1, _ -> 1);
        add(1, 2, _ -> 1); // With epoch 0.
        add(2, 3, _ -> 1);
        disk.stopCleanlyAndReopen();
        disk.append(1, "c");
        assertThat(ranges()).containsExactly("0-1");

        disk.stopCleanlyAndReopen();
        disk.log.runs().open(DEFINITION + 1, () -> 1, disk.log::epochForOffset);
        assertThat(files()).isEmpty();
    }

    @Test
    void aCrashAtAnyStepOfAMergeLeavesEveryEntryOnce() throws IOException {
        disk.appendMany(8);
        disk.log.flush();
        boolean broken = true;
        for (int changes = 0; broken; changes++) {
            disk.log.runs().deleteAll();
            for (int from = 0; from < 8; from += 2) {
                add(from, from + 2, _ -> 1);
            }
            disk.faults().breakAfterChanges(changes);
            try {
                disk.log
                        .runs()
                        .merge(
                                MergePlan.of(view(), MergePlan.NARROW, _ -> true),
                                0,
                                CleanerOffset.NOTHING);
            } catch (IOException _) {
                // The crash follows.
            }
            broken = disk.faults().hasBroken();
            disk.faults().breakAfterChanges(Long.MAX_VALUE);
            disk.crash(Crash.PROCESS);

            assertThat(new RunSearch(null).count(view(), 1, 0, ANY_END)).isEqualTo(8);
            assertThat(files()).hasSameSizeAs(view().slices());
        }
        assertThat(ranges()).containsExactly("0-8");
    }

    @Test
    void aMergeNeedsFourAdjacentRunsOfSimilarSize() throws IOException {
        add(0, 50_000, offset -> offset);
        for (int from = 50_000; from < 50_003; from++) {
            add(from, from + 1, _ -> 1);
        }
        add(50_004, 50_005, _ -> 1);
        assertThat(MergePlan.of(view(), MergePlan.NARROW, _ -> true)).isEmpty();

        add(50_003, 50_004, _ -> 1);
        assertThat(MergePlan.of(view(), MergePlan.NARROW, _ -> true))
                .isEqualTo(view().slices().subList(1, 5));
    }

    @Test
    void verifyAndDumpReportAFlippedBitInTheHeaderOrABlock() throws IOException {
        disk.appendMany(1);
        add(0, 300, offset -> offset);
        Path run = files().getFirst();
        List<DumpLine> lines = new ArrayList<>();
        FileDump dump = new FileDump(disk.store, false, _ -> List.of(), lines::add);
        assertThat(dump.run(run)).isZero();
        assertThat(lines).hasSize(2 + 300);

        for (long position : List.of(6L, 50L, 96L, 4096L, 8191L, 8192L + 3000, 8192L + 4089)) {
            disk.store.flipBit(run, position, 1);
            assertThat(verified()).map(Damage::file).containsExactly(run.toString());
            assertThat(dump.run(run)).isOne();
            disk.store.flipBit(run, position, 1);
        }
    }

    private List<Damage> verified() throws IOException {
        disk.stopCleanly();
        List<Damage> findings = Heard.checking(disk).findings;
        disk.reopen();
        return findings;
    }

    private RunView view() throws IOException {
        return disk.log.runs().open(DEFINITION, () -> 1, disk.log::epochForOffset);
    }

    private void add(long from, long end, LongUnaryOperator sortKey) throws IOException {
        disk.log.runs().add(view(), range(from, end), entries(from, end, sortKey));
    }

    private static RunRange range(long from, long end) {
        return new RunRange(from, end, 0, true, CleanerOffset.NOTHING);
    }

    private static Entries entries(long from, long end, LongUnaryOperator sortKey) {
        Entries entries = new Entries(1);
        LongStream.range(from, end).forEach(at -> entries.add(sortKey.applyAsLong(at), at));
        return entries;
    }

    private Stream<String> ranges() throws IOException {
        return view().slices().stream().map(it -> it.startOffset() + "-" + it.endOffset());
    }

    private List<Path> files() throws IOException {
        return disk.store.list(Disk.LOG_DIR).stream().filter(Run::isRun).toList();
    }
}
