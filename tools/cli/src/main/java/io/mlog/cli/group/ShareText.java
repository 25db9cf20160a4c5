package io.mlog.cli.group;

import io.mlog.admin.why.ShareProgress;
import io.mlog.cli.terminal.Printable;
import io.mlog.cli.terminal.Table;
import io.mlog.model.Elapsed;
import io.mlog.model.Plural;
import io.mlog.protocol.DescribeDeliveries.Deliveries;
import io.mlog.protocol.DescribeDeliveries.Unfinished;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;

/** The deliveries of share groups for people. */
final class ShareText {
    /** The headings of {@link #totals}. */
    static final List<String> TOTALS =
            List.of(
                    "BACKLOG",
                    "IN FLIGHT",
                    "REDELIVERIES",
                    "DEAD-LETTER TOPIC",
                    "RECENT DEAD LETTERS",
                    "RECENT DISCARDS");

    private static final String NONE = "-";

    private ShareText() {}

    /** The cells of a group in a list. */
    static List<String> totals(Optional<ShareProgress> group) {
        return group.map(share ->
                        List.of(
                                total(share, Deliveries::backlog),
                                total(share, Deliveries::inFlight),
                                total(share, Deliveries::redeliveries),
                                share.deadLetterTopic()
                                        .orElse(share.configs().isEmpty() ? "?" : NONE),
                                total(share, Deliveries::deadLettered),
                                total(share, Deliveries::discarded)))
                .orElse(Collections.nCopies(TOTALS.size(), NONE));
    }

    private static String total(ShareProgress share, ToLongFunction<Deliveries> count) {
        return share.total(count) + (share.isComplete() ? "" : "+");
    }

    /** The partitions, the dead-letter topic and the unfinished records of a group. */
    static String deliveries(ShareProgress share) {
        return partitions(share)
                + "\n"
                + waiting(share)
                + line(deadLetterTopic(share))
                + unfinished(share);
    }

    private static String partitions(ShareProgress share) {
        if (share.partitions().isEmpty()) {
            return line(
                    share.error()
                            .map(error -> "the start offsets cannot be read: " + error)
                            .orElse("no partitions"));
        }
        Table table =
                new Table(
                        "TOPIC",
                        "PARTITION",
                        "START OFFSET",
                        "BACKLOG",
                        "IN FLIGHT",
                        "REDELIVERIES",
                        "RECENT DEAD LETTERS",
                        "RECENT DISCARDS",
                        "WAITING");
        StringBuilder notes = new StringBuilder();
        for (ShareProgress.Partition each : share.partitions()) {
            table.row(
                    each.partition().topic(),
                    each.partition().partition(),
                    each.startOffset() < 0 ? NONE : each.startOffset(),
                    count(each, Deliveries::backlog),
                    count(each, Deliveries::inFlight),
                    count(each, Deliveries::redeliveries),
                    count(each, Deliveries::deadLettered),
                    count(each, Deliveries::discarded),
                    count(each, Deliveries::waiting));
            each.error()
                    .or(() -> each.deliveries().flatMap(Deliveries::problem))
                    .ifPresent(note -> notes.append(line(each.partition() + ": " + note)));
        }
        return table.text() + notes;
    }

    private static String count(
            ShareProgress.Partition partition, ToLongFunction<Deliveries> count) {
        return partition
                .deliveries()
                .map(deliveries -> Long.toString(count.applyAsLong(deliveries)))
                .orElse(NONE);
    }

    private static String waiting(ShareProgress share) {
        return share.total(Deliveries::waiting) == 0
                ? ""
                : line(
                        "waiting: %s for a retry, %s for the delivery delay"
                                .formatted(
                                        total(share, Deliveries::inBackoff),
                                        total(share, Deliveries::delayed)));
    }

    private static String deadLetterTopic(ShareProgress share) {
        String name = share.deadLetterTopic().orElse("unknown (cannot read the group's configs)");
        long waiting = share.total(Deliveries::awaitingDeadLetter);
        return "dead-letter topic: "
                + switch (share.deadLetters()) {
                    case NONE ->
                            "none (rejected and undeliverable records %s)"
                                    .formatted(
                                            share.waitsForDeadLetters() ? "wait" : "are discarded");
                    case READY, UNKNOWN -> name;
                    case MISSING -> name + " (does not exist)";
                    case NOT_ENABLED -> name + " (lacks errors.deadletterqueue.group.enable=true)";
                    case WRONG_PREFIX -> name + " (lacks the brokers' dead-letter-topic-prefix)";
                }
                + (waiting > 0 ? "; " + Plural.of(waiting, "record") + " not written yet" : "");
    }

    private static String unfinished(ShareProgress share) {
        if (share.total(deliveries -> deliveries.unfinished().size()) == 0) {
            return "";
        }
        Table table =
                new Table(
                        "TOPIC",
                        "PARTITION",
                        "UNFINISHED OFFSET",
                        "DELIVERY",
                        "HELD BY",
                        "LOCK EXPIRES IN",
                        "RETRY IN");
        for (ShareProgress.Partition each : share.partitions()) {
            for (Unfinished record :
                    each.deliveries().map(Deliveries::unfinished).orElse(List.of())) {
                table.row(
                        each.partition().topic(),
                        each.partition().partition(),
                        record.offset(),
                        record.deliveryCount() + " of " + count(each, Deliveries::deliveryLimit),
                        record.memberId().orElse(NONE),
                        record.memberId().isPresent() ? seconds(record.lockRemainingMs()) : NONE,
                        record.retryInMs() > 0 ? seconds(record.retryInMs()) : NONE);
            }
        }
        return "\n" + table.text();
    }

    private static String seconds(long ms) {
        return Elapsed.of(Math.ceilDiv(ms, 1000) * 1000);
    }

    private static String line(String text) {
        return Printable.of(text) + "\n";
    }
}
