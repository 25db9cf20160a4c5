package io.mlog.kafka.transactions;

import io.mlog.kafka.api.KafkaErrors;
import io.mlog.kafka.api.PeerFrame;
import io.mlog.model.ErrorCode;
import io.mlog.model.TopicPartition;
import io.mlog.services.transactions.MarkerCommand;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Readable;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/**
 * Markers in WriteTxnMarkers, and the coordinator's side of that request. A marker's serial and
 * leader epoch are a tagged field of our own, which Kafka's classes pass over.
 */
public final class MarkerCodec implements CallCodec<MarkerCommand> {
    private static final short VERSION = 2;
    private static final byte RAISES_EPOCH = 2;
    private static final int SERIAL_TAG = 10_000;
    private static final int SERIAL_BYTES = Long.BYTES + Integer.BYTES;

    @Override
    public ByteBuffer request(int correlationId, List<MarkerCommand> calls) {
        return PeerFrame.request(
                CLIENT_ID,
                correlationId,
                new WriteTxnMarkersRequestData()
                        .setMarkers(calls.stream().map(MarkerCodec::entry).toList()),
                VERSION);
    }

    private static WritableTxnMarker entry(MarkerCommand marker) {
        WritableTxnMarker entry =
                new WritableTxnMarker()
                        .setProducerId(marker.producerId())
                        .setProducerEpoch(marker.epoch())
                        .setTransactionResult(marker.commit())
                        .setCoordinatorEpoch(marker.coordinatorEpoch())
                        .setTransactionVersion(marker.raisesEpoch() ? RAISES_EPOCH : 0);
        entry.topics()
                .add(
                        new WritableTxnMarkerTopic()
                                .setName(marker.partition().topic())
                                .setPartitionIndexes(List.of(marker.partition().partition())));
        entry.unknownTaggedFields()
                .add(
                        new RawTaggedField(
                                SERIAL_TAG,
                                ByteBuffer.allocate(SERIAL_BYTES)
                                        .putLong(marker.serial())
                                        .putInt(marker.leaderEpoch())
                                        .array()));
        entry.unknownTaggedFields().add(TopicIdField.of(marker.topicId()));
        return entry;
    }

    static MarkerCommand command(WritableTxnMarker entry, TopicPartition partition) {
        Optional<ByteBuffer> ours =
                entry.unknownTaggedFields().stream()
                        .limit(1)
                        .filter(field -> field.tag() == SERIAL_TAG && field.size() == SERIAL_BYTES)
                        .map(field -> ByteBuffer.wrap(field.data()))
                        .findAny();
        return new MarkerCommand(
                partition,
                entry.producerId(),
                entry.producerEpoch(),
                entry.transactionResult(),
                entry.coordinatorEpoch(),
                entry.transactionVersion() >= RAISES_EPOCH,
                ours.map(field -> field.getLong(0)).orElse(MarkerCommand.NO_SERIAL),
                ours.map(field -> field.getInt(Long.BYTES)).orElse(-1),
                TopicIdField.in(entry.unknownTaggedFields()));
    }

    @Override
    public List<ErrorCode> outcomes(int correlationId, ByteBuffer frame) {
        Readable body = PeerFrame.answer(ApiKeys.WRITE_TXN_MARKERS, VERSION, correlationId, frame);
        return new WriteTxnMarkersResponseData(body, VERSION)
                .markers().stream()
                        .flatMap(entry -> entry.topics().stream())
                        .flatMap(topic -> topic.partitions().stream())
                        .map(partition -> KafkaErrors.code(partition.errorCode()))
                        .toList();
    }
}
