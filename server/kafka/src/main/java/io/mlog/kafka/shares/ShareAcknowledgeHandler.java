package io.mlog.kafka.shares;

import io.mlog.kafka.api.ApiHandler;
import io.mlog.kafka.api.ApiVersionRange;
import io.mlog.kafka.api.Call;
import io.mlog.kafka.api.HashedByIdentity;
import io.mlog.services.Services;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData.NodeEndpoint;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData.PartitionData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData.ShareAcknowledgeTopicResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.Readable;

/** ShareAcknowledge: responds when the acknowledgements are stored, and may close the session. */
final class ShareAcknowledgeHandler implements ApiHandler<ShareRequest> {
    private final ApiVersionRange versions;
    private final Services services;
    private final ShareSessions sessions;
    private final Function<ShareSessions.Ended, CompletableFuture<?>> release;

    ShareAcknowledgeHandler(
            ApiVersionRange versions,
            Services services,
            ShareSessions sessions,
            Function<ShareSessions.Ended, CompletableFuture<?>> release) {
        this.versions = versions;
        this.services = services;
        this.sessions = sessions;
        this.release = release;
    }

    @Override
    public ApiVersionRange versions() {
        return versions;
    }

    @Override
    public ShareRequest parse(Readable request, short version) {
        return ShareRequest.read(request, ApiKeys.SHARE_ACKNOWLEDGE, version);
    }

    @Override
    public void handle(ShareRequest request, Call call) {
        try {
            ShareCall share = new ShareCall(request, call, services);
            call.replyWhen(
                    acknowledge(request, share)
                            .thenApply(outcomes -> response(outcomes, share, call)));
        } catch (ApiException e) {
            call.reply(
                    new ShareAcknowledgeResponseData()
                            .setErrorCode(Errors.forException(e).code())
                            .setErrorMessage(e.getMessage()));
        }
    }

    private CompletableFuture<List<ShareCall.Outcome>> acknowledge(
            ShareRequest request, ShareCall share) {
        if (request.epoch() != ShareRequest.CLOSE) {
            sessions.acknowledge(share.member(), request.epoch());
            return share.acknowledge();
        }
        ShareSessions.Ended session = sessions.close(share.member());
        return share.acknowledge().thenCombine(release.apply(session), (outcomes, _) -> outcomes);
    }

    private ShareAcknowledgeResponseData response(
            List<ShareCall.Outcome> outcomes, ShareCall share, Call call) {
        ShareAcknowledgeResponseData response = new ShareAcknowledgeResponseData();
        if (call.version() >= ShareRequest.FIRST_WITH_RENEWALS) {
            response.setAcquisitionLockTimeoutMs(
                    share.shares().lockDurationMs(share.member().group()));
        }
        CurrentLeaders leaders = new CurrentLeaders(services, call.connection());
        Map<Uuid, ShareAcknowledgeTopicResponse> topics = new LinkedHashMap<>();
        for (ShareCall.Outcome outcome : outcomes) {
            PartitionData entry = new PartitionData().setPartitionIndex(outcome.key().partition());
            outcome.refusal()
                    .ifPresent(refusal ->
                            entry.setErrorCode(refusal.code()).setErrorMessage(refusal.message()));
            CurrentLeaders.Leader leader = leaders.after(entry.errorCode(), outcome.key());
            entry.currentLeader().setLeaderId(leader.id()).setLeaderEpoch(leader.epoch());
            topics.computeIfAbsent(
                            outcome.key().topicId(),
                            id -> new HashedByIdentity.AcknowledgedTopic().setTopicId(id))
                    .partitions()
                    .add(entry);
        }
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
