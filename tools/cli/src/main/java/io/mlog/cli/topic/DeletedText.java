package io.mlog.cli.topic;

import io.mlog.cli.terminal.Printable;
import io.mlog.cli.terminal.Table;
import io.mlog.model.ByteSize;
import io.mlog.model.TopicId;
import io.mlog.protocol.ListDeletedTopics;
import io.mlog.protocol.ListDeletedTopics.Discard;
import io.mlog.protocol.ListDeletedTopics.Entry;
import io.mlog.services.text.JsonText;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** Formats the data that can be undeleted, and the unfinished discards. */
final class DeletedText {
    private DeletedText() {}

    /** The table and the unfinished discards, as lines. */
    static String listing(ListDeletedTopics.Response listed) {
        StringBuilder text = new StringBuilder();
        if (!listed.entries().isEmpty()) {
            text.append(table(listed.entries(), listed.unreachable().isEmpty()));
        } else {
            text.append(listed.unreachable().isEmpty() ? "nothing" : "nothing known")
                    .append(" can be undeleted")
                    .append(listed.windowMs() == 0 ? ", and undelete-window-ms is 0\n" : "\n");
        }
        for (Entry each : listed.entries()) {
            if (!each.problem().isEmpty()) {
                text.append(
                        Printable.of(
                                "%s (ID %s): %s"
                                        .formatted(each.topic(), each.topicId(), each.problem())));
                text.append('\n');
            }
        }
        for (Discard each : listed.discards()) {
            text.append(
                    Printable.of(
                            "discarding %s (ID %s): waiting for %s"
                                    .formatted(each.topic(), each.topicId(), places(each))));
            text.append('\n');
        }
        return text.toString();
    }

    /**
     * A row for each entry.
     *
     * @param complete whether every broker has reported its files
     */
    static String table(List<Entry> entries, boolean complete) {
        Table table =
                new Table(
                        "TOPIC", "ID", "CAUSE", "PARTITIONS", "LOCAL", "REMOTE", "SINCE", "UNTIL");
        for (Entry each : entries) {
            table.row(
                    each.topic(),
                    each.topicId(),
                    each.cause(),
                    each.partitions(),
                    complete ? ByteSize.of(each.localBytes()) : atLeast(each.localBytes()),
                    ByteSize.of(each.remoteBytes()),
                    time(each.sinceMs()).orElse("-"),
                    each.lost() ? "files dropped" : time(each.untilMs()).orElse("never expires"));
        }
        return table.text();
    }

    /** One object for each entry and each unfinished discard. */
    static Stream<String> json(ListDeletedTopics.Response listed) {
        return Stream.concat(
                        listed.entries().stream().map(each -> json(each, listed.unreachable())),
                        listed.discards().stream().map(DeletedText::json))
                .map(JsonText::of);
    }

    private static Map<String, Object> json(Entry entry, List<String> unreachable) {
        Map<String, Object> object = object(entry.topic(), entry.topicId(), "kept");
        object.put("cause", entry.cause());
        object.put("partitions", entry.partitions());
        object.put("localBytes", entry.localBytes());
        object.put("remoteBytes", entry.remoteBytes());
        object.put("sinceMs", entry.sinceMs());
        object.put("untilMs", entry.untilMs());
        object.put("unreachable", unreachable);
        object.put("incompletePartitions", entry.incompletePartitions());
        object.put("unknownPartitions", entry.unknownPartitions());
        object.put("lost", entry.lost());
        object.put("problem", entry.problem());
        return object;
    }

    private static Map<String, Object> json(Discard discard) {
        Map<String, Object> object = object(discard.topic(), discard.topicId(), "discarding");
        object.put("pendingBrokers", discard.brokers());
        object.put("pendingStore", discard.store());
        return object;
    }

    private static Map<String, Object> object(String topic, TopicId id, String state) {
        Map<String, Object> object = new LinkedHashMap<>();
        object.put("topic", topic);
        object.put("topicId", id);
        object.put("state", state);
        return object;
    }

    /** The sentence about brokers that did not report their files, if there are any. */
    static Optional<String> unreachable(List<String> nodes) {
        return nodes.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        Printable.of(
                                "No response from %s: the data that is kept or set aside there is unknown."
                                        .formatted(String.join(", ", nodes))));
    }

    /** Where the data of a discarded entry may remain. */
    static String places(Discard discard) {
        List<String> places = new ArrayList<>(discard.brokers());
        if (discard.store()) {
            places.add("the remote store");
        }
        return String.join(", ", places);
    }

    /** In UTC, to the second. */
    static Optional<String> time(OptionalLong ms) {
        return ms.stream().mapToObj(at -> Instant.ofEpochSecond(at / 1000).toString()).findAny();
    }

    private static String atLeast(long bytes) {
        return bytes == 0 ? "unknown" : "at least " + ByteSize.of(bytes);
    }
}
