package io.mlog.transactions;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.model.InternalTopics;
import io.mlog.model.TopicPartition;
import org.junit.jupiter.api.Test;

final class StateTopicTest {
    @Test
    void theStateOfShareGroupsTakesNoMarkersButCommittedOffsetsDo() {
        assertThatThrownBy(() ->
                        StateTopic.refuseTransactionsIn(
                                new TopicPartition(InternalTopics.SHARE_GROUP_STATE, 0)))
                .hasMessageContaining("cannot be part of a transaction");
        assertThatCode(() ->
                        StateTopic.refuseTransactionsIn(
                                new TopicPartition(InternalTopics.CONSUMER_OFFSETS, 0)))
                .doesNotThrowAnyException();
    }
}
