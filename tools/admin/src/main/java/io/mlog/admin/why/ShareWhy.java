package io.mlog.admin.why;

import io.mlog.client.why.Phrases;
import io.mlog.model.Plural;
import io.mlog.protocol.DescribeDeliveries.Deliveries;
import io.mlog.protocol.DescribeGroup;
import io.mlog.protocol.Diagnosis;
import io.mlog.protocol.Finding;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Explains the state of a share group: its totals, what is wrong, and its latest events. */
final class ShareWhy {
    private ShareWhy() {}

    static List<String> sentences(GroupLag lag, List<Finding> reported, ShareProgress share) {
        DescribeGroup.Response group = lag.group();
        // Two causes can have the same remedy.
        Set<String> lines = new LinkedHashSet<>();
        lines.add(
                "Group %s is a share group with %s and is %s in epoch %s. Its coordinator is %s."
                        .formatted(
                                group.group(),
                                Plural.of(group.members().size(), "member"),
                                group.state(),
                                group.epoch(),
                                group.coordinatorNodeId()));
        if (share.partitions().stream().anyMatch(each -> each.deliveries().isPresent())) {
            lines.add(totals(share));
            if (share.total(Deliveries::waiting) > 0) {
                lines.add(
                        "%s waiting: %s for a retry and %s for the delivery delay."
                                .formatted(
                                        Plural.of(
                                                share.total(Deliveries::waiting),
                                                "record is",
                                                "records are"),
                                        share.total(Deliveries::inBackoff),
                                        share.total(Deliveries::delayed)));
            }
        } else if (share.partitions().isEmpty() && share.isComplete()) {
            lines.add(
                    "The group has no partitions: no member has subscribed to a topic that exists and that you may describe.");
        }
        List<ShareCause> causes = new ArrayList<>(ShareCause.of(lag, share));
        List<Finding> distinct =
                Diagnosis.findings(
                        Symptoms.without(
                                Stream.concat(
                                                reported.stream().map(Diagnosis::of),
                                                lag.diagnoses().stream())
                                        .toList()));
        causes.removeIf(cause -> !distinct.contains(cause.diagnosis(group.group()).finding()));
        reported.stream().filter(distinct::contains).forEach(each -> lines.add(each.sentence()));
        if (causes.isEmpty() && reported.isEmpty() && !share.partitions().isEmpty()) {
            lines.add("Nothing is wrong.");
        }
        for (ShareCause cause : causes) {
            lines.add(Phrases.sentence(cause.reason()));
            lines.addAll(cause.details());
        }
        List<String> sentences = new ArrayList<>(lines);
        sentences.addAll(GroupWhy.events(group, lag.nowMs()));
        return sentences;
    }

    private static String totals(ShareProgress share) {
        long deadLettered = share.total(Deliveries::deadLettered);
        return "%s is %s, with %s in flight and %s awaiting redelivery. The leaders have recently counted %s and %s."
                .formatted(
                        share.isComplete() ? "The backlog" : "The known backlog",
                        Plural.of(share.total(Deliveries::backlog), "record"),
                        share.total(Deliveries::inFlight),
                        share.total(Deliveries::awaitingRedelivery),
                        Plural.of(
                                share.total(Deliveries::redeliveries),
                                "redelivery",
                                "redeliveries"),
                        Plural.of(deadLettered, "dead letter")
                                + share.deadLetterTopic().map(" in %s"::formatted).orElse(""));
    }
}
