package io.mlog.schemas.state;

import io.mlog.protocol.Bytes;
import java.util.Arrays;
import java.util.Comparator;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/**
 * The keys in the topic that differ from the way mlog writes them, each of which needs its own
 * tombstone. Redpanda, for example, appends fields to every key. One thread.
 */
final class Spellings {
    private static final Comparator<Spelling> ORDER =
            Comparator.<Spelling, LogKey>comparing(each -> each.key)
                    .thenComparingInt(each -> each.sharedBytes)
                    .thenComparing(each -> each.rest, Arrays::compare);

    private final SortedList<Spelling> all = new SortedList<>(ORDER);

    /** Keeps only what follows the bytes that it shares with mlog's spelling. */
    private static final class Spelling {
        final LogKey key;
        final int sharedBytes;
        final byte[] rest;

        Spelling(LogKey key, byte[] bytes) {
            this.key = key;
            sharedBytes = Arrays.mismatch(key.bytes().toByteArray(), bytes);
            rest = Arrays.copyOfRange(bytes, sharedBytes, bytes.length);
        }

        Bytes bytes() {
            byte[] bytes = Arrays.copyOf(key.bytes().toByteArray(), sharedBytes + rest.length);
            System.arraycopy(rest, 0, bytes, sharedBytes, rest.length);
            return Bytes.of(bytes);
        }

        long footprint() {
            return Footprint.ofSpelling(key, rest.length);
        }
    }

    Stream<Bytes> of(LogKey key) {
        return all.range(at(key)).stream().map(Spelling::bytes);
    }

    /** Returns the memory that was taken. */
    long add(LogKey key, Bytes bytes) {
        Spelling spelling = new Spelling(key, bytes.toByteArray());
        if (!all.range(each -> ORDER.compare(each, spelling)).isEmpty()) {
            return 0;
        }
        all.add(spelling);
        return spelling.footprint();
    }

    /** Returns the memory that was released. */
    long remove(LogKey key) {
        long released = all.range(at(key)).stream().mapToLong(Spelling::footprint).sum();
        all.removeRange(at(key));
        return released;
    }

    void clear() {
        all.clear();
    }

    private static ToIntFunction<Spelling> at(LogKey key) {
        return each -> each.key.compareTo(key);
    }
}
