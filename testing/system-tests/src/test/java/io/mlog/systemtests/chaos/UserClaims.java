package io.mlog.systemtests.chaos;

import io.mlog.admin.Inspector;
import io.mlog.admin.Survey;
import io.mlog.model.FindingCause;
import io.mlog.protocol.Finding;
import io.mlog.protocol.ListDeletedTopics;
import io.mlog.systemtests.chaos.UserState.WrongResponse;
import io.mlog.systemtests.harness.Ran;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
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
                    Survey survey = new Inspector(state.mlog).survey();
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
        var entry = listed.stream().filter(it -> it.topicId().equals(topic.id)).findFirst();
        if (entry.filter(it -> describes(it, topic)).isEmpty()) {
            wrong.add("%s was deleted, but the list is %s".formatted(topic, listed));
            return;
        }
        Ran why = state.cluster.mlog(UserState.LIMIT, "why", "topic", topic.name);
        String text = why.out() + why.err();
        boolean onlyEntry =
                listed.stream().filter(it -> it.topic().equals(topic.name)).count() == 1;
        if (onlyEntry
                && text.contains("is kept until") != (entry.get().incompletePartitions() == 0)) {
            wrong.add("the list has %s, but mlog why says: %s".formatted(entry.get(), text));
        }
    }

    private boolean describes(ListDeletedTopics.Entry entry, UserTopic topic) {
        boolean complete =
                entry.incompletePartitions() == 0
                        && (entry.localBytes() + entry.remoteBytes() > 0
                                || !topic.hasRequiredRecords());
        return entry.topic().equals(topic.name)
                && entry.partitions() == topic.ledgers.size()
                && (complete
                        || (state.hadDiskFault(topic.deletedAt) && !entry.problem().isEmpty()));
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
