package io.mlog.broker.topics;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.services.runtime.Retry;
import io.mlog.services.runtime.Timer;
import io.mlog.services.topics.NewTopic;
import io.mlog.services.topics.TopicService;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates the topics of the setting {@code create-topics} that do not exist. */
public final class InitialTopics {
    private static final Logger LOG = LoggerFactory.getLogger(InitialTopics.class);
    private static final Retry RETRY = Retry.every(1000);

    private final TopicService topics;
    private final Timer timer;

    public InitialTopics(TopicService topics, Timer timer) {
        this.topics = topics;
        this.timer = timer;
    }

    /**
     * Completes after the first attempt. A topic that needs more brokers or a quorum is retried in
     * the background.
     */
    public CompletableFuture<Void> create(List<String> entries) {
        return CompletableFuture.allOf(
                entries.stream()
                        .map(entry -> create(parse(entry)))
                        .toArray(CompletableFuture<?>[]::new));
    }

    private static NewTopic parse(String entry) {
        String[] parts = entry.split(":", -1);
        return new NewTopic(
                parts[0],
                parts.length > 1 ? Integer.parseInt(parts[1]) : -1,
                parts.length > 2 ? Integer.parseInt(parts[2]) : -1,
                List.of(),
                parts.length > 3 ? Map.of("cleanup.policy", parts[3]) : Map.of());
    }

    private CompletableFuture<?> create(NewTopic topic) {
        CompletableFuture<Void> attempted = new CompletableFuture<>();
        RETRY.run(
                timer,
                () ->
                        topics.metadata()
                                .topic(topic.name())
                                .map(CompletableFuture::completedFuture)
                                .orElseGet(() -> topics.create(topic, false)),
                (_, failure, _) -> {
                    boolean again =
                            failure != null && isRetried(topic, failure, !attempted.isDone());
                    attempted.complete(null);
                    return again;
                });
        return attempted;
    }

    private static boolean isRetried(NewTopic topic, Throwable cause, boolean first) {
        ErrorCode code =
                cause instanceof MlogException known
                        ? known.code()
                        : ErrorCode.UNKNOWN_SERVER_ERROR;
        if (code == ErrorCode.TOPIC_ALREADY_EXISTS) {
            return false;
        }
        boolean retried = code.retriable() || code == ErrorCode.INVALID_REPLICATION_FACTOR;
        if (first || !retried) {
            LOG.warn(
                    "cannot create the topic {} of create-topics{}: {}",
                    topic.name(),
                    retried ? " yet, and will retry" : "",
                    cause.getMessage());
        }
        return retried;
    }
}
