package io.mlog.features;

import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.services.topics.NewTopic;
import io.mlog.services.topics.TopicService;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Creates a topic of the coordinators when needed. All callers here share one creation; other
 * brokers may create the topic at the same time, and the first creation counts. Any thread.
 */
public final class InternalTopicCreation {
    private final TopicService topics;
    private final NewTopic wanted;
    private @Nullable CompletableFuture<TopicImage> underWay; // guarded by this

    public InternalTopicCreation(TopicService topics, NewTopic wanted) {
        this.topics = topics;
        this.wanted = wanted;
    }

    /** The topic, as this broker has acted on it; fails with COORDINATOR_NOT_AVAILABLE. */
    public CompletableFuture<TopicImage> topic() {
        return topics.metadata()
                .topic(wanted.name())
                .map(CompletableFuture::completedFuture)
                .orElseGet(this::created);
    }

    private CompletableFuture<TopicImage> created() {
        CompletableFuture<TopicImage> mine = new CompletableFuture<>();
        synchronized (this) {
            if (underWay != null) {
                return underWay;
            }
            underWay = mine;
        }
        topics.create(possible(), false)
                .exceptionallyCompose(failure -> existing(MlogException.causeOf(failure)))
                .whenComplete((topic, failure) -> {
                    synchronized (this) {
                        underWay = null;
                    }
                    if (failure == null) {
                        mine.complete(topic);
                    } else {
                        mine.completeExceptionally(notNow(MlogException.causeOf(failure)));
                    }
                });
        return mine;
    }

    /** With fewer replicas while there are fewer brokers; the controller adds them later. */
    private NewTopic possible() {
        int brokers = topics.metadata().brokers().size();
        return new NewTopic(
                wanted.name(),
                wanted.partitions(),
                Math.clamp(brokers, 1, wanted.replicas()),
                wanted.assignments(),
                wanted.configs());
    }

    private CompletableFuture<TopicImage> existing(Throwable failure) {
        boolean exists =
                failure instanceof MlogException refusal
                        && refusal.code() == ErrorCode.TOPIC_ALREADY_EXISTS;
        return exists
                ? topics.caughtUp()
                        .thenApply(image ->
                                image.topic(wanted.name())
                                        .orElseThrow(() -> (MlogException) failure))
                : CompletableFuture.failedFuture(failure);
    }

    /** A temporary failure gets the error code on which clients wait and retry. */
    private Throwable notNow(Throwable failure) {
        return failure instanceof MlogException refusal
                        && (refusal.code().retriable()
                                || refusal.code() == ErrorCode.TOPIC_ALREADY_EXISTS)
                ? new MlogException(
                        ErrorCode.COORDINATOR_NOT_AVAILABLE,
                        "%s cannot be created yet: %s".formatted(wanted.name(), refusal.reason()))
                : failure;
    }
}
