package io.mlog.systemtests.power;

import io.mlog.systemtests.faults.RecordedDisk;
import io.mlog.systemtests.faults.RecordedDisk.Flush;
import io.mlog.systemtests.faults.RecordedDisk.Write;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Launch;
import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.SplittableRandom;

/**
 * The images that cuts of power leave of one recorded disk. An image of all that was flushed moves
 * forward from cut to cut; each gets a copy of it, and of the writes since the last flush those
 * that it leaves. Any thread.
 */
final class CutDisks implements Closeable {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final RecordedDisk record;
    private final int untornBytes;
    private final Path flushedImage;
    private final RandomAccessFile flushed;
    private final Queue<PowerCut> cuts;
    private final List<Write> unflushed = new ArrayList<>();
    private int done;

    /** An image was made; so many writes were not flushed at the cut. */
    record Left(PowerCut cut, int unflushedWrites) {}

    /**
     * @param untornBytes a write is torn only at multiples of it
     * @param cuts in their order
     * @param flushedImage where it may keep an image of its own
     */
    CutDisks(Path record, int untornBytes, List<PowerCut> cuts, Path flushedImage)
            throws IOException {
        this.record = RecordedDisk.open(record);
        this.untornBytes = untornBytes;
        this.cuts = new ArrayDeque<>(cuts);
        this.flushedImage = flushedImage;
        this.flushed = new RandomAccessFile(flushedImage.toFile(), "rw");
        flushed.setLength(RecordedLoad.DISK_BYTES);
    }

    /** Makes the image that the next cut leaves; empty when there is none. */
    synchronized Optional<Left> next(Path image) throws IOException, InterruptedException {
        PowerCut cut = cuts.poll();
        if (cut == null) {
            return Optional.empty();
        }
        while (done < cut.done()) {
            advance();
        }
        // The previous image may still belong to a loop device, which a mount would reuse.
        Files.deleteIfExists(image);
        Commands.run(
                        LIMIT,
                        Launch.of("cp", "--sparse=always", "--reflink=auto")
                                .with(flushedImage.toString(), image.toString()))
                .ok();
        try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
            SplittableRandom random = new SplittableRandom(cut.seed());
            for (Write write : unflushed) {
                switch (cut.unflushed()) {
                    case KEPT -> write(file, write, 0, write.bytes().length);
                    case LOST -> {}
                    case ANY -> leave(file, write, random);
                }
            }
        }
        return Optional.of(new Left(cut, unflushed.size()));
    }

    /** Whoever asks for a next one gets none. */
    synchronized void endEarly() {
        cuts.clear();
    }

    private void advance() throws IOException {
        switch (record.next().orElseThrow()) {
            case Write write -> unflushed.add(write);
            case Flush _ -> {
                for (Write write : unflushed) {
                    write(flushed, write, 0, write.bytes().length);
                }
                unflushed.clear();
            }
        }
        done++;
    }

    /** Three in eight are kept, three lost; of the others one end reached the disk. */
    private void leave(RandomAccessFile file, Write write, SplittableRandom random)
            throws IOException {
        int length = write.bytes().length;
        int torn = random.nextInt(length / untornBytes + 1) * untornBytes;
        switch (random.nextInt(8)) {
            case 0, 1, 2 -> write(file, write, 0, length);
            case 3 -> write(file, write, 0, torn);
            case 4 -> write(file, write, torn, length);
            default -> {}
        }
    }

    private static void write(RandomAccessFile to, Write write, int from, int until)
            throws IOException {
        to.seek(write.position() + from);
        to.write(write.bytes(), from, until - from);
    }

    @Override
    public void close() throws IOException {
        try (record) {
            flushed.close();
        }
    }
}
