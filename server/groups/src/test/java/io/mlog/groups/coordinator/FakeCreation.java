package io.mlog.groups.coordinator;

import io.mlog.groups.TopicCreation;
import io.mlog.services.groups.GroupCaller;
import io.mlog.services.topics.NewTopic;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Notes which topics are to be created, and does nothing before the test says what comes of it. */
final class FakeCreation implements TopicCreation {
    /** A topic that was asked for. */
    record Asked(GroupCaller client, NewTopic topic, CompletableFuture<Void> answer) {}

    private final GroupsBroker broker;
    private final ConcurrentLinkedQueue<Asked> asked = new ConcurrentLinkedQueue<>();

    FakeCreation(GroupsBroker broker) {
        this.broker = broker;
    }

    @Override
    public CompletableFuture<?> create(GroupCaller client, NewTopic topic) {
        CompletableFuture<Void> answer = new CompletableFuture<>();
        asked.add(new Asked(client, topic, answer));
        return answer;
    }

    /** What was asked for since the last call, by name. */
    List<Asked> taken() {
        List<Asked> taken = new ArrayList<>();
        for (Asked next = asked.poll(); next != null; next = asked.poll()) {
            taken.add(next);
        }
        taken.sort(Comparator.comparing(each -> each.topic().name()));
        return taken;
    }

    /** Creates everything that was asked for. */
    void create() {
        for (Asked each : taken()) {
            broker.topic(each.topic().name(), each.topic().partitions());
            each.answer().complete(null);
        }
    }
}
