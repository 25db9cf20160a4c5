package io.mlog.cli.topic;

import io.mlog.cli.terminal.OutputOption;
import io.mlog.client.DeletedTopics;
import io.mlog.model.TopicId;
import io.mlog.protocol.DiscardDeletedTopics;
import io.mlog.protocol.ListDeletedTopics.Discard;
import io.mlog.protocol.ListDeletedTopics.Entry;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Discards entries, waits briefly for the brokers and the store, and prints the result. */
record Discards(DeletedTopics deleted, OutputOption output, Duration maxWait) {
    /** The wait of a command without {@code --timeout}. */
    static final Duration DEFAULT_WAIT = Duration.ofSeconds(5);

    private static final long POLL_MS = 100;

    /** Returns the exit code, which is 1 if the command must be repeated. */
    int run(List<Entry> entries) throws InterruptedException {
        DiscardDeletedTopics.Response first = deleted.discard(entries);
        Map<TopicId, Discard> pending = byId(first);
        long deadline = System.nanoTime() + maxWait.toNanos();
        while (!pending.isEmpty() && System.nanoTime() - deadline < 0) {
            TimeUnit.MILLISECONDS.sleep(POLL_MS);
            pending = byId(deleted.discard(among(entries, pending)));
        }
        for (Entry each : entries) {
            Discard none = new Discard(each.topic(), each.topicId(), List.of(), false);
            print(
                    pending.getOrDefault(each.topicId(), none),
                    each.isSetAside() ? first.unreachable() : List.of());
        }
        return first.unreachable().isEmpty() ? 0 : 1;
    }

    /** Prints the state of one discard. */
    void print(Discard discard, List<String> unreachable) {
        String text = "discarded %s (ID %s)".formatted(discard.topic(), discard.topicId());
        String places = DeletedText.places(discard);
        if (!places.isEmpty()) {
            text += "; still pending, and completed automatically: " + places;
        }
        if (!unreachable.isEmpty()) {
            text +=
                    ", except on %s: repeat the command when every broker is online"
                            .formatted(String.join(", ", unreachable));
        }
        output.tell(
                text,
                "topic",
                discard.topic(),
                "topicId",
                discard.topicId(),
                "discarded",
                true,
                "pendingBrokers",
                discard.brokers(),
                "pendingStore",
                discard.store(),
                "unreachable",
                unreachable);
    }

    private static List<Entry> among(List<Entry> entries, Map<TopicId, Discard> pending) {
        return entries.stream().filter(each -> pending.containsKey(each.topicId())).toList();
    }

    private static Map<TopicId, Discard> byId(DiscardDeletedTopics.Response response) {
        Map<TopicId, Discard> pending = new HashMap<>();
        response.pending().forEach(each -> pending.put(each.topicId(), each));
        return pending;
    }
}
