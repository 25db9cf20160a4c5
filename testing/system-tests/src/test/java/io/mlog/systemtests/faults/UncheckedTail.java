package io.mlog.systemtests.faults;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;

/**
 * What a dead broker's last segment of a partition has behind its recovery point: the part that the
 * next start checks, and cuts where it is damaged. Files are read as
 * docs/internals/storage-format.md describes them, without the product's own code.
 */
public final class UncheckedTail {
    private static final int ENVELOPE_BYTES = 16;
    private static final int TOPIC_ID_BYTES = 16;
    private static final int BEFORE_LENGTH = 8;
    private static final int PREFIX = 12;
    private static final int FIRST_CHECKED = 17;

    private final Path segment;
    private final List<Batch> batches;

    /** Where a whole batch is. */
    private record Batch(long position, int bytes) {}

    /** A partition's name, and up to where all of it is durable and checked. */
    private record Point(String partition, long segmentBase, int position) {}

    private UncheckedTail(Path segment, List<Batch> batches) {
        this.segment = segment;
        this.batches = batches;
    }

    /** That of a partition, such as {@code orders-0}. */
    public static UncheckedTail of(Path dataDir, String partition) throws IOException {
        Path first = dataDir.resolve(partition).resolve("0".repeat(20) + ".log");
        Path segment = lastSegment(first.getParent()).orElse(first);
        if (!Files.exists(segment)) {
            return new UncheckedTail(segment, List.of()); // Only the journal can have records.
        }
        long base = Long.parseLong(segment.getFileName().toString().replace(".log", ""));
        long from = 0;
        for (Point point : points(Files.readAllBytes(dataDir.resolve("recovery-point")))) {
            if (point.partition.equals(partition) && point.segmentBase == base) {
                from = point.position;
            }
        }
        return new UncheckedTail(segment, batches(segment, from));
    }

    private static Optional<Path> lastSegment(Path directory) throws IOException {
        if (!Files.exists(directory)) {
            return Optional.empty();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.getFileName().toString().matches("\\d+\\.log"))
                    .max(Path::compareTo);
        }
    }

    private static List<Point> points(byte[] file) {
        ByteBuffer body = ByteBuffer.wrap(file).position(ENVELOPE_BYTES);
        List<Point> points = new ArrayList<>();
        for (int left = body.getInt(); left > 0; left--) {
            body.position(body.position() + TOPIC_ID_BYTES);
            int number = body.getInt();
            byte[] topic = new byte[body.getShort()];
            body.get(topic);
            String partition = new String(topic, StandardCharsets.UTF_8) + "-" + number;
            points.add(new Point(partition, body.getLong(), body.getInt()));
            body.position(body.position() + 2 * Long.BYTES);
        }
        return points;
    }

    private static List<Batch> batches(Path segment, long from) throws IOException {
        List<Batch> batches = new ArrayList<>();
        try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "r")) {
            long position = from;
            while (position + PREFIX <= file.length()) {
                file.seek(position + BEFORE_LENGTH);
                int bytes = PREFIX + file.readInt();
                if (bytes <= FIRST_CHECKED || position + bytes > file.length()) {
                    break; // the process died while it wrote this one
                }
                batches.add(new Batch(position, bytes));
                position += bytes;
            }
        }
        return batches;
    }

    /** How many whole batches there are. */
    public int count() {
        return batches.size();
    }

    /**
     * Flips one bit that the checksum of its batch covers.
     *
     * @return which, for a person
     */
    public String flipBit(Random random) throws IOException {
        Batch batch = batches.get(random.nextInt(batches.size()));
        long position = batch.position + random.nextInt(FIRST_CHECKED, batch.bytes);
        int bit = random.nextInt(Byte.SIZE);
        try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
            file.seek(position);
            int had = file.read();
            file.seek(position);
            file.write(had ^ 1 << bit);
        }
        return "bit %d of byte %d of %s, in the batch at %d"
                .formatted(bit, position, segment, batch.position);
    }
}
