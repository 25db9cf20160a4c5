package io.mlog.schemas.state;

/**
 * One version of a subject. A soft-deleted version is hidden, but its ID still resolves.
 *
 * @param offset of the version's newest record, which has the text and survives compaction
 */
public record Version(
        long offset, Subject subject, int number, StoredSchema schema, boolean deleted) {
    @Override
    public String toString() {
        return "version %d of subject '%s'".formatted(number, subject);
    }
}
