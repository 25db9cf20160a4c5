package io.mlog.inspection;

import io.mlog.core.kept.KeptHoldings;
import io.mlog.core.metadata.image.KeptImage;
import io.mlog.core.metadata.image.KeptTopic;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.metadata.image.RetentionPolicy;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.ByteSize;
import io.mlog.model.FindingCause;
import io.mlog.model.Plural;
import io.mlog.model.Remedy;
import io.mlog.model.TopicId;
import io.mlog.services.cluster.FindingReport;
import io.mlog.services.cluster.FindingReport.Level;
import io.mlog.services.security.Caller;
import io.mlog.services.text.GraceText;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Advice about deletions that can still be undone, limited to the topics that the caller may
 * describe. Clients show one finding for each subject, so the cluster gets at most four of them,
 * however many entries and brokers it has.
 */
final class KeptFindings {
    private static final int NAMED_DELETIONS = 2;
    private static final String UNKNOWN =
            " What the brokers still have is unknown, because they did not respond in time.";

    private final List<KeptTopic> newestFirst;
    private final MetadataImage image;

    private final long windowMs;
    private final long nowMs;
    private final Function<KeptTopic, Optional<KeptHoldings>> survey;

    /**
     * With a {@code topic}, only the entries with that former name count.
     *
     * @param survey returns what the brokers have of an entry, or nothing if that is unknown
     */
    KeptFindings(
            MetadataImage image,
            Caller caller,
            Optional<String> topic,
            long nowMs,
            Function<KeptTopic, Optional<KeptHoldings>> survey) {
        this.image = image;

        this.survey = survey;
        this.newestFirst =
                image.kept().topics().values().stream()
                        .filter(entry -> topic.orElse(entry.name()).equals(entry.name()))
                        .filter(entry -> caller.sees(entry.name()))
                        .sorted(
                                Comparator.comparingLong(KeptTopic::index)
                                        .reversed()
                                        .thenComparing(KeptTopic::name))
                        .toList();
        this.windowMs = KeptImage.windowMs(image);
        this.nowMs = nowMs;
    }

    /** The advice about the newest entry, whether or not it has records yet. */
    Optional<FindingReport.Entry> newest() {
        return newestFirst.stream()
                .findFirst()
                .map(entry ->
                        finding(
                                "topic",
                                entry.name(),
                                entry,
                                others(newestFirst.size() - 1, "older deletion")));
    }

    /**
     * Reports the newest deleted topics, and the newest shortened retention that has removed
     * records.
     *
     * @param withFiles returns those of the IDs for which this broker may have kept files
     */
    void report(FindingReport report, UnaryOperator<Set<TopicId>> withFiles) {
        List<KeptTopic> deleted = withCause(KeptTopic.Deletion.class);
        Set<String> names = new HashSet<>();
        List<KeptTopic> named =
                deleted.stream()
                        .filter(entry -> names.add(entry.name()))
                        .limit(NAMED_DELETIONS)
                        .toList();
        int unnamed = deleted.size() - named.size();
        for (KeptTopic entry : named) {
            report.add(
                    finding("topic", entry.name(), entry, others(unnamed, "more deleted topic")));
            unnamed = 0;
        }
        reportRetention(report, withFiles);
    }

    /** Reports the topic whose grace ends first, among those that the report covers. */
    void reportGrace(FindingReport report) {
        List<TopicImage> topics =
                image.kept().graces().entrySet().stream()
                        .sorted(Comparator.comparingLong(each -> each.getValue().index()))
                        .flatMap(each -> image.topic(each.getKey()).stream())
                        .filter(topic -> report.covers(topic.name()))
                        .filter(topic ->
                                !RetentionPolicy.of(image, topic).equals(RetentionPolicy.UNLIMITED))
                        .toList();
        if (topics.isEmpty()) {
            return;
        }
        TopicImage first = topics.getFirst();
        report.topic(
                Level.ADVICE,
                FindingCause.RETENTION_GRACE,
                first.name(),
                0,
                "%s was undeleted or restored. %s%s"
                        .formatted(
                                first.name(),
                                GraceText.ofTopic(image, first, nowMs).orElseThrow(),
                                topics.size() == 1
                                        ? ""
                                        : " Retention also spares %s."
                                                .formatted(
                                                        Plural.of(
                                                                topics.size() - 1, "more topic"))));
    }

