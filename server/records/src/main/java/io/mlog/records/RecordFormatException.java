package io.mlog.records;

/**
 * The bytes of a record are invalid; the reader adds the record's number and refuses the batch.
 * Never leaves this package.
 */
final class RecordFormatException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    RecordFormatException(String finding) {
        super(finding, null, false, false);
    }
}
