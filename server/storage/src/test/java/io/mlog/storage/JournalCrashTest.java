package io.mlog.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.MlogException;
import io.mlog.scale.Scale;
import io.mlog.storage.log.RetentionLimits;
import io.mlog.storage.memory.MemoryFileStore.Crash;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A seeded history of appends, flushes, checkpoints, truncations and retention ends at any change
 * of the disk. The recovery is interrupted too. No flushed record is lost, and no other appears.
 */
@Tag("scaled")
@Timeout(600)
@Tag("long")
class JournalCrashTest {
    private static final int SEEDS = Scale.of(50, 200);
    private static final int LIVES = 4;

    /** The log as it should be. */
    private static final class Model {
        final List<String> records = new ArrayList<>();

        /** The records below this offset must survive, unless retention has dropped them. */
        long durable;

        long start;
        int epoch;

        /** The records before a truncation that a crash may have interrupted. */
        List<String> beforeTruncation = List.of();
    }

    @ParameterizedTest
    @EnumSource(Crash.class)
    void aCrashAtAnyChangeLosesNoFlushedRecord(Crash crash) throws IOException {
        long journaledBytes = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            try (JournaledDisk journaled = new JournaledDisk(Disk.seeded(seed))) {
                Model model = new Model();
                for (int life = 0; life < LIVES; life++) {
                    runUntilTheDiskBreaks(journaled, model, random);
                    journaledBytes += journaled.journal().writtenBytes();
                    recover(journaled.disk, crash, random, "seed " + seed);
                    check(journaled.disk, model, "seed %d, life %d".formatted(seed, life));
                }
            }
        }
        assertThat(journaledBytes).isGreaterThan(SEEDS * 100_000L);
    }

    private static void runUntilTheDiskBreaks(
            JournaledDisk journaled, Model model, SplittableRandom random) throws IOException {
        journaled.disk.faults().breakAfterChanges(random.nextInt(600));
        while (!journaled.disk.faults().hasBroken()) {
            try {
                act(journaled, model, random);
            } catch (MlogException | IOException e) {
                assertThat(journaled.disk.faults().hasBroken()).as("%s", e).isTrue();
            }
        }
    }

    private static void act(JournaledDisk journaled, Model model, SplittableRandom random)
            throws IOException {
        Disk disk = journaled.disk;
        int choice = random.nextInt(100);
        if (choice < 60) {
            int length = choice == 0 ? 5000 : choice < 30 ? 10 : random.nextInt(40);
            String value = model.epoch + "x".repeat(length);
            model.records.add(model.records.size() + "=" + value);
            disk.append(model.epoch, value);
            if (random.nextInt(4) > 0) {
                journaled.flush(disk.log);
            }
        } else if (choice < 92) {
            journaled.step();
        } else if (choice < 95) {
            disk.directory.writeCheckpoints(Map.of());
        } else if (choice < 97) {
            RetentionLimits limits = new RetentionLimits(-1, 2000, model.durable);
            disk.log.deleteExpired(limits, disk.nowMs.get(), 0);
            model.start = disk.log.logStartOffset();
        } else {
            truncate(disk, model, Math.max(model.start, model.records.size() - random.nextInt(6)));
        }
        model.durable = disk.log.flushedOffset();
    }

    private static void truncate(Disk disk, Model model, long offset) {
        model.beforeTruncation = List.copyOf(model.records);
        model.records.subList((int) offset, model.records.size()).clear();
        model.durable = Math.min(model.durable, offset);
        model.epoch++;
        disk.log.truncateTo(offset);
        model.beforeTruncation = List.of();
    }

    private static void recover(Disk disk, Crash crash, SplittableRandom random, String when)
            throws IOException {
        disk.faults().breakAfterChanges(Long.MAX_VALUE);
        disk.store = disk.store.crash(crash, random);
        assertThat(Heard.checking(disk).findings).as(when).isEmpty();
        disk.faults().breakAfterChanges(random.nextInt(40));
        try {
            disk.reopen();
        } catch (IOException | AssertionError interrupted) {
            assertThat(disk.faults().hasBroken()).as("%s: %s", when, interrupted).isTrue();
        }
        disk.faults().breakAfterChanges(Long.MAX_VALUE);
        disk.crash(random.nextBoolean() ? Crash.PROCESS : Crash.POWER);
    }

    private static void check(Disk disk, Model model, String when) throws IOException {
        List<String> written =
                model.beforeTruncation.isEmpty() ? model.records : model.beforeTruncation;
        int start = (int) disk.log.logStartOffset();
        int end = (int) disk.log.logEndOffset();

        assertThat(disk.directory.hadCorruptJournal()).as(when).isFalse();
        assertThat(disk.report.damages()).as(when).isEmpty();
        assertThat((long) start).as(when).isLessThanOrEqualTo(model.start);
        assertThat((long) end).as(when).isBetween(model.durable, (long) written.size());
        assertThat(disk.directory.guaranteedOffset(Disk.ORDERS, Disk.ORDERS_ID))
                .as(when)
                .isLessThanOrEqualTo(end);
        assertThat(disk.readAll()).as(when).isEqualTo(written.subList(start, end));

        List<String> kept = List.copyOf(written.subList(0, end));
        model.records.clear();
        model.records.addAll(kept);
        model.beforeTruncation = List.of();
        model.durable = end;
        model.start = start;
    }
}
