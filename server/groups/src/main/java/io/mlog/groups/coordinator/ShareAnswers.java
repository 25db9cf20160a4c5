package io.mlog.groups.coordinator;

import io.mlog.groups.api.ParsedRequest;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.AlterShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.DeleteShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.DescribeShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.ShareGroupDescribeRequest;
import org.apache.kafka.common.requests.ShareGroupHeartbeatRequest;

/** The responses to Kafka's requests about share groups. Any thread; no state. */
final class ShareAnswers {
    private final ShareHeartbeats heartbeats;
    private final Descriptions descriptions;
    private final ShareOffsets offsets;

    ShareAnswers(ShareHeartbeats heartbeats, Descriptions descriptions, ShareOffsets offsets) {
        this.heartbeats = heartbeats;
        this.descriptions = descriptions;
        this.offsets = offsets;
    }

    CompletableFuture<? extends ApiMessage> answer(
            ParsedRequest request, CallerContext caller, TopicDirectory topics) {
        return switch (request.message()) {
            case ShareGroupHeartbeatRequest r -> heartbeats.answer(r.data(), caller, topics);
            case ShareGroupDescribeRequest r -> descriptions.share(r.data(), caller);
            case DescribeShareGroupOffsetsRequest r -> offsets.describe(r.data(), caller);
            case AlterShareGroupOffsetsRequest r -> offsets.alter(r.data(), caller, topics);
            case DeleteShareGroupOffsetsRequest r -> offsets.delete(r.data(), caller);
            default ->
                    throw new IllegalStateException(
                            request.message().apiKey() + " has no response type");
        };
    }
}
