package io.mlog.benchmarks;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/** JSON events that compress about as well as real ones. They are the same in every run. */
public final class Events {
    private static final int DISTINCT = 10_000;
    private static final List<String> WORDS =
            List.of("order", "paid", "shipped", "cart", "refund", "north", "express", "gift");

    private final List<byte[]> events;

    /**
     * @param bytes the approximate size of an event
     */
    public Events(int bytes) {
        SplittableRandom random = new SplittableRandom(1);
        events = IntStream.range(0, DISTINCT).mapToObj(id -> event(id, bytes, random)).toList();
    }

    /** The caller must not change the array. */
    public byte[] get(long index) {
        return events.get((int) (index % DISTINCT));
    }

    /** The events from {@code first} to before {@code end}, one on each line. */
    public byte[] lines(int first, int end) {
        ByteArrayOutputStream lines = new ByteArrayOutputStream();
        for (int index = first; index < end; index++) {
            lines.writeBytes(get(index));
            lines.write('\n');
        }
        return lines.toByteArray();
    }

    /** Writes {@code count} events to the file, one on each line. */
    public void write(Path file, int count) throws IOException {
        try (OutputStream out = Files.newOutputStream(file)) {
            for (int first = 0; first < count; first += DISTINCT) {
                out.write(lines(first, Math.min(count, first + DISTINCT)));
            }
        }
    }

    private static byte[] event(int id, int bytes, SplittableRandom random) {
        StringBuilder json = new StringBuilder("{\"id\":").append(id);
        json.append(",\"user\":\"user-").append(random.nextInt(100_000));
        json.append("\",\"trace\":\"").append(Long.toHexString(random.nextLong()));
        json.append("\",\"cents\":").append(random.nextInt(1_000_000)).append(",\"note\":\"");
        while (json.length() < bytes - 6) {
            json.append(WORDS.get(random.nextInt(WORDS.size())));
            json.append(random.nextInt(100)).append(' ');
        }
        return json.append("\"}").toString().getBytes(StandardCharsets.UTF_8);
    }
}
