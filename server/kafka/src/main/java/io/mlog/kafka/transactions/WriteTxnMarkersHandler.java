package io.mlog.kafka.transactions;

import io.mlog.kafka.api.ApiHandler;
import io.mlog.kafka.api.ApiVersionRange;
import io.mlog.kafka.api.Call;
import io.mlog.kafka.api.NamedPartitions;
import io.mlog.kafka.api.ServiceFutures;
import io.mlog.model.ErrorCode;
import io.mlog.model.Operation;
import io.mlog.services.security.Caller;
import io.mlog.services.transactions.TransactionService;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerPartitionResult;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerResult;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerTopicResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Readable;

/**
 * WriteTxnMarkers, from a coordinator or from an admin client that aborts a transaction in one
 * partition. Answers in the order of the request.
 */
public final class WriteTxnMarkersHandler implements ApiHandler<WriteTxnMarkersRequestData> {
    private static final ApiVersionRange VERSIONS =
            ApiVersionRange.of(ApiKeys.WRITE_TXN_MARKERS, 1, 2);

    private final TransactionService transactions;

    public WriteTxnMarkersHandler(TransactionService transactions) {
        this.transactions = transactions;
    }

    @Override
    public ApiVersionRange versions() {
        return VERSIONS;
    }

    @Override
    public WriteTxnMarkersRequestData parse(Readable request, short version) {
        return new WriteTxnMarkersRequestData(request, version);
    }

    @Override
    public void handle(WriteTxnMarkersRequestData request, Call call) {
        Caller caller = call.caller();
        boolean commit = request.markers().stream().anyMatch(WritableTxnMarker::transactionResult);
        boolean ofOperator =
                caller.isGrantedMarkerAsOperator(commit)
                        && !caller.isGrantedOnCluster(Operation.CLUSTER_ACTION);
        boolean allowed = ofOperator || call.allowsAsBroker();
        call.replyWhen(
                ServiceFutures.all(
                                request.markers().stream()
                                        .map(marker -> write(marker, allowed))
                                        .toList())
                        .thenApply(new WriteTxnMarkersResponseData()::setMarkers));
    }

    private CompletableFuture<WritableTxnMarkerResult> write(
            WritableTxnMarker marker, boolean allowed) {
        return ServiceFutures.all(
                        marker.topics().stream()
                                .map(topic -> write(marker, topic, allowed))
                                .toList())
                .thenApply(
                        new WritableTxnMarkerResult().setProducerId(marker.producerId())
                                ::setTopics);
    }

    private CompletableFuture<WritableTxnMarkerTopicResult> write(
            WritableTxnMarker marker, WritableTxnMarkerTopic topic, boolean allowed) {
        return ServiceFutures.all(
                        topic.partitionIndexes().stream()
                                .map(index ->
                                        allowed
                                                ? write(marker, topic.name(), index)
                                                : denied(index))
                                .toList())
                .thenApply(new WritableTxnMarkerTopicResult().setName(topic.name())::setPartitions);
    }

    private CompletableFuture<WritableTxnMarkerPartitionResult> write(
            WritableTxnMarker marker, String topic, int index) {
        return Outcomes.of(
                        () ->
                                transactions.write(
                                        MarkerCodec.command(
                                                marker, NamedPartitions.partition(topic, index))),
                        true)
                .thenApply(
                        new WritableTxnMarkerPartitionResult().setPartitionIndex(index)
                                ::setErrorCode);
    }

    private static CompletableFuture<WritableTxnMarkerPartitionResult> denied(int index) {
        return CompletableFuture.completedFuture(
                new WritableTxnMarkerPartitionResult()
                        .setPartitionIndex(index)
                        .setErrorCode(ErrorCode.CLUSTER_AUTHORIZATION_FAILED.kafkaCode()));
    }
}
