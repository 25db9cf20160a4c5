package io.mlog.cli.records;

import io.mlog.client.Acknowledged;
import io.mlog.fixtures.Await;
import io.mlog.model.TopicPartition;
import org.junit.jupiter.api.Test;

final class ReadAheadTest {
    private static final int EIGHTH =
            (int) (ReadAhead.PARTITION_BYTES / 8) - ReadAhead.RECORD_BYTES;

    private final ReadAhead readAhead = new ReadAhead();

    @Test
    void theReaderWaitsAtTheLimitUntilRecordsAreSettledEvenIfTheyFail() throws Exception {
        Thread reader = waitingAfter(9);

        for (int i = 0; i < 3; i++) {
            readAhead.settled(EIGHTH, null);
        }

        reader.join();
    }

    @Test
    void eachPartitionThatAcknowledgesRaisesTheLimit() throws Exception {
        Thread reader = waitingAfter(9);

        readAhead.settled(EIGHTH, new Acknowledged(new TopicPartition("t", 0), 0));
        readAhead.settled(EIGHTH, new Acknowledged(new TopicPartition("t", 7), 0));

        reader.join();
    }

    private Thread waitingAfter(int records) {
        for (int i = 1; i < records; i++) {
            readAhead.sent(EIGHTH);
        }
        Thread reader = Thread.ofPlatform().daemon().start(() -> readAhead.sent(EIGHTH));
        Await.eventually("the reader waits", () -> reader.getState() == Thread.State.WAITING);
        return reader;
    }
}
