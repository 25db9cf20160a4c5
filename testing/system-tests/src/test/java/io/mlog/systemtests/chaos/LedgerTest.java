package io.mlog.systemtests.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.systemtests.chaos.Ledger.Outcome;
import io.mlog.systemtests.chaos.Ledger.Read;
import io.mlog.systemtests.chaos.Ledger.Removal;
import io.mlog.systemtests.chaos.Ledger.Sent;
import io.mlog.systemtests.history.Violation;
import io.mlog.systemtests.history.Violation.Kind;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** In these tests, a record's ID is also its offset and its timestamp. */
class LedgerTest {
    private static final long END = 100;

    private final Ledger ledger = new Ledger();

    @Test
    void anAcknowledgedRecordMustBeRead() {
        write(0, "a", committed());
        write(1, "b", committed());

        assertThat(check(0, 1)).isEmpty();
        assertThat(check(1)).containsExactly(Kind.LOST);
    }

    @Test
    void retentionExcusesOnlyOldRecords() {
        write(1, "b", committed());
        write(2, "c", committed());

        ledger.expire(2, -1, Removal.POSSIBLE);

        assertThat(check(2)).isEmpty();
        assertThat(check(1)).containsExactly(Kind.LOST);
    }

    @Test
    void aSizeLimitDoesNotExcuseTheRecordsThatFitInIt() {
        write(0, "a", committed());
        write(1, "b", committed());

        ledger.expire(0, Ledger.MAX_RECORD_BYTES + 1, Removal.POSSIBLE);

        assertThat(check(1)).isEmpty();
        assertThat(check(0)).containsExactly(Kind.LOST);
    }

    @Test
    void whatAShortenedRetentionRemovesMustComeBack() {
        write(0, "a", committed());

        ledger.expire(1, -1, Removal.KEPT);

        assertThat(check()).isEmpty();
        assertThat(kinds(ledger.check(read(), Removal.KEPT))).containsExactly(Kind.LOST);
    }

    @Test
    void anAbortedRecordDoesNotReplaceItsKeyInACompactedTopic() {
        ledger.compacted = true;
        write(0, "a", committed());
        write(1, "a", committed());
        write(2, "a", new Outcome()).outcome.aborted = true;

        assertThat(check(1)).isEmpty();
        assertThat(check(0)).containsExactly(Kind.LOST);
        assertThat(check(1, 2)).containsExactly(Kind.WRONG_OUTCOME);
    }

    @Test
    void aTransactionWithAnUnknownOutcomeIsVisibleAsAWholeOrNotAtAll() {
        Outcome visibleFirst = abandoned();
        write(0, "a", visibleFirst);
        write(1, "b", visibleFirst);
        assertThat(check(1)).containsExactly(Kind.LOST);

        write(2, "c", abandoned());
        assertThat(check(0, 1)).isEmpty();
        assertThat(check(0, 1, 2)).containsExactly(Kind.WRONG_OUTCOME);
    }

    @Test
    void anOffsetIsNeverUsedTwice() {
        write(5, "a", committed());
        Sent next = ledger.send(6, "b", 6, committed());

        assertThat(kinds(ledger.acknowledge(next, 0))).containsExactly(Kind.TWO_VALUES);
        assertThat(kinds(ledger.observe(5, 6, true))).containsExactly(Kind.TWO_VALUES);
        assertThat(kinds(ledger.observe(7, 5, true))).containsExactly(Kind.DUPLICATE);
    }

    @Test
    void noRecordIsWrittenWhereTheGroupWouldSkipIt() {
        ledger.committed = 10;

        assertThat(kinds(ledger.acknowledge(ledger.send(9, "a", 9, committed()), 9)))
                .containsExactly(Kind.TWO_VALUES);
    }

    @Test
    void deletedAndForeignRecordsMustNotBeRead() {
        write(0, "a", committed()).remove(Removal.CERTAIN);

        assertThat(check()).isEmpty();
        assertThat(check(0)).containsExactly(Kind.INVENTED);
        assertThat(check(1)).containsExactly(Kind.INVENTED);
    }

    private Sent write(long id, String key, Outcome outcome) {
        Sent sent = ledger.send(id, key, id, outcome);
        assertThat(ledger.acknowledge(sent, id)).isEmpty();
        return sent;
    }

    private List<Kind> check(long... ids) {
        return kinds(ledger.check(read(ids), Removal.NONE));
    }

    private static Read read(long... ids) {
        NavigableMap<Long, Long> byOffset = new TreeMap<>();
        for (long id : ids) {
            byOffset.put(id, id);
        }
        return new Read(byOffset, 0, END, true);
    }

    private static List<Kind> kinds(List<Violation> violations) {
        return violations.stream().map(Violation::kind).toList();
    }

    private static Outcome committed() {
        Outcome outcome = new Outcome();
        outcome.committed = true;
        return outcome;
    }

    private static Outcome abandoned() {
        Outcome outcome = new Outcome();
        outcome.abandoned = true;
        return outcome;
    }
}
