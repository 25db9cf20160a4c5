package io.mlog.rpc;

import io.mlog.core.metadata.image.ConfigOwner;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.Refusal;
import io.mlog.protocol.ShareAcknowledge;
import io.mlog.services.shares.Acknowledgement;
import io.mlog.services.shares.ShareService;
import io.mlog.services.topics.TopicService;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** ShareAcknowledge. */
final class ShareAcknowledgeHandler {
    private static final String RENEWALS_CONFIG = "share.renew.acknowledge.enable";

    private final ShareService shares;
    private final TopicService topics;

    ShareAcknowledgeHandler(ShareService shares, TopicService topics) {
        this.shares = shares;
        this.topics = topics;
    }

    void acknowledge(ShareAcknowledge.Request request, Call call) {
        List<CompletableFuture<ShareAcknowledge.Result>> results =
                request.partitions().stream().map(each -> result(request, each)).toList();
        call.answerWhenDone(
                CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new)),
                _ ->
                        new ShareAcknowledge.Response(
                                results.stream().map(CompletableFuture::join).toList(),
                                shares.lockDurationMs(request.group())));
    }

    private CompletableFuture<ShareAcknowledge.Result> result(
            ShareAcknowledge.Request request, ShareAcknowledge.Partition wanted) {
        return apply(request, wanted)
                .handle((_, failure) ->
                        new ShareAcknowledge.Result(
                                wanted.topic(),
                                wanted.partition(),
                                Optional.ofNullable(failure)
                                        .map(error ->
                                                refusal(
                                                        error,
                                                        isForbiddenRenewal(
                                                                request.group(), wanted)))));
    }

    /** Ignoring finished offsets, as Kafka does, would confirm a lock that expired long ago. */
    private CompletableFuture<Void> apply(
            ShareAcknowledge.Request request, ShareAcknowledge.Partition wanted) {
        if (isRecreated(wanted)) {
            return CompletableFuture.failedFuture(
                    new MlogException(
                            ErrorCode.UNKNOWN_TOPIC_ID,
                            "the records belong to another topic, or topic %s was deleted and created again"
                                    .formatted(wanted.topic())));
        }
        TopicPartition partition = new TopicPartition(wanted.topic(), wanted.partition());
        return shares.acknowledge(
                request.group(),
                request.memberId(),
                partition,
                wanted.offsets().stream().map(ShareAcknowledgeHandler::acknowledgement).toList(),
                false);
    }

    /** Kafka's share partition reports this with the error code of a lost lock. */
    private boolean isForbiddenRenewal(String group, ShareAcknowledge.Partition wanted) {
        return wanted.offsets().stream()
                        .anyMatch(each ->
                                each.action() == ShareAcknowledge.Action.RENEW
                                        && !each.undelivered())
                && topics.metadata()
                        .configs(ConfigOwner.group(group))
                        .getOrDefault(RENEWALS_CONFIG, "")
                        .strip()
                        .equalsIgnoreCase("false");
    }

    private boolean isRecreated(ShareAcknowledge.Partition wanted) {
        return wanted.topicId().isPresent()
                && topics.metadata()
                        .topic(wanted.topic())
                        .filter(topic -> !topic.id().equals(wanted.topicId().get()))
                        .isPresent();
    }

    private static Acknowledgement acknowledgement(ShareAcknowledge.Offsets offsets) {
        Acknowledgement plain =
                Acknowledgement.of(
                        offsets.first(),
                        offsets.last(),
                        switch (offsets.action()) {
                            case ACCEPT -> Acknowledgement.ACCEPT;
                            case RELEASE -> Acknowledgement.RELEASE;
                            case REJECT -> Acknowledgement.REJECT;
                            case RENEW -> Acknowledgement.RENEW;
                        });
        if (offsets.delayMs().isPresent()) {
            return plain.withDelayMs(offsets.delayMs().getAsInt());
        }
        return offsets.undelivered() ? plain.asUndelivered() : plain;
    }

    /**
     * The request has checked its ranges, so INVALID_REQUEST means that this leader has never
     * delivered the offsets, as after a leader change.
     */
    private static Refusal refusal(Throwable failure, boolean forbiddenRenewal) {
        if (MlogException.causeOf(failure) instanceof MlogException error) {
            if (forbiddenRenewal && error.code() == ErrorCode.INVALID_RECORD_STATE) {
                return new Refusal(
                        ErrorCode.INVALID_CONFIG,
                        "locks cannot be renewed, because the group's config share.renew.acknowledge.enable is false; they remain valid until they expire");
            }
            return new Refusal(
                    error.code() == ErrorCode.INVALID_REQUEST
                            ? ErrorCode.INVALID_RECORD_STATE
                            : error.code(),
                    error.reason());
        }
        throw new CompletionException(MlogException.causeOf(failure));
    }
}
