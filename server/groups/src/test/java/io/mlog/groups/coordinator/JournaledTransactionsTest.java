package io.mlog.groups.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.groups.OffsetsTopic;
import io.mlog.model.TopicPartition;
import io.mlog.services.groups.CommittedOffset;
import io.mlog.services.transactions.MarkerCommand;
import java.util.List;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * The journal, which alone knows when an offset was committed, follows the coordinator through
 * transactions.
 */
final class JournaledTransactionsTest {
    private static final String GROUP = "shop";
    private final GroupsBroker broker = GroupsBroker.leading();

    @AfterEach
    void close() {
        broker.close();
    }

    @Test
    void onlyACommittedOffsetCountsAlsoAfterALoad() {
        CommittedOffset first = send(1, 5);
        end(1, true);
        send(2, 2);
        end(2, false);
        CommittedOffset open = send(3, 9);
        assertThat(committed()).isEqualTo(first);

        broker.resign(2);
        broker.lead(3);
        assertThat(committed()).isEqualTo(first);
        end(3, true);
        assertThat(committed()).isEqualTo(open);
    }

    @Test
    void theLaterCommitCountsWhicheverEndsFirst() {
        send(1, 5);
        CommittedOffset later = send(2, 6);
        end(2, true);
        end(1, true);
        assertThat(committed()).isEqualTo(later);

        send(3, 7);
        broker.time.advance(1_000);
        GroupsBroker.await(broker.commit(GROUP, "orders", 0, 8));
        CommittedOffset plain = committed();
        end(3, true);
        assertThat(committed()).isEqualTo(plain);
    }

    @Test
    void aTransactionThatSetsAnOffsetBackIsAnEventOnceItCommits() {
        send(1, 50);
        end(1, true);
        send(1, 20);
        assertThat(broker.groups.journal(GROUP)).isEmpty();

        end(1, true);
        assertThat(broker.groups.journal(GROUP).getLast().what()).contains("orders-0", "50", "20");
    }

    private CommittedOffset send(long producerId, long offset) {
        broker.time.advance(1_000);
        TxnOffsetCommitRequestTopic topic =
                new TxnOffsetCommitRequestTopic()
                        .setName("orders")
                        .setPartitions(
                                List.of(
                                        new TxnOffsetCommitRequestPartition()
                                                .setCommittedOffset(offset)));
        GroupsBroker.await(
                broker.ask(
                        ApiKeys.TXN_OFFSET_COMMIT,
                        4,
                        new TxnOffsetCommitRequestData()
                                .setTransactionalId("till-" + producerId)
                                .setProducerId(producerId)
                                .setGroupId(GROUP)
                                .setTopics(List.of(topic)),
                        new TxnOffsetCommitResponseData()));
        return new CommittedOffset(offset, broker.time.milliseconds());
    }

    private void end(long producerId, boolean commit) {
        GroupsBroker.await(
                broker.groups.complete(
                        new MarkerCommand(
                                new TopicPartition(
                                        OffsetsTopic.NAME, OffsetsTopic.partitionFor(GROUP)),
                                producerId,
                                (short) 0,
                                commit,
                                0,
                                false,
                                MarkerCommand.NO_SERIAL)));
    }

    private CommittedOffset committed() {
        return GroupsBroker.await(broker.groups.committed(GROUP)).values().iterator().next();
    }
}
