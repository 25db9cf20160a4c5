package io.mlog.kafka;

import io.mlog.core.transaction.TransactionalProducer;
import java.util.List;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopicCollection;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransaction;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** Requests about the transaction of {@link #PRODUCER}. */
final class TransactionRequests {
    static final TransactionalProducer PRODUCER =
            new TransactionalProducer("payments", 7000, (short) 2);

    private TransactionRequests() {}

    static ApiMessage sample(ApiKeys key, int version) {
        return switch (key) {
            case ADD_PARTITIONS_TO_TXN -> add(version, 0);
            case ADD_OFFSETS_TO_TXN ->
                    new AddOffsetsToTxnRequestData()
                            .setTransactionalId(PRODUCER.transactionalId())
                            .setProducerId(PRODUCER.producerId())
                            .setProducerEpoch(PRODUCER.epoch())
                            .setGroupId("readers");
            case END_TXN ->
                    new EndTxnRequestData()
                            .setTransactionalId(PRODUCER.transactionalId())
                            .setProducerId(PRODUCER.producerId())
                            .setProducerEpoch(PRODUCER.epoch())
                            .setCommitted(true);
            case WRITE_TXN_MARKERS -> abort();
            case LIST_TRANSACTIONS -> new ListTransactionsRequestData();
            case DESCRIBE_TRANSACTIONS ->
                    new DescribeTransactionsRequestData()
                            .setTransactionalIds(List.of(PRODUCER.transactionalId()));
            case TXN_OFFSET_COMMIT ->
                    new TxnOffsetCommitRequestData()
                            .setTransactionalId(PRODUCER.transactionalId())
                            .setGroupId("readers")
                            .setTopics(List.of(offsets()));
            default -> throw new IllegalArgumentException(key + " is not about transactions");
        };
    }

    /** Adds partitions of {@code orders}. */
    static AddPartitionsToTxnRequestData add(int version, Integer... partitions) {
        AddPartitionsToTxnTopicCollection topics = new AddPartitionsToTxnTopicCollection();
        topics.add(
                new AddPartitionsToTxnTopic().setName("orders").setPartitions(List.of(partitions)));
        AddPartitionsToTxnRequestData request = new AddPartitionsToTxnRequestData();
        if (version < 4) {
            return request.setV3AndBelowTransactionalId(PRODUCER.transactionalId())
                    .setV3AndBelowProducerId(PRODUCER.producerId())
                    .setV3AndBelowProducerEpoch(PRODUCER.epoch())
                    .setV3AndBelowTopics(topics);
        }
        request.transactions()
                .add(
                        new AddPartitionsToTxnTransaction()
                                .setTransactionalId(PRODUCER.transactionalId())
                                .setTopics(topics));
        return request;
    }

    private static WriteTxnMarkersRequestData abort() {
        WritableTxnMarker marker =
                new WritableTxnMarker()
                        .setProducerId(PRODUCER.producerId())
                        .setProducerEpoch(PRODUCER.epoch())
                        .setCoordinatorEpoch(4);
        marker.topics()
                .add(
                        new WritableTxnMarkerTopic()
                                .setName("orders")
                                .setPartitionIndexes(List.of(0)));
        return new WriteTxnMarkersRequestData().setMarkers(List.of(marker));
    }

    private static TxnOffsetCommitRequestTopic offsets() {
        return new TxnOffsetCommitRequestTopic()
                .setName("orders")
                .setPartitions(List.of(new TxnOffsetCommitRequestPartition()));
    }
}
