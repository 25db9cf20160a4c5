package io.mlog.kafka.shares;

import io.mlog.kafka.api.Call;
import io.mlog.kafka.api.HashedByIdentity;
import io.mlog.kafka.api.KafkaReply;
import io.mlog.kafka.api.Refusal;
import io.mlog.kafka.api.SliceRecords;
import io.mlog.kafka.shares.ShareRequest.PartitionKey;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.QuotaKey;
import io.mlog.model.TopicPartition;
import io.mlog.records.RecordsSlice;
import io.mlog.services.Services;
import io.mlog.services.shares.AcquiredRecords;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData.NodeEndpoint;
import org.apache.kafka.common.message.ShareFetchResponseData.PartitionData;
import org.apache.kafka.common.message.ShareFetchResponseData.ShareFetchableTopicResponse;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * The response to one ShareFetch. It names the partitions that have records, an error or
 * acknowledgements. Used by one thread after the other.
 */
final class ShareFetchAnswer {
    private final ShareCall share;
    private final Call call;
    private final Services services;
    private final Map<PartitionKey, PartitionData> entries = new LinkedHashMap<>();

    ShareFetchAnswer(ShareCall share, Call call, Services services) {
        this.share = share;
        this.call = call;
        this.services = services;
    }

    /** Returns the partitions that can be read; the response reports the others. */
    List<TopicPartition> resolve(List<PartitionKey> wanted) {
        List<TopicPartition> readable = new ArrayList<>(wanted.size());
        for (PartitionKey key : wanted) {
            try {
                readable.add(share.resolve(key));
                call.connection().activity().consumed(readable.getLast().topic(), 0);
            } catch (MlogException e) {
                entry(key).setErrorCode(fetchError(e.code())).setErrorMessage(e.reason());
                call.failed("", e.code().kafkaCode());
            }
        }
        return readable;
    }

    /** Responds, and passes on or releases the slices. */
    void send(List<ShareCall.Outcome> acknowledged, List<AcquiredRecords> fetched) {
        KafkaReply reply;
        try {
            acknowledged.forEach(this::add);
            fetched.forEach(this::add);
            long bytes = fetched.stream().mapToLong(each -> each.records().sizeBytes()).sum();
            reply =
                    call.encode(
                            response()
                                    .setThrottleTimeMs(
                                            call.charge(QuotaKey.CONSUMER_BYTE_RATE, bytes)));
        } catch (RuntimeException e) {
            fetched.forEach(each -> each.records().release());
            throw e;
        }
        fetched.stream()
                .map(AcquiredRecords::records)
                .filter(slice -> slice.sizeBytes() == 0)
                .forEach(RecordsSlice::release);
        call.deliver(reply);
    }

    private PartitionData entry(PartitionKey key) {
        return entries.computeIfAbsent(
                key,
                _ ->
                        new PartitionData()
                                .setPartitionIndex(key.partition())
                                .setRecords(MemoryRecords.EMPTY));
    }

    private void add(ShareCall.Outcome outcome) {
        PartitionData entry = entry(outcome.key());
        if (outcome.refusal().isPresent()) {
            Refusal refusal = outcome.refusal().get();
            entry.setAcknowledgeErrorCode(refusal.code())
                    .setAcknowledgeErrorMessage(refusal.message());
        }
    }

    private void add(AcquiredRecords result) {
        PartitionData entry = entry(share.keyOf(result.partition()));
        entry.setErrorCode(fetchError(result.error())).setErrorMessage(result.message());
        call.failed(result.partition().topic(), result.error().kafkaCode());
        call.connection()
                .activity()
                .consumed(result.partition().topic(), result.records().sizeBytes());
        if (result.records().sizeBytes() > 0) {
            entry.setRecords(new SliceRecords(result.records()));
        }
        for (AcquiredRecords.Range range : result.ranges()) {
            entry.acquiredRecords()
                    .add(
                            new ShareFetchResponseData.AcquiredRecords()
                                    .setFirstOffset(range.firstOffset())
                                    .setLastOffset(range.lastOffset())
                                    .setDeliveryCount((short) range.deliveryCount()));
        }
    }

    /**
     * Kafka's consumer and librdkafka retry a fetch only after a few errors, and pass all others to
     * the application, even retriable ones. CORRUPT_MESSAGE is meant for the application.
     */
    private static short fetchError(ErrorCode code) {
        return switch (code) {
            case UNKNOWN_TOPIC_OR_PARTITION,
                    UNKNOWN_TOPIC_ID,
                    STORAGE_ERROR,
                    OFFSET_NOT_AVAILABLE,
                    CORRUPT_MESSAGE ->
                    code.kafkaCode();
            default -> (code.retriable() ? ErrorCode.NOT_LEADER : code).kafkaCode();
        };
    }

    private ShareFetchResponseData response() {
        ShareFetchResponseData response =
                new ShareFetchResponseData()
                        .setAcquisitionLockTimeoutMs(
                                share.shares().lockDurationMs(share.member().group()));
        CurrentLeaders leaders = new CurrentLeaders(services, call.connection());
        Map<Uuid, ShareFetchableTopicResponse> topics = new LinkedHashMap<>();
        entries.forEach((key, entry) -> {
            CurrentLeaders.Leader leader = leaders.after(entry.errorCode(), key);
            entry.currentLeader().setLeaderId(leader.id()).setLeaderEpoch(leader.epoch());
            topics.computeIfAbsent(
                            key.topicId(),
                            id -> new HashedByIdentity.ShareFetchedTopic().setTopicId(id))
                    .partitions()
                    .add(entry);
        });
        response.responses().addAll(topics.values());
        for (var node : leaders.nodes()) {
            response.nodeEndpoints()
                    .add(
                            new NodeEndpoint()
                                    .setNodeId(node.id())
                                    .setHost(node.address().host())
                                    .setPort(node.address().port())
                                    .setRack(node.rack()));
        }
        return response;
    }
}
