package io.mlog.systemtests.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.systemtests.history.JobHistory.Copied;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** All records here update the same key. */
class UpdateTest {
    private static final Copied OLD = new Copied(0, new RecordId(0, 1));
    private static final Copied NEW = new Copied(0, new RecordId(0, 2));
    private static final Copied DELETE = new Copied(0, new RecordId(0, 7));

    @Test
    void compactionMayRemoveOldValuesAndTombstones() {
        assertThat(compare(List.of(OLD, NEW), OLD, NEW)).isEmpty();
        assertThat(compare(List.of(OLD, NEW), NEW)).isEmpty();
        assertThat(compare(List.of(OLD, DELETE), DELETE)).isEmpty();
        assertThat(compare(List.of(OLD, DELETE))).isEmpty();
    }

    @Test
    void aLostValueIsFound() {
        assertThat(compare(List.of(OLD, NEW), OLD)).isPresent();
        assertThat(compare(List.of(OLD, NEW))).isPresent();
    }

    @Test
    void aDeletedValueThatReturnsIsFound() {
        assertThat(compare(List.of(OLD, DELETE), OLD)).isPresent();
    }

    @Test
    void anAbortedValueIsFoundEvenIfItWasOverwritten() {
        assertThat(compare(List.of(NEW), OLD, NEW)).isPresent();
    }

    private static Optional<Violation> compare(List<Copied> output, Copied... kept) {
        return Update.compare("latest-0", output, Stream.of(kept).map(Update::of).toList());
    }
}
