package io.mlog.features.undelete;

import io.mlog.core.metadata.image.KeptImage;
import io.mlog.core.metadata.image.KeptTopic;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.model.TopicId;
import io.mlog.protocol.ListDeletedTopics;
import io.mlog.protocol.ListDeletedTopics.Discard;
import io.mlog.protocol.ListDeletedTopics.Entry;
import io.mlog.protocol.SurveyKeptFiles;
import io.mlog.protocol.SurveyKeptFiles.Total;
import io.mlog.services.security.Caller;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;

/**
 * Joins the metadata and the brokers' totals into one page of kept data. Each broker reports its
 * first IDs after the previous page, so the first IDs of the union are complete.
 */
record Listing(MetadataImage image, long nowMs) {
    /** The order of pages. */
    static final Comparator<TopicId> ORDER =
            Comparator.comparingLong(TopicId::mostSignificantBits)
                    .thenComparingLong(TopicId::leastSignificantBits);

    ListDeletedTopics.Response page(
            ListDeletedTopics.Request request,
            Collection<SurveyKeptFiles.Response> surveys,
            Collection<Integer> unreachable,
            Caller caller) {
        Map<TopicId, Total> totals = new HashMap<>();
        for (SurveyKeptFiles.Response survey : surveys) {
            survey.totals().forEach(each -> totals.merge(each.topicId(), each, Listing::sum));
        }
        TreeSet<TopicId> ids = new TreeSet<>(ORDER);
        ids.addAll(totals.keySet());
        KeptImage kept = image.kept();
        kept.topics().forEach((id, topic) -> add(ids, id, topic.name(), request));
        kept.discarded().forEach((id, discarded) -> add(ids, id, discarded.name(), request));
        List<TopicId> page = ids.stream().limit(ListDeletedTopics.MAX_ENTRIES).toList();

        List<Entry> entries = new ArrayList<>();
        List<Discard> discards = new ArrayList<>();
        for (TopicId id : page) {
            entry(id, Optional.ofNullable(totals.get(id)))
                    .filter(entry -> caller.sees(entry.topic()))
                    .ifPresent(entries::add);
            discard(image, id).filter(each -> caller.sees(each.topic())).ifPresent(discards::add);
        }
        return new ListDeletedTopics.Response(
                KeptImage.windowMs(image),
                entries,
                discards,
                Brokers.names(image, unreachable),
                page.size() < ListDeletedTopics.MAX_ENTRIES
                        ? Optional.empty()
                        : Optional.of(page.getLast()));
    }

    /** The unfinished discard of an entry. */
    static Optional<Discard> discard(MetadataImage image, TopicId id) {
        return Optional.ofNullable(image.kept().discarded().get(id))
                .map(each ->
                        new Discard(
                                each.name(),
                                id,
                                Brokers.names(image, each.brokers()),
                                each.store()));
    }

    static String causeOf(KeptTopic kept) {
        return switch (kept.cause()) {
            case KeptTopic.Deletion _ -> ListDeletedTopics.DELETION;
            case KeptTopic.Retention _ -> ListDeletedTopics.RETENTION;
        };
    }

    static boolean isAfter(TopicId id, Optional<TopicId> after) {
        return after.isEmpty() || ORDER.compare(id, after.get()) > 0;
    }

    static Total sum(Total first, Total second) {
        return new Total(
                first.topicId(),
                first.topic(),
                first.setAside().or(second::setAside),
                Math.max(first.partitions(), second.partitions()),
                first.bytes() + second.bytes());
    }

    private static void add(
            TreeSet<TopicId> ids, TopicId id, String name, ListDeletedTopics.Request request) {
        if (isAfter(id, request.after()) && request.topic().map(name::equals).orElse(true)) {
            ids.add(id);
            if (ids.size() > ListDeletedTopics.MAX_ENTRIES) {
                ids.pollLast();
            }
        }
    }

    private Optional<Entry> entry(TopicId id, Optional<Total> total) {
        if (LocalFiles.isSetAside(image, id)) {
            return total.flatMap(files -> files.setAside().map(cause -> setAside(files, cause)));
        }
        return image.kept().topic(id).map(kept -> kept(kept, total.map(Total::bytes).orElse(0L)));
    }

    private Entry kept(KeptTopic kept, long localBytes) {
        return new Entry(
                kept.name(),
                kept.id(),
                causeOf(kept),
                Optional.of(kept.source()).filter(source -> !source.equals(kept.id())),
                kept.partitions().size(),
                localBytes,
                kept.remote().values().stream().mapToLong(RemoteLog::bytes).sum(),
                kept.index(),
                OptionalLong.of(kept.untilMs(0, nowMs)),
                OptionalLong.of(kept.untilMs(KeptImage.windowMs(image), nowMs)));
    }

    private static Entry setAside(Total files, String cause) {
        return new Entry(
                files.topic(),
                files.topicId(),
                cause,
                Optional.empty(),
                files.partitions(),
                files.bytes(),
                0,
                0,
                OptionalLong.empty(),
                OptionalLong.empty());
    }
}
