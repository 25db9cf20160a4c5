package io.mlog.kafka.shares;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.kafka.api.ApiHandler;
import io.mlog.kafka.api.ApiVersionRange;
import io.mlog.kafka.api.KafkaLimits;
import io.mlog.kafka.api.TopicIds;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.services.Services;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.runtime.Timer;
import io.mlog.services.shares.ShareService;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.ApiKeys;

/** Creates the handlers of this package, and owns the sessions that they share. Any thread. */
public final class ShareHandlers {
    private final Services services;
    private final KafkaLimits limits;
    private final Timer timer;
    private final ShareSessions sessions;

    public ShareHandlers(Services services, KafkaLimits limits, MemoryBudget memory, Timer timer) {
        this.services = services;
        this.limits = limits;
        this.timer = timer;
        this.sessions = new ShareSessions(memory, limits.maxElements(), this::release);
    }

    /** The handler of that API. */
    public ApiHandler<?> create(ApiVersionRange versions) {
        return switch (ApiKeys.forId(versions.key())) {
            case SHARE_FETCH ->
                    new ShareFetchHandler(
                            versions, services, limits, timer, sessions, this::release);
            case SHARE_ACKNOWLEDGE ->
                    new ShareAcknowledgeHandler(versions, services, sessions, this::release);
            default -> new ShareStateHandler(versions, services.shares());
        };
    }

    /** Never fails: a lock that cannot be released expires, or is gone with the leadership. */
    private CompletableFuture<?> release(ShareSessions.Ended session) {
        ShareService shares;
        try {
            shares = services.shares().get();
        } catch (MlogException stopping) {
            return CompletableFuture.completedFuture(null);
        }
        MetadataImage image = services.topics().metadata();
        List<CompletableFuture<Void>> released = new ArrayList<>();
        for (ShareRequest.PartitionKey key : session.partitions()) {
            image.topic(TopicIds.of(key.topicId()))
                    .filter(key::isIn)
                    .map(topic -> new TopicPartition(topic.name(), key.partition()))
                    .ifPresent(partition ->
                            released.add(
                                    shares.release(
                                            session.member().group(),
                                            session.member().id(),
                                            partition)));
        }
        return CompletableFuture.allOf(released.toArray(CompletableFuture<?>[]::new))
                .exceptionally(_ -> null);
    }
}
