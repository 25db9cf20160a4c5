package io.mlog.inspection;

import io.mlog.model.MlogException;
import io.mlog.protocol.Refusal;
import io.mlog.protocol.Search;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.OptionalLong;

/** The offsets that a {@link Scan} has left, and the matches that it has found in them. */
final class ScanState {
    /** The matches that were not taken yet, by offset. They are found again if they are dropped. */
    final Deque<Search.Match> matches = new ArrayDeque<>();

    long from;
    long to;

    /**
     * The timestamp that the scan has reached, or that of its next match; empty before it starts.
     */
    OptionalLong atMs;

    private final int partition;
    private Optional<Refusal> error;

    ScanState(Search.Span span) {
        this.partition = span.partition();
        this.from = span.from();
        this.to = span.to();
        this.atMs = span.atMs();
        this.error = span.error();
    }

    /** Whether offsets remain that can be searched. */
    boolean goesOn() {
        return from < to && error.isEmpty();
    }

    void fail(MlogException failure) {
        error = Optional.of(new Refusal(failure.code(), failure.reason()));
    }

    /** The offsets whose matches have not been taken. */
    Search.Span rest() {
        return new Search.Span(partition, from, to, atMs, error);
    }
}
