package io.mlog.systemtests.power;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.systemtests.power.PowerCut.Unflushed;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** On a disk that wrote a, flushed, wrote b, wrote c in two sectors, flushed, and wrote d. */
class CutDisksTest {
    private static final int SECTOR = 512;

    @TempDir Path folder;
    private Path record;

    @BeforeEach
    void record() throws IOException {
        record = folder.resolve("record");
        ByteBuffer entries = ByteBuffer.allocate(10 * SECTOR).order(ByteOrder.nativeOrder());
        write(entries, 10, 0, "a");
        flush(entries, 20);
        write(entries, 30, 1, "b");
        write(entries, 40, 2, "cC");
        flush(entries, 50);
        write(entries, 60, 0, "d");
        Files.write(record, Arrays.copyOf(entries.array(), entries.position()));
    }

    /** A letter fills a sector. */
    private static void write(ByteBuffer to, long nanos, int sector, String letters) {
        to.putLong(nanos).putLong((long) sector * SECTOR);
        to.putInt(letters.length() * SECTOR).putInt(1);
        letters.chars()
                .forEach(letter ->
                        to.put(
                                Character.toString(letter)
                                        .repeat(SECTOR)
                                        .getBytes(StandardCharsets.US_ASCII)));
    }

    private static void flush(ByteBuffer to, long nanos) {
        to.putLong(nanos).putLong(0).putInt(0).putInt(2);
    }

    @Test
    void whatWasFlushedIsThereAndOfTheRestWhatTheCutLeaves()
            throws IOException, InterruptedException {
        assertThat(
                        left(
                                cut(2, Unflushed.LOST),
                                cut(4, Unflushed.LOST),
                                cut(4, Unflushed.KEPT),
                                cut(5, Unflushed.LOST),
                                cut(6, Unflushed.KEPT)))
                .containsExactly("a...", "a...", "abcC", "abcC", "dbcC");
    }

    @Test
    void eachWriteIsKeptLostOrTornWhateverComesOfTheOthers() throws Exception {
        PowerCut[] cuts =
                new SplittableRandom(1)
                        .longs(300)
                        .mapToObj(seed -> new PowerCut(4, 50, Unflushed.ANY, seed))
                        .toArray(PowerCut[]::new);
        assertThat(new TreeSet<>(left(cuts)))
                .containsExactly("a...", "a..C", "a.c.", "a.cC", "ab..", "ab.C", "abc.", "abcC");
    }

    @Test
    void aCutIsDrawnBetweenTwoTimesAndKnowsWhatComesNext() throws IOException {
        List<PowerCut> cuts = PowerCut.draw(record, 30, 60, 10, new SplittableRandom(1));
        assertThat(cuts).extracting(PowerCut::done).containsExactly(3, 4, 5);
        assertThat(cuts).extracting(PowerCut::nanos).containsExactly(40L, 50L, 60L);
    }

    private static PowerCut cut(int done, Unflushed unflushed) {
        return new PowerCut(done, 0, unflushed, 0);
    }

    /** The first letter of each sector after each cut, a dot for none. */
    private List<String> left(PowerCut... cuts) throws IOException, InterruptedException {
        List<String> left = new ArrayList<>();
        Path image = folder.resolve("image");
        try (CutDisks disks = new CutDisks(record, 512, List.of(cuts), folder.resolve("flushed"))) {
            while (disks.next(image).isPresent()) {
                left.add(letters(image));
            }
        }
        return left;
    }

    private static String letters(Path image) throws IOException {
        StringBuilder letters = new StringBuilder();
        try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "r")) {
            for (int sector = 0; sector < 4; sector++) {
                file.seek((long) sector * SECTOR);
                int letter = file.read();
                letters.append(letter == 0 ? '.' : (char) letter);
            }
        }
        return letters.toString();
    }
}
