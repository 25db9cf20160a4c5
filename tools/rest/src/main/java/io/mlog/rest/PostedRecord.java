package io.mlog.rest;

import io.mlog.protocol.NewRecord;
import java.util.List;
import java.util.OptionalInt;

/**
 * A record of a request's body.
 *
 * @param index its position among the records, from 0
 * @param line its line in the body, from 1; 0 if the body is not read as lines
 */
record PostedRecord(int index, int line, OptionalInt partition, NewRecord record) {
    static final int MAX_PER_REQUEST = 100_000;

    /**
     * The heap of a record, or of a header, beyond its bytes; includes its part of the response.
     */
    static final int OVERHEAD_BYTES = 300;

    /** The copy of the body, the parsed records, and a string while it is being parsed. */
    static final int BODY_FACTOR = 4;

    static void checkRoomIn(List<PostedRecord> records) {
        if (records.size() == MAX_PER_REQUEST) {
            throw Problem.tooLarge(
                    "a request may have at most %d records".formatted(MAX_PER_REQUEST));
        }
    }

    /** Another record in this one's position. */
    PostedRecord with(NewRecord other) {
        return new PostedRecord(index, line, partition, other);
    }

    Problem locate(Problem problem) {
        return problem.at(index, line);
    }
}
