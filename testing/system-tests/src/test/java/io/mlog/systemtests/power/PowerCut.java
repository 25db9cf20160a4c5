package io.mlog.systemtests.power;

import io.mlog.systemtests.faults.RecordedDisk;
import io.mlog.systemtests.faults.RecordedDisk.Flush;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * The power is cut when a recorded disk has done so many writes and flushes.
 *
 * @param nanos the next one came later: what a client was told before that was true at the cut
 * @param unflushed what becomes of the writes since the last flush
 * @param seed decides where {@code unflushed} leaves a choice
 */
record PowerCut(int done, long nanos, Unflushed unflushed, long seed) {

    /** What becomes of writes that no flush made safe. */
    enum Unflushed {
        KEPT,
        LOST,
        /** Each is kept, lost or torn, whatever comes of the others. */
        ANY
    }

    /**
     * Draws different cuts between two times, in their order; the last is at the second time
     * itself. Of those just after a flush, which leave no choice, only one in four can be drawn.
     */
    static List<PowerCut> draw(
            Path record, long fromNanos, long toNanos, int count, RandomGenerator random)
            throws IOException {
        List<PowerCut> possible = new ArrayList<>();
        try (RecordedDisk disk = RecordedDisk.open(record)) {
            List<Integer> afterWrites = new ArrayList<>();
            int done = 0;
            boolean allFlushed = true;
            for (var next = disk.next();
                    next.isPresent() && next.get().nanos() - toNanos < 0;
                    next = disk.next()) {
                long nanos = next.get().nanos();
                if (nanos - fromNanos > 0 && (!allFlushed || random.nextInt(4) == 0)) {
                    possible.add(new PowerCut(done, nanos, unflushed(random), random.nextLong()));
                    if (!allFlushed) {
                        afterWrites.add(done);
                    }
                }
                allFlushed = next.get() instanceof Flush;
                done++;
            }
            // Even a small sample contains a cut with unflushed writes.
            int kept =
                    count > 1 && !afterWrites.isEmpty()
                            ? afterWrites.get(random.nextInt(afterWrites.size()))
                            : -1;
            while (possible.size() >= count) {
                int index = random.nextInt(possible.size());
                if (possible.get(index).done() != kept) {
                    possible.remove(index);
                }
            }
            possible.add(new PowerCut(done, toNanos, unflushed(random), random.nextLong()));
        }
        return possible;
    }

    private static Unflushed unflushed(RandomGenerator random) {
        return switch (random.nextInt(8)) {
            case 0 -> Unflushed.KEPT;
            case 1 -> Unflushed.LOST;
            default -> Unflushed.ANY;
        };
    }
}
