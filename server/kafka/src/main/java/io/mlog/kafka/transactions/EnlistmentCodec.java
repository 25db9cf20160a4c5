package io.mlog.kafka.transactions;

import io.mlog.kafka.api.KafkaErrors;
import io.mlog.kafka.api.PeerFrame;
import io.mlog.model.ErrorCode;
import io.mlog.services.transactions.Enlistment;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransaction;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Readable;

/**
 * A leader's side of AddPartitionsToTxn. Each call is an entry of its own, also when several have
 * one transactional id.
 */
public final class EnlistmentCodec implements CallCodec<Enlistment> {
    private static final short VERSION = 5;

    @Override
    public ByteBuffer request(int correlationId, List<Enlistment> calls) {
        AddPartitionsToTxnRequestData body = new AddPartitionsToTxnRequestData();
        for (Enlistment call : calls) {
            AddPartitionsToTxnTransaction entry =
                    new AddPartitionsToTxnTransaction()
                            .setTransactionalId(call.transactionalId())
                            .setProducerId(call.producerId())
                            .setProducerEpoch(call.epoch())
                            .setVerifyOnly(!call.adds());
            entry.topics()
                    .add(
                            new AddPartitionsToTxnTopic()
                                    .setName(call.partition().topic())
                                    .setPartitions(List.of(call.partition().partition())));
            entry.unknownTaggedFields().add(TopicIdField.of(call.topicId()));
            body.transactions().add(entry);
        }
        return PeerFrame.request(CLIENT_ID, correlationId, body, VERSION);
    }

    @Override
    public List<ErrorCode> outcomes(int correlationId, ByteBuffer frame) {
        Readable body =
                PeerFrame.answer(ApiKeys.ADD_PARTITIONS_TO_TXN, VERSION, correlationId, frame);
        return new AddPartitionsToTxnResponseData(body, VERSION)
                .resultsByTransaction().stream()
                        .flatMap(entry -> entry.topicResults().stream())
                        .flatMap(topic -> topic.resultsByPartition().stream())
                        .map(partition -> KafkaErrors.code(partition.partitionErrorCode()))
                        .toList();
    }
}
