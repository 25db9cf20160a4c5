package io.mlog.rest;

import io.mlog.protocol.DecodedRecord;
import io.mlog.protocol.FetchedRecord;
import java.util.List;
import java.util.OptionalInt;

/**
 * Decodes records for a response, a few at a time. A few bytes can decode to megabytes, so the
 * broker may return only as much JSON as the request has memory for. One use.
 */
final class Decoding {
    /** With its copies, this much JSON fits the smallest lease of {@link RestMemory#forRead}. */
    private static final int SMALL_BYTES = 128 << 10;

    private static final int RECORDS_AT_ONCE = 50;

    private final Clients.Session session;
    private final String topic;
    private final List<FetchedRecord> records;
    private final Sink sink;
    private int taken;
    private boolean wantsMore = true;

    /** Takes the results in their order, and must not keep them. */
    interface Sink {
        /** Returns whether it wants another record. */
        boolean take(int index, DecodedRecord decoded);
    }

    Decoding(Clients.Session session, String topic, List<FetchedRecord> records, Sink sink) {
        this.session = session;
        this.topic = topic;
        this.records = records;
        this.sink = sink;
    }

    /** Returns whether the sink took all records. Without {@code decode} it gets empty results. */
    boolean run(boolean decode) {
        while (wantsMore && taken < records.size()) {
            if (!decode) {
                pass(DecodedRecord.NONE);
            } else if (!decodeSome(OptionalInt.of(SMALL_BYTES))) {
                session.withLargeRecord(() -> decodeSome(OptionalInt.empty()));
            }
        }
        return taken == records.size();
    }

    /** Returns false if the next record does not fit. */
    private boolean decodeSome(OptionalInt maxBytes) {
        List<DecodedRecord> some =
                session.admin()
                        .schemas()
                        .decodeSome(
                                topic,
                                records.subList(
                                        taken, Math.min(records.size(), taken + RECORDS_AT_ONCE)),
                                maxBytes);
        for (int i = 0; wantsMore && i < some.size(); i++) {
            pass(some.get(i));
        }
        return !some.isEmpty();
    }

    private void pass(DecodedRecord decoded) {
        wantsMore = sink.take(taken++, decoded);
    }
}
