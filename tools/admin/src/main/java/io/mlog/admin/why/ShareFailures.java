package io.mlog.admin.why;

import io.mlog.client.why.Phrases;
import io.mlog.model.FindingCause;
import io.mlog.model.Plural;
import io.mlog.model.Remedy;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.DescribeDeliveries.Deliveries;
import io.mlog.protocol.DescribeGroup;
import io.mlog.protocol.Finding;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Finds the records that a share group fails to finish, and what becomes of them. One use. */
final class ShareFailures {
    /** A second delivery is routine, for example after a member has restarted. */
    private static final int WARNING_DELIVERIES = 3;

    private static final int MAX_PROBLEMS = 3;
    private static final int MAX_RECORDS = 5;

    private final DescribeGroup.Response group;
    private final ShareProgress share;
    private final List<ShareCause> causes = new ArrayList<>();

    private ShareFailures(DescribeGroup.Response group, ShareProgress share) {
        this.group = group;
        this.share = share;
    }

    static List<ShareCause> causes(DescribeGroup.Response group, ShareProgress share) {
        ShareFailures all = new ShareFailures(group, share);
        all.deadLetterTopic();
        all.problems();
        all.failingRecords();
        all.noBackoff();
        all.discarded();
        return all.causes;
    }

    private void deadLetterTopic() {
        String topic = share.deadLetterTopic().orElse("");
        switch (share.deadLetters()) {
            case MISSING ->
                    unusable(
                            "does not exist",
                            "To create it",
                            ShareCommands.createDeadLetterTopic(topic));
            case NOT_ENABLED ->
                    unusable(
                            "does not have the config errors.deadletterqueue.group.enable=true",
                            "To set it",
                            ShareCommands.enableDeadLetterTopic(topic));
            case WRONG_PREFIX ->
                    unusable(
                            "does not have the name prefix that the broker setting dead-letter-topic-prefix requires",
                            "To use another topic",
                            ShareCommands.configure(
                                    group.group(), "errors.deadletterqueue.topic.name=TOPIC"));
            case NONE -> {
                if (waits()) {
                    noDeadLetterTopic();
                }
            }
            case READY, UNKNOWN -> {}
        }
    }

    private void noDeadLetterTopic() {
        List<TopicPartition> waiting = share.where(each -> each.awaitingDeadLetter() > 0);
        List<Remedy> steps =
                share.partitions().stream()
                        .findFirst()
                        .map(first ->
                                List.of(
                                        ShareCommands.createQueue(
                                                group.group(), first.partition().topic())))
                        .orElseGet(() -> ShareCommands.addDeadLetterTopic(group.group()));
        add(
                waiting.isEmpty() ? Finding.WARNING : Finding.PROBLEM,
                FindingCause.DEAD_LETTER_TOPIC,
                waiting,
                "the group has no dead-letter topic, so rejected and undeliverable records wait, and will stop their partitions",
                List.of("To set one up, run as an administrator: " + Remedy.line(steps)),
                steps);
    }

    private void unusable(String fault, String purpose, Remedy repair) {
        List<TopicPartition> losing =
                share.where(each -> each.discarded() > 0 || each.awaitingDeadLetter() > 0);
        List<Remedy> steps =
                waits()
                        ? List.of(repair)
                        : List.of(
                                repair, ShareCommands.configure(group.group(), ShareCommands.WAIT));
        add(
                losing.isEmpty() ? Finding.WARNING : Finding.PROBLEM,
                FindingCause.DEAD_LETTER_TOPIC,
                losing,
                "the dead-letter topic %s %s, so rejected and undeliverable records %s"
                        .formatted(
                                share.deadLetterTopic().orElse(""),
                                fault,
                                waits() ? "wait, and will stop their partitions" : "are discarded"),
                // The leader's report has no finding of its own, and can name another obstacle.
                Stream.concat(
                                Stream.of(purpose + ", run: " + Remedy.line(steps)),
                                leaderReports().limit(1).map(Phrases::sentence))
                        .toList(),
                // The operator has to choose the other topic's name.
                share.deadLetters() == ShareProgress.DeadLetters.WRONG_PREFIX ? List.of() : steps);
    }

    private boolean waits() {
        return share.waitsForDeadLetters();
    }

    private Stream<String> leaderReports() {
        return share.partitions().stream()
                .flatMap(each ->
                        each.deliveries().flatMap(Deliveries::problem).stream()
                                .map(problem ->
                                        "the leader of %s reports: %s"
                                                .formatted(each.partition(), problem)));
    }

