package io.mlog.partitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.ManualTimer;
import io.mlog.model.Acks;
import io.mlog.model.Principals;
import io.mlog.records.BatchHeader;
import io.mlog.records.GapBatch;
import io.mlog.services.records.FetchCommand;
import io.mlog.services.records.FetchCommand.Gaps;
import io.mlog.services.records.Isolation;
import io.mlog.services.records.PartitionFetch;
import io.mlog.services.records.PartitionFetched;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Fetches from a log whose first segment has only a gap, for the offsets 0 and 1. */
class GapSkippingTest {
    private static final int WAIT_MS = 500;

    private final ManualTimer time = new ManualTimer();
    private final Node leader = new Node(1, time);

    @BeforeEach
    void compact() {
        leader.image(1, 1, 1, 1, 1);
        produce("a", "b");
        leader.compact();
    }

    @AfterEach
    void close() {
        leader.close();
    }

    private void produce(String... values) {
        leader.produce(Acks.ALL, values);
        leader.flush();
    }

    private void fetch(Isolation isolation, Gaps gaps, long offset, int maxBytes) {
        PartitionFetch wanted =
                PartitionFetch.ofConsumer(Node.ORDERS, offset, maxBytes, PartitionFetch.NO_EPOCH);
        leader.records.fetch(
                new FetchCommand(
                        isolation,
                        false,
                        WAIT_MS,
                        1,
                        maxBytes,
                        List.of(wanted),
                        gaps,
                        Principals.ANONYMOUS),
                leader.fetched::addAll);
    }

    private void fetch(Gaps gaps) {
        fetch(Isolation.READ_UNCOMMITTED, gaps, 0, 1 << 20);
    }

    private String firstBatch() throws IOException {
        assertThat(leader.fetched).hasSize(1);
        PartitionFetched result = leader.fetched.removeFirst();
        try {
            if (result.records().sizeBytes() == 0) {
                return "none below " + result.highWatermark();
            }
            ByteBuffer header = ByteBuffer.allocate(BatchHeader.SIZE);
            result.records().read(0, header);
            return (GapBatch.is(header, 0) ? "gap at " : "records at ")
                    + BatchHeader.baseOffset(header, 0);
        } finally {
            result.records().release();
        }
    }

    @ParameterizedTest
    @EnumSource(Isolation.class)
    void theRecordsAfterAGapAreReturnedInsteadOfIt(Isolation isolation) throws IOException {
        produce("c");
        for (Gaps gaps : List.of(Gaps.ALONE_AT_END, Gaps.NEVER_ALONE)) {
            fetch(isolation, gaps, 0, 1 << 20);
            assertThat(firstBatch()).isEqualTo("records at 2");
            fetch(isolation, gaps, 1, 1);
            assertThat(firstBatch()).isEqualTo("records at 2");
        }
    }

    @Test
    void aBatchWithTheSizeOfTwoGapsIsNotSkipped() throws IOException {
        String value = "v".repeat(54);
        assertThat(PartitionFixture.batch(value).remaining()).isEqualTo(2 * BatchHeader.SIZE);
        produce(value);

        fetch(Gaps.NEVER_ALONE);

        assertThat(firstBatch()).isEqualTo("records at 2");
    }

    @Test
    void theBrokersOwnReadersGetTheGap() throws IOException {
        produce("c");

        fetch(Gaps.AS_STORED);

        assertThat(firstBatch()).isEqualTo("gap at 0");
    }

    @Test
    void aGapAtTheEndIsReturnedOnlyWhenTheWaitEnds() throws IOException {
        fetch(Gaps.ALONE_AT_END);
        assertThat(leader.fetched).isEmpty();

        time.pass(WAIT_MS);

        assertThat(firstBatch()).isEqualTo("gap at 0");
    }

    @Test
    void aNewRecordEndsTheWaitAtAGap() throws IOException {
        fetch(Gaps.ALONE_AT_END);

        produce("c");

        assertThat(firstBatch()).isEqualTo("records at 2");
    }

    @Test
    void aReaderThatFailsOnALoneGapGetsNothing() throws IOException {
        fetch(Gaps.NEVER_ALONE);

        time.pass(WAIT_MS);

        assertThat(firstBatch()).isEqualTo("none below 2");
    }
}