    /** Brokers have different files, so a common subject keeps their findings to one line. */
    private void reportRetention(FindingReport report, UnaryOperator<Set<TopicId>> withFiles) {
        List<KeptTopic> shortened = withCause(KeptTopic.Retention.class);
        if (shortened.isEmpty()) {
            return;
        }
        Set<TopicId> local =
                withFiles.apply(shortened.stream().map(KeptTopic::id).collect(Collectors.toSet()));
        shortened.stream()
                .filter(entry -> local.contains(entry.id()) || hasRemoteRecords(entry))
                .findFirst()
                .map(entry ->
                        finding(
                                "cluster",
                                "",
                                entry,
                                others(shortened.size() - 1, "more shortened retention")))
                .ifPresent(report::add);
    }

    private FindingReport.Entry finding(
            String kind, String subject, KeptTopic entry, String others) {
        Optional<KeptHoldings> files = survey.apply(entry);
        if (files.filter(KeptHoldings::isLost).isPresent()) {
            return new FindingReport.Entry(
                    Level.ADVICE,
                    FindingCause.DATA_KEPT,
                    kind,
                    subject,
                    0,
                    "A topic named %s was deleted. %s%s"
                            .formatted(entry.name(), files.orElseThrow().problem(), others));
        }
        return new FindingReport.Entry(
                Level.ADVICE,
                FindingCause.DATA_KEPT,
                kind,
                subject,
                0,
                advice(entry, files) + others,
                undelete(entry));
    }

    private List<KeptTopic> withCause(Class<? extends KeptTopic.Cause> cause) {
        return newestFirst.stream().filter(entry -> cause.isInstance(entry.cause())).toList();
    }

    private static boolean hasRemoteRecords(KeptTopic entry) {
        return !entry.remote().values().stream().allMatch(RemoteLog::isEmpty);
    }

    /** The command has the ID, because the name can belong to several entries. */
    private static Remedy undelete(KeptTopic entry) {
        return Remedy.of("topic undelete").topic(entry.name()).with("--id=" + entry.id());
    }

    private String advice(KeptTopic entry, Optional<KeptHoldings> files) {
        String name = entry.name();
        Instant until = Instant.ofEpochSecond(entry.untilMs(windowMs, nowMs) / 1000);
        Remedy command = undelete(entry);
        return switch (entry.cause()) {
            case KeptTopic.Deletion _ ->
                    files.filter(KeptHoldings::isComplete).isPresent()
                            ? "A topic named %s was deleted, and is kept until %s.%s To bring it back, run %s."
                                    .formatted(name, until, problem(files), command)
                            : "A topic named %s was deleted.%s To bring back what remains before %s, run %s."
                                    .formatted(name, problem(files), until, command);
            case KeptTopic.Retention _ ->
                    "The retention of %s was shortened, and the records that this removes are kept until %s, unless a disk needs their space.%s If that was a mistake, correct the retention, and then run %s."
                            .formatted(
                                    name,
                                    until,
                                    files.map(KeptFindings::amount).orElse(UNKNOWN),
                                    command);
        };
    }

    private static String problem(Optional<KeptHoldings> files) {
        return files.map(KeptHoldings::problem)
                .map(text -> text.isEmpty() ? "" : " " + text)
                .orElse(UNKNOWN);
    }

    private static String amount(KeptHoldings files) {
        long bytes = files.localBytes() + files.remoteBytes();
        return files.unreachable().isEmpty()
                ? " The cluster has %s of them.".formatted(bytes == 0 ? "none" : ByteSize.of(bytes))
                : " What %s has kept is unknown.".formatted(String.join(", ", files.unreachable()));
    }

    private static String others(int count, String noun) {
        return count == 0
                ? ""
                : " To list %s, run mlog topic deleted.".formatted(Plural.of(count, noun));
    }
}
