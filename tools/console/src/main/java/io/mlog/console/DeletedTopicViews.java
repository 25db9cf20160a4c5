package io.mlog.console;

import static java.util.Comparator.comparing;
import static java.util.Comparator.comparingLong;

import io.mlog.model.TopicId;
import io.mlog.protocol.DiscardDeletedTopics;
import io.mlog.protocol.ListDeletedTopics;
import io.mlog.protocol.ListDeletedTopics.Entry;
import io.mlog.protocol.UndeleteTopic;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Lists, undeletes and discards kept data. The brokers check names and permissions. */
final class DeletedTopicViews {
    /** Data that was set aside has no time, and comes first because it may be the only copy. */
    private static final Comparator<Entry> BY_TIME =
            comparingLong(entry -> entry.sinceMs().orElse(Long.MAX_VALUE));

    private static final Map<String, Comparator<Entry>> COLUMNS =
            Map.of(
                    "topic", comparing(Entry::topic),
                    "cause", comparing(Entry::cause),
                    "localBytes", comparingLong(Entry::localBytes),
                    "remoteBytes", comparingLong(Entry::remoteBytes),
                    "sinceMs", BY_TIME,
                    "untilMs", BY_TIME);

    private DeletedTopicViews() {}

    record Listing(
            long windowMs,
            Rows<Entry> entries,
            Rows<ListDeletedTopics.Discard> discards,
            List<String> unreachable) {}

    /** The newest entries come first. */
    static Listing list(Visit visit, Query query) {
        ListDeletedTopics.Response all = visit.admin().deletedTopics().list(Optional.empty());
        List<Entry> entries =
                all.entries().stream()
                        .filter(entry -> query.likes(entry.topic()))
                        .sorted(BY_TIME.reversed())
                        .toList();
        List<ListDeletedTopics.Discard> discards =
                all.discards().stream().filter(each -> query.likes(each.topic())).toList();
        return new Listing(
                all.windowMs(),
                Rows.of(entries, query, COLUMNS, Function.identity()),
                new Rows<>(discards.size(), discards.stream().limit(Rows.MAX_ROWS).toList()),
                all.unreachable());
    }

    /**
     * Without the parameter {@code as}, the broker proposes a name. With {@code reclaim}, the topic
     * takes its former name from the topic that has it.
     */
    static UndeleteTopic.Response plan(Visit visit, Query query) {
        if (query.flag("reclaim")) {
            return visit.admin()
                    .deletedTopics()
                    .planReclaimName(query.text("topic"), Optional.of(id(query)));
        }
        return visit.admin()
                .deletedTopics()
                .planUndelete(query.text("topic"), Optional.of(id(query)), query.optional("as"));
    }

    /** The body has a line for each warning that the user saw. Another warning rejects it. */
    static UndeleteTopic.Response undelete(Visit visit, Query query) {
        UndeleteTopic.Response shown =
                new UndeleteTopic.Response(
                        query.text("topic"),
                        id(query),
                        query.text("as"),
                        0,
                        false,
                        query.lines().toList(),
                        List.of());
        return query.flag("reclaim")
                ? visit.admin().deletedTopics().reclaimName(shown)
                : visit.admin().deletedTopics().undelete(shown);
    }

    static DiscardDeletedTopics.Response discard(Visit visit, Query query) {
        return visit.admin()
                .deletedTopics()
                .discard(
                        new DiscardDeletedTopics.Entry(
                                query.text("topic"), id(query), query.flag("setAside")));
    }

    private static TopicId id(Query query) {
        String text = query.text("topicId");
        try {
            return TopicId.parse(text);
        } catch (IllegalArgumentException _) {
            throw Query.refusal(
                    "invalid value '%s' for 'topicId': expected a topic ID of 22 characters"
                            .formatted(text));
        }
    }
}
