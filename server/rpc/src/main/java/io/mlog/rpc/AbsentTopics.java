package io.mlog.rpc;

import io.mlog.core.metadata.image.TopicImage;
import io.mlog.services.topics.TopicService;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Requests that may have to create their topic first. During the creation all later requests of the
 * same event loop for that topic queue behind the first, so that a connection's records keep their
 * order. Each event loop has its own queues; they are bounded by the requests in flight of its
 * connections.
 */
final class AbsentTopics {
    private final TopicService topics;
    private final ThreadLocal<Map<Wanted, Queue<Waiting>>> waitingByTopic =
            ThreadLocal.withInitial(HashMap::new);

    AbsentTopics(TopicService topics) {
        this.topics = topics;
    }

    private record Waiting(Call call, Call.Step<TopicImage> next) {}

    /** Each principal waits by itself, since one may create the topic and another not. */
    private record Wanted(String topic, String principal) {}

    /**
     * Continues with the topic on this event loop: immediately when it exists, otherwise once it
     * does.
     *
     * @param beforeWaiting runs if {@code next} is deferred, and copies what refers to the
     *     request's buffer
     */
    void withTopic(String name, Call call, Runnable beforeWaiting, Call.Step<TopicImage> next) {
        Map<Wanted, Queue<Waiting>> waiting = waitingByTopic.get();
        Wanted wanted = new Wanted(name, call.caller().principal());
        Queue<Waiting> before = waiting.isEmpty() ? null : waiting.get(wanted);
        if (before != null) {
            beforeWaiting.run();
            before.add(new Waiting(call, next));
            return;
        }
        Optional<TopicImage> topic = topics.metadata().topic(name);
        if (topic.isPresent()) {
            next.take(topic.get());
            return;
        }
        beforeWaiting.run();
        Queue<Waiting> queue = new ArrayDeque<>();
        queue.add(new Waiting(call, next));
        CompletableFuture<TopicImage> creation = topics.by(call.caller()).ensureExists(name);
        waiting.put(wanted, queue);
        creation.whenComplete(
                (created, failure) -> call.execute(() -> release(wanted, created, failure)));
    }

    private void release(Wanted wanted, TopicImage topic, @Nullable Throwable failure) {
        Queue<Waiting> queue = waitingByTopic.get().remove(wanted);
        if (queue == null) {
            return;
        }
        for (Waiting waiting : queue) {
            if (failure != null) {
                waiting.call.fail(failure);
            } else {
                waiting.call.execute(() -> waiting.next.take(topic));
            }
        }
    }
}
