package io.mlog.broker.undelete;

import io.mlog.core.kept.KeptHoldings;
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
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Joins the metadata and the brokers' totals into one page of kept data. Each broker reports its
 * first IDs after the previous page, so the first IDs of the union are complete.
 */
record Listing(MetadataImage image, long nowMs) {
    /** The order of pages. */
    static final Comparator<TopicId> ORDER =
            Comparator.comparingLong(TopicId::mostSignificantBits)
                    .thenComparingLong(TopicId::leastSignificantBits);

    /** A broker reads the directory of every partition on a page, within a survey's timeout. */
    static final int PAGE_PARTITIONS = 5000;

    /** The ID after which the page must end, because its entries have too many partitions. */
    Optional<TopicId> lastId(ListDeletedTopics.Request request) {
        if (request.metadataOnly()) {
            return Optional.empty();
        }
        int partitions = 0;
        for (KeptTopic entry : entries(image, request.topic(), request.after()).toList()) {
            partitions += entry.partitions().size();
            if (partitions >= PAGE_PARTITIONS) {
                return Optional.of(entry.id());
            }
        }
        return Optional.empty();
    }

    /** The metadata's entries with this name that follow an ID, in the order of pages. */
    static Stream<KeptTopic> entries(
            MetadataImage image, Optional<String> topic, Optional<TopicId> after) {
        return image.kept().topics().values().stream()
                .filter(entry -> topic.map(entry.name()::equals).orElse(true))
                .filter(entry -> isAfter(entry.id(), after))
                .sorted(Comparator.comparing(KeptTopic::id, ORDER));
    }

    ListDeletedTopics.Response page(
            ListDeletedTopics.Request request,
            Map<Integer, SurveyKeptFiles.Response> surveys,
            Set<Integer> unreachable,
            Caller caller) {
        Map<TopicId, Map<Integer, Total>> totals = byId(surveys);
        TreeSet<TopicId> ids = new TreeSet<>(ORDER);
        ids.addAll(totals.keySet());
        KeptImage kept = image.kept();
        kept.topics().forEach((id, topic) -> add(ids, id, topic.name(), request));
        kept.discarded().forEach((id, discarded) -> add(ids, id, discarded.name(), request));
        Optional<TopicId> last = lastId(request);
        List<TopicId> page =
                ids.stream()
                        .takeWhile(id -> isUpTo(id, last))
                        .limit(ListDeletedTopics.MAX_ENTRIES)
                        .toList();

        List<Entry> entries = new ArrayList<>();
        List<Discard> discards = new ArrayList<>();
        for (TopicId id : page) {
            entry(id, totals.getOrDefault(id, Map.of()), unreachable, request.metadataOnly())
                    .filter(entry -> caller.sees(entry.topic()))
                    .ifPresent(entries::add);
            discard(image, id).filter(each -> caller.sees(each.topic())).ifPresent(discards::add);
        }
        return new ListDeletedTopics.Response(
                KeptImage.windowMs(image),
                entries,
                discards,
                Brokers.names(image, unreachable),
                page.size() < ListDeletedTopics.MAX_ENTRIES ? last : Optional.of(page.getLast()));
    }

    /** The totals by ID, and then by broker. */
    static Map<TopicId, Map<Integer, Total>> byId(Map<Integer, SurveyKeptFiles.Response> surveys) {
        Map<TopicId, Map<Integer, Total>> totals = new HashMap<>();
        surveys.forEach((broker, survey) -> {
            for (Total each : survey.totals()) {
                totals.computeIfAbsent(each.topicId(), _ -> new TreeMap<>()).put(broker, each);
            }
        });
        return totals;
    }

    KeptHoldings holdings(KeptTopic kept, Map<Integer, Total> totals, Set<Integer> unreachable) {
        Map<Integer, KeptHoldings.Report> reports = new HashMap<>();
        totals.forEach((broker, total) ->
                reports.put(
                        broker,
                        new KeptHoldings.Report(
                                total.bytes(),
                                total.incomplete().stream()
                                        .map(SurveyKeptFiles.Incomplete::partition)
                                        .collect(Collectors.toSet()))));
        return KeptHoldings.of(image, kept, reports, unreachable);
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

    static boolean isUpTo(TopicId id, Optional<TopicId> last) {
        return last.isEmpty() || ORDER.compare(id, last.get()) <= 0;
    }

    private static Total sum(Total first, Total second) {
        return new Total(
                first.topicId(),
                first.topic(),
                first.setAside().or(second::setAside),
                Math.max(first.partitions(), second.partitions()),
                first.bytes() + second.bytes(),
                List.of());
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

    private Optional<Entry> entry(
            TopicId id,
            Map<Integer, Total> totals,
            Set<Integer> unreachable,
            boolean metadataOnly) {
        if (LocalFiles.isSetAside(image, id)) {
            return totals.values().stream()
                    .reduce(Listing::sum)
                    .flatMap(files -> files.setAside().map(cause -> setAside(files, cause)));
        }
        return image.kept()
                .topic(id)
                .map(kept ->
                        kept(
                                kept,
                                metadataOnly
                                        ? Optional.empty()
                                        : Optional.of(holdings(kept, totals, unreachable))));
    }

    private Entry kept(KeptTopic kept, Optional<KeptHoldings> files) {
        return new Entry(
                kept.name(),
                kept.id(),
                causeOf(kept),
                Optional.of(kept.source()).filter(source -> !source.equals(kept.id())),
                kept.partitions().size(),
                files.map(KeptHoldings::localBytes).orElse(0L),
                kept.remote().values().stream().mapToLong(RemoteLog::bytes).sum(),
                kept.index(),
                OptionalLong.of(kept.untilMs(0, nowMs)),
                OptionalLong.of(kept.untilMs(KeptImage.windowMs(image), nowMs)),
                files.map(KeptHoldings::incomplete).orElse(0),
                files.map(KeptHoldings::unknown).orElse(0),
                files.filter(KeptHoldings::isLost).isPresent(),
                files.map(KeptHoldings::problem).orElse(""));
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
                OptionalLong.empty(),
                0,
                0,
                false,
                "");
    }
}
