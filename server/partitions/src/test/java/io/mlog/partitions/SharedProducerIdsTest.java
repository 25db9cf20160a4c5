package io.mlog.partitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.replication.LinkView;
import io.mlog.model.Acks;
import io.mlog.model.ErrorCode;
import io.mlog.records.Codec;
import io.mlog.records.RecordBatchBuilder;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Producer 7 of the source has written eight batches, and the topic is promoted. */
final class SharedProducerIdsTest extends LinkedReplicas {
    @BeforeEach
    void copyAndPromote() {
        elect(leader, FOLLOWING);
        for (int sequence = 0; sequence < 8; sequence++) {
            source.produce(Acks.LEADER, batch(sequence, 100));
        }
        copy();
        elect(leader, new LinkView.Writable(8, epoch + 1));
    }

    @Test
    void aRetryOfTheMovedProducerIsAcknowledgedWithoutAnAppend() {
        leader.produce(Acks.LEADER, batch(7, 100));

        assertThat(leader.answer().error()).isEqualTo(ErrorCode.NONE);
        assertThat(leader.logEnd()).isEqualTo(8);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 7})
    void anotherProducersBatchIsNotTakenForADuplicate(int sequence) {
        leader.produce(Acks.LEADER, batch(sequence, 200));

        assertThat(leader.answer().error()).isEqualTo(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
    }

    private static ByteBuffer batch(int sequence, long timestamp) {
        RecordBatchBuilder builder = new RecordBatchBuilder(1024, 1024);
        builder.reset(Codec.NONE);
        builder.producer(7, (short) 0, sequence);
        builder.appendValue(timestamp, new byte[1], 0, 1);
        return builder.build();
    }
}
