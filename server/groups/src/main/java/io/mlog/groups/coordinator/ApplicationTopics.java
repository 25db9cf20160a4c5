package io.mlog.groups.coordinator;

import io.mlog.groups.TopicCreation;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.services.groups.GroupCaller;
import io.mlog.services.topics.NewTopic;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has the changelogs and repartition topics of Kafka Streams applications created. Every heartbeat
 * names all that are missing until the coordinator has seen them, so this remembers which are being
 * created, and why others could not be. Any thread; its state is guarded by its monitor.
 */
final class ApplicationTopics {
    private static final Logger LOG = LoggerFactory.getLogger(ApplicationTopics.class);

    /** Most topics that are being created or have failed; the next heartbeats bring the others. */
    static final int MOST = 1_000;

    /** A failure that nobody has asked about for so long may be forgotten. */
    private static final long FORGET_MS = 60_000;

    private final TopicCreation creation;
    private final LongSupplier nowMs;
    private final Map<String, Attempt> attempts = new HashMap<>(); // guarded by this

    /** The creation of a topic. */
    private static final class Attempt {
        private boolean underWay = true;
        private @Nullable String failure; // the last one, also during the next attempt
        private long failedAtMs;

        private boolean isForgotten(long now) {
            return !underWay && now - failedAtMs > FORGET_MS;
        }
    }

    ApplicationTopics(TopicCreation creation, LongSupplier nowMs) {
        this.creation = creation;
        this.nowMs = nowMs;
    }

    /**
     * Begins to create those that are neither being created nor have just failed.
     *
     * @param pauseMs after a failure
     * @return why some cannot be created, by topic
     */
    SortedMap<String, String> create(
            Collection<CreatableTopic> missing, GroupCaller client, long pauseMs) {
        SortedMap<String, String> failures = new TreeMap<>();
        for (CreatableTopic topic : missing) {
            if (begin(topic.name(), pauseMs, failures)) {
                CompletableFuture.completedFuture(wanted(topic))
                        .thenCompose(wanted -> creation.create(client, wanted))
                        .whenComplete((created, failure) -> ended(topic.name(), failure));
            }
        }
        return failures;
    }

    private synchronized boolean begin(String topic, long pauseMs, Map<String, String> failures) {
        long now = nowMs.getAsLong();
        Attempt before = attempts.get(topic);
        if (before == null || before.isForgotten(now)) {
            boolean room = hasRoom(now);
            if (room) {
                attempts.put(topic, new Attempt());
            }
            return room;
        }
        if (before.failure != null) {
            failures.put(topic, before.failure);
        }
        if (before.underWay || now - before.failedAtMs < pauseMs) {
            return false;
        }
        before.underWay = true;
        return true;
    }

    private boolean hasRoom(long now) {
        if (attempts.size() >= MOST) {
            attempts.values().removeIf(each -> each.isForgotten(now));
        }
        return attempts.size() < MOST;
    }

    private void ended(String topic, @Nullable Throwable failure) {
        Throwable cause = failure == null ? null : MlogException.causeOf(failure);
        boolean exists =
                cause == null
                        || (cause instanceof MlogException refusal
                                && refusal.code() == ErrorCode.TOPIC_ALREADY_EXISTS);
        String why = cause instanceof MlogException refusal ? refusal.reason() : "" + cause;
        boolean news;
        synchronized (this) {
            Attempt attempt = attempts.get(topic);
            if (exists || attempt == null) {
                attempts.remove(topic);
                return;
            }
            news = !why.equals(attempt.failure);
            attempt.underWay = false;
            attempt.failure = why;
            attempt.failedAtMs = nowMs.getAsLong();
        }
        if (news) { // it is tried again every few seconds
            LOG.warn("a Kafka Streams application is waiting for its topic {}: {}", topic, why);
        }
    }

    private static NewTopic wanted(CreatableTopic topic) {
        Map<String, String> configs = new HashMap<>();
        topic.configs().forEach(config -> configs.put(config.name(), config.value()));
        return new NewTopic(
                topic.name(), topic.numPartitions(), topic.replicationFactor(), List.of(), configs);
    }
}
