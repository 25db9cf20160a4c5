package io.mlog.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.broker.FetchingConsumer.Kind;
import java.io.IOException;
import org.apache.kafka.common.message.FetchResponseData.EpochEndOffset;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A consumer's fetch with a last fetched epoch finds a divergence, as a cluster link needs. */
final class DivergingFetchTest {
    private final FetchedTopic topic;

    /** Offsets 0 and 1 have leader epoch 1, and offset 2 has epoch 3. */
    DivergingFetchTest() throws IOException {
        topic = new FetchedTopic(1);
        topic.produce(0);
        topic.produce(0);
        topic.lead(0);
        topic.lead(0);
        topic.produce(0);
    }

    @AfterEach
    void close() {
        topic.close();
    }

    @ParameterizedTest
    @CsvSource({"3, 1, 1, 2", "9, 1, 1, 2", "2, 2, 1, 2", "4, 3, 3, 3", "1, 0, 0, 0"})
    void theDivergingEpochIsReturnedAtOnceToEveryFetch(
            long offset, int lastEpoch, int epoch, long end) throws Exception {
        for (Kind kind : Kind.values()) {
            FetchingConsumer consumer = consumer(kind, offset, lastEpoch);
            consumer.fetch();
            PartitionData entry = fetch(consumer);

            assertThat(entry.errorCode()).isZero();
            assertThat(entry.divergingEpoch())
                    .isEqualTo(new EpochEndOffset().setEpoch(epoch).setEndOffset(end));
            assertThat(entry.records().sizeInBytes()).isZero();
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "2, 1", "2, -1"})
    void aConsumerThatAgreesGetsRecords(long offset, int lastEpoch) throws Exception {
        PartitionData entry = fetch(consumer(Kind.SESSION, offset, lastEpoch));

        assertThat(entry.divergingEpoch()).isEqualTo(new EpochEndOffset());
        assertThat(entry.records().sizeInBytes()).isPositive();
    }

    @Test
    void anEpochAfterTheLeadersIsOutOfRange() throws Exception {
        assertThat(fetch(consumer(Kind.SESSION, 2, 4)).errorCode())
                .isEqualTo(Errors.OFFSET_OUT_OF_RANGE.code());
    }

    private FetchingConsumer consumer(Kind kind, long offset, int lastEpoch) {
        FetchingConsumer consumer = new FetchingConsumer(topic, kind);
        consumer.offsets.put(0, offset);
        consumer.lastFetchedEpoch = lastEpoch;
        return consumer;
    }

    private static PartitionData fetch(FetchingConsumer consumer) throws Exception {
        consumer.send(500);
        assertThat(consumer.hasResponse()).isTrue();
        return consumer.response().responses().getFirst().partitions().getFirst();
    }
}