    private void problems() {
        List<TopicPartition> affected = share.where(each -> each.problem().isPresent());
        List<String> reports = leaderReports().limit(MAX_PROBLEMS).toList();
        if (!reports.isEmpty()) {
            add(
                    Finding.WARNING,
                    FindingCause.DELIVERY_PROBLEM,
                    affected,
                    reports.get(0),
                    Stream.concat(
                                    reports.stream().skip(1).map(Phrases::sentence),
                                    Phrases.morePartitions(
                                            affected.size() - reports.size(), "a problem"))
                            .toList(),
                    List.of());
        }
    }

    private void failingRecords() {
        List<UnfinishedRecord> failing =
                UnfinishedRecord.of(share)
                        .filter(each -> each.count() > 1)
                        .sorted(Comparator.comparingInt(UnfinishedRecord::count).reversed())
                        .toList();
        if (failing.isEmpty()) {
            return;
        }
        UnfinishedRecord worst = failing.get(0);
        List<String> details = new ArrayList<>(List.of(worst.printAdvice()));
        details.addAll(atTheLimit(worst.deliveries().deliveryLimit()));
        failing.stream()
                .limit(MAX_RECORDS)
                .skip(1)
                .forEach(each -> details.add(Phrases.sentence(failure(each))));
        add(
                worst.count() >= WARNING_DELIVERIES || worst.isLastDelivery()
                        ? Finding.WARNING
                        : Finding.NOTE,
                FindingCause.RECORD_FAILING,
                failing.stream().map(UnfinishedRecord::partition).distinct().toList(),
                failure(worst),
                details,
                List.of(ShareCommands.print(worst.partition(), worst.record().offset())));
    }

    private String failure(UnfinishedRecord record) {
        return "%s keeps failing: %s".formatted(record.name(), record.state(group));
    }

    private List<String> atTheLimit(int limit) {
        String condition = "If delivery %s also fails, the record is ".formatted(limit);
        return switch (share.deadLetters()) {
            case NONE ->
                    waits()
                            ? List.of(condition + "kept until the group has a dead-letter topic.")
                            : List.of(
                                    condition
                                            + "discarded, because the group has no dead-letter topic.",
                                    keepAdvice());
            case MISSING, NOT_ENABLED, WRONG_PREFIX ->
                    List.of(
                            condition
                                    + (waits()
                                            ? "kept until the dead-letter topic can be used."
                                            : "discarded, because the dead-letter topic cannot be used."));
            case READY, UNKNOWN ->
                    List.of(
                            condition
                                    + share.deadLetterTopic()
                                            .map("written to the dead-letter topic %s."::formatted)
                                            .orElse(
                                                    "written to the group's dead-letter topic, or discarded if there is none."));
        };
    }

    private String keepAdvice() {
        return "To keep such records, run: "
                + Remedy.line(ShareCommands.addDeadLetterTopic(group.group()));
    }

    private void noBackoff() {
        long count = share.total(Deliveries::exhaustedQuickly);
        if (count > 0 && share.millis("share.retry.backoff.ms") == 0) {
            List<TopicPartition> affected = share.where(each -> each.exhaustedQuickly() > 0);
            Remedy backoff = ShareCommands.configure(group.group(), "share.retry.backoff.ms=10s");
            add(
                    Finding.NOTE,
                    FindingCause.NO_RETRY_BACKOFF,
                    affected,
                    "%s in %s reached the delivery limit within seconds, because the group has no retry backoff"
                            .formatted(Plural.of(count, "record"), Phrases.partitions(affected)),
                    List.of("To let records outlast an outage, run: " + backoff),
                    List.of(backoff));
        }
    }

    /** A note, because the total remains long after the cause has gone. */
    private void discarded() {
        long count = share.total(Deliveries::discarded);
        if (count > 0) {
            List<TopicPartition> affected = share.where(each -> each.discarded() > 0);
            add(
                    Finding.NOTE,
                    FindingCause.RECORDS_DISCARDED,
                    affected,
                    "%s discarded in %s after a rejection or the last delivery, without a dead letter"
                            .formatted(
                                    Plural.of(count, "record was", "records were"),
                                    Phrases.partitions(affected)),
                    share.deadLetters() == ShareProgress.DeadLetters.NONE
                            ? List.of(keepAdvice())
                            : List.of(),
                    share.deadLetters() == ShareProgress.DeadLetters.NONE
                            ? ShareCommands.addDeadLetterTopic(group.group())
                            : List.of());
        }
    }

    private void add(
            String level,
            FindingCause code,
            List<TopicPartition> partitions,
            String reason,
            List<String> details,
            List<Remedy> remedies) {
        causes.add(new ShareCause(level, code, partitions.size(), reason, details, remedies));
    }
}
