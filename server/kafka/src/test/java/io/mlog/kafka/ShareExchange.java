package io.mlog.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.FakeCaller;
import io.mlog.kafka.api.KafkaLimits;
import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import io.mlog.model.TopicPartition;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import java.util.List;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/** A share consumer's connection to a broker of fakes, whose topic "orders" has two partitions. */
final class ShareExchange {
    static final TopicPartition ORDERS_0 = new TopicPartition("orders", 0);
    static final TopicPartition ORDERS_1 = new TopicPartition("orders", 1);

    final KafkaExchange kafka;
    final FakeShares shares;
    int version = 2;
    private final MemoryBudget memory;

    ShareExchange() {
        this(KafkaLimits.DEFAULTS, 100 << 20);
    }

    ShareExchange(KafkaLimits limits, long budgetBytes) {
        memory = new MemoryBudget(budgetBytes);
        kafka = new KafkaExchange(limits, memory);
        shares = kafka.shares;
        kafka.topics.add("orders", 2);
    }

    /** Opens the session with both partitions; the next epoch is 1. */
    void open() {
        assertThat(error(fetch(ShareRequests.fetch(0, ShareRequests.P0, ShareRequests.P1))))
                .isEqualTo(Errors.NONE);
        shares.calls.clear();
    }

    ShareFetchResponseData fetch(ShareFetchRequestData request) {
        return kafka.ask(ApiKeys.SHARE_FETCH, version, request, new ShareFetchResponseData());
    }

    ShareAcknowledgeResponseData acknowledge(ShareAcknowledgeRequestData request) {
        return kafka.ask(
                ApiKeys.SHARE_ACKNOWLEDGE, version, request, new ShareAcknowledgeResponseData());
    }

    /** Sends a request whose response may come later. */
    void send(ApiMessage request) {
        kafka.sendOnly(KafkaExchange.frame(ApiKeys.forId(request.apiKey()), version, request));
    }

    /** Takes the oldest response, which must be that of a fetch. */
    ShareFetchResponseData fetched() {
        return KafkaExchange.read(
                kafka.replies.removeFirst(),
                ApiKeys.SHARE_FETCH,
                version,
                new ShareFetchResponseData());
    }

    ShareAcknowledgeResponseData acknowledged() {
        return KafkaExchange.read(
                kafka.replies.removeFirst(),
                ApiKeys.SHARE_ACKNOWLEDGE,
                version,
                new ShareAcknowledgeResponseData());
    }

    long usedBytes() {
        return memory.usedBytes(MemoryKind.SHARE_GROUPS);
    }

    /** Denies that one operation; everything else stays allowed. */
    void deny(Operation denied, ResourceType deniedType, String deniedName) {
        kafka.connection.security.caller =
                new FakeCaller((operation, type, name) ->
                        operation != denied || type != deniedType || !name.equals(deniedName));
    }

    static Errors error(ShareFetchResponseData response) {
        return Errors.forCode(response.errorCode());
    }

    static Errors error(ShareAcknowledgeResponseData response) {
        return Errors.forCode(response.errorCode());
    }

    static List<ShareFetchResponseData.PartitionData> partitions(ShareFetchResponseData response) {
        assertThat(error(response)).isEqualTo(Errors.NONE);
        return response.responses().stream().flatMap(topic -> topic.partitions().stream()).toList();
    }

    /** Such as {@code 0 NONE}. */
    static List<String> outcomes(ShareAcknowledgeResponseData response) {
        assertThat(error(response)).isEqualTo(Errors.NONE);
        return response.responses().stream()
                .flatMap(topic -> topic.partitions().stream())
                .map(each -> each.partitionIndex() + " " + Errors.forCode(each.errorCode()))
                .toList();
    }

    /** Such as {@code 0 NONE, acknowledged NONE}. */
    static List<String> outcomes(ShareFetchResponseData response) {
        return partitions(response).stream()
                .map(each ->
                        "%d %s, acknowledged %s"
                                .formatted(
                                        each.partitionIndex(),
                                        Errors.forCode(each.errorCode()),
                                        Errors.forCode(each.acknowledgeErrorCode())))
                .toList();
    }
}
