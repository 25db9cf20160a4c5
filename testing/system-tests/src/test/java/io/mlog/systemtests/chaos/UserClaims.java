package io.mlog.systemtests.chaos;

import io.mlog.client.Survey;
import io.mlog.model.FindingCause;
import io.mlog.protocol.Finding;
import io.mlog.protocol.ListDeletedTopics;
import io.mlog.systemtests.chaos.UserState.WrongResponse;
import io.mlog.systemtests.harness.Ran;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Compares what {@code mlog why} and {@code mlog topic deleted} report with what the user has done.
 * No fault may be in progress. A report may lag, so a wrong one is requested again.
 */
record UserClaims(UserState state) {
    void check() {
        state.retry(
                "true reports",
                () -> {
                    var listed = state.mlog.deletedTopics().list(Optional.empty()).entries();
                    List<String> wrong = new ArrayList<>();
                    for (UserTopic topic : state.deleted) {
                        checkDeleted(topic, listed, wrong);
                    }
                    for (UserTopic topic : state.live) {
                        if (listed.stream().anyMatch(entry -> entry.topicId().equals(topic.id))) {
                            wrong.add(topic + " exists, but is listed as deleted");
                        }
                    }
                    Survey survey = state.mlog.inspect().survey();
                    Stream.concat(survey.findings().stream(), survey.notes().stream())
                            .filter(finding -> !isTrue(finding, listed))
                            .forEach(finding -> wrong.add("mlog why reports " + finding));
                    if (!wrong.isEmpty()) {
                        throw new WrongResponse(wrong.toString());
                    }
                    return true;
                });
    }

    private void checkDeleted(
            UserTopic topic, List<ListDeletedTopics.Entry> listed, List<String> wrong)
            throws Exception {
        Predicate<ListDeletedTopics.Entry> describesIt =
                entry ->
                        entry.topicId().equals(topic.id)
                                && entry.topic().equals(topic.name)
                                && entry.partitions() == topic.ledgers.size()
                                && (entry.localBytes() + entry.remoteBytes() > 0
                                        || !topic.hasRequiredRecords()
                                        || state.hadDiskFault(topic.keptSince));
        if (listed.stream().noneMatch(describesIt)) {
            wrong.add("%s was deleted, but the list is %s".formatted(topic, listed));
        }
        Ran why = state.cluster.mlog(UserState.LIMIT, "why", "topic", topic.name);
        if (!(why.out() + why.err()).contains("mlog topic undelete")
                && !state.hadDiskFault(topic.keptSince)) {
            wrong.add("mlog why does not offer to undelete %s: %s".formatted(topic, why));
        }
    }

    /** With all brokers healthy, no finding may name a problem or a loss of the user's records. */
    private static boolean isTrue(Finding finding, List<ListDeletedTopics.Entry> listed) {
        return switch (FindingCause.valueOf(finding.cause())) {
            case DATA_KEPT ->
                    listed.stream().anyMatch(entry -> finding.sentence().contains(entry.topic()));
            case RECORDS_LOST, OFFSET_BEYOND_END, BROKER_AWAY, OFFLINE_REPLICAS -> false;
            default -> !finding.level().equals(Finding.PROBLEM);
        };
    }
}
