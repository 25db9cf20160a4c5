package io.mlog.systemtests.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.systemtests.history.JobHistory.Copied;
import io.mlog.systemtests.history.JobHistory.End;
import io.mlog.systemtests.history.JobHistory.Outcome;
import io.mlog.systemtests.history.Violation.Kind;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class JobHistoryTest {
    private static final RecordId A = new RecordId(0, 0);
    private static final RecordId B = new RecordId(0, 1);
    private static final List<RecordId> INPUT = List.of(A, B);

    private final JobHistory history = new JobHistory();

    @Test
    void aCommitWithoutAnAnswerMayCountOrNot() {
        transaction(Outcome.ABORTED, A, B);
        transaction(Outcome.UNKNOWN, A, B);
        assertThat(judged(List.of(one(Outcome.UNKNOWN, A), one(Outcome.COMMITTED, B)))).isEmpty();
    }

    @Test
    void aRecordThatIsLeftOutIsFound() {
        assertThat(judged(transaction(Outcome.COMMITTED, A))).containsExactly(Kind.MISCOPIED);
    }

    @Test
    void aRecordThatIsCopiedTwiceIsFound() {
        assertThat(judged(transaction(Outcome.COMMITTED, A, B, B))).containsExactly(Kind.MISCOPIED);
    }

    @Test
    void anotherOrderIsFound() {
        assertThat(judged(transaction(Outcome.COMMITTED, B, A))).containsExactly(Kind.MISCOPIED);
    }

    @Test
    void anAbortThatCommitsIsFoundThoughTheOutputMatches() {
        assertThat(judged(transaction(Outcome.ABORTED, A, B))).containsExactly(Kind.WRONG_OUTCOME);
    }

    @Test
    void aCommitThatIsLostIsFoundThoughTheJobDidItAgain() {
        transaction(Outcome.COMMITTED, A, B);
        assertThat(judged(transaction(Outcome.COMMITTED, A, B)))
                .containsExactly(Kind.WRONG_OUTCOME);
    }

    @Test
    void aTransactionThatCountsInOnePartitionOnlyIsFound() {
        Copied half = transaction(Outcome.UNKNOWN, A, B).getFirst();
        Copied again = one(Outcome.COMMITTED, B);
        history.read(0, half);
        history.read(1, again);
        assertThat(
                        kinds(
                                new End(List.of(A), List.of(half), 1),
                                new End(List.of(B), List.of(again), 1)))
                .containsExactly(Kind.WRONG_OUTCOME);
    }

    @Test
    void anAbortedRecordThatWasVisibleForAWhileIsFound() {
        history.read(0, one(Outcome.ABORTED, A));
        assertThat(judged(transaction(Outcome.COMMITTED, A, B))).containsExactly(Kind.TWO_VALUES);
    }

    @Test
    void aCommittedRecordThatWasHiddenForAWhileIsFound() {
        List<Copied> output = transaction(Outcome.COMMITTED, A, B);
        history.read(0, output.getLast());
        assertThat(kinds(new End(INPUT, output, 2))).containsExactly(Kind.TWO_VALUES);
    }

    @Test
    void anOffsetThatStaysBehindItsRecordsIsFound() {
        List<Copied> output = transaction(Outcome.COMMITTED, A, B);
        output.forEach(record -> history.read(0, record));
        assertThat(kinds(new End(INPUT, output, 1))).containsExactly(Kind.MISCOPIED);
    }

    @Test
    void aDuplicateIsFoundWhileTheJobRuns() {
        history.read(0, one(Outcome.COMMITTED, A));
        assertThat(history.firstWrongRead()).isEmpty();
        history.read(0, one(Outcome.UNKNOWN, A));
        assertThat(history.firstWrongRead().map(Violation::kind)).contains(Kind.MISCOPIED);
    }

    @Test
    void anAbortedRecordIsFoundWhileTheJobRuns() {
        history.read(0, one(Outcome.ABORTED, A));
        assertThat(history.firstWrongRead().map(Violation::kind)).contains(Kind.WRONG_OUTCOME);
    }

    private Copied one(Outcome outcome, RecordId record) {
        return transaction(outcome, record).getFirst();
    }

    private List<Copied> transaction(Outcome outcome, RecordId... records) {
        int number = history.begin(records.length);
        history.told(number, outcome);
        return Stream.of(records).map(record -> new Copied(number, record)).toList();
    }

    /** The reader reads this output, and the group is at the end of the input. */
    private List<Kind> judged(List<Copied> output) {
        output.forEach(record -> history.read(0, Copied.of(record.bytes())));
        return kinds(new End(INPUT, output, INPUT.size()));
    }

    private List<Kind> kinds(End... partitions) {
        return history.against(List.of(partitions)).stream().map(Violation::kind).toList();
    }
}
