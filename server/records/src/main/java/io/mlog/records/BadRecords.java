package io.mlog.records;

import io.mlog.model.ErrorCode;
import java.util.List;

/**
 * The records of a batch that may not be written, while the others could be.
 *
 * @param code what the client is told about the batch
 * @param message a sentence about the first one, and how many there are
 * @param records the bad ones, in order; the first thousand when there are more
 */
public record BadRecords(ErrorCode code, String message, List<BadRecord> records) {
    /**
     * One of them.
     *
     * @param index in the batch, from 0 on
     * @param reason a sentence for the client
     */
    public record BadRecord(int index, String reason) {}

    public BadRecords {
        records = List.copyOf(records);
    }
}
