package io.mlog.schemas;

import io.mlog.model.FindingCause;
import io.mlog.schemas.api.Permissions;
import io.mlog.schemas.state.RegistryState;
import io.mlog.schemas.state.Subject;
import io.mlog.services.cluster.FindingReport;
import java.util.List;

/**
 * Finds subjects such as {@code pay-eu}, which have the name of one topic and count for the
 * validation of another. The check at registration misses those that are older than the other
 * topic. Owned by the registry's thread.
 */
final class AmbiguousSubjects {
    private static final int MAX_REPORTED = 20;

    private final RegistryState state;
    private List<String> topics = List.of();
    private volatile List<Subject> found = List.of();

    AmbiguousSubjects(RegistryState state) {
        this.state = state;
    }

    void watch(List<String> names) {
        topics = names;
        stateChanged();
    }

    void stateChanged() {
        found =
                topics.stream()
                        .flatMap(name ->
                                state.contexts().stream()
                                        .map(context -> new Subject(context, name)))
                        .filter(subject -> state.latest(subject, true).isPresent())
                        .limit(MAX_REPORTED)
                        .toList();
    }

    /** Any thread. */
    void report(FindingReport report) {
        for (Subject subject : found) {
            Permissions.topicThatAccepts(subject)
                    .filter(topic -> report.covers(topic) && report.covers(subject.name()))
                    .ifPresent(topic ->
                            report.topic(
                                    FindingReport.Level.WARNING,
                                    FindingCause.AMBIGUOUS_SUBJECT,
                                    topic,
                                    0,
                                    "Validation of %s accepts the schemas of the subject '%s', which producers of the topic %s may have registered. Register those that are still needed in '%1$s-value' or '%3$s-value', and then permanently delete that subject with mlog schema delete."
                                            .formatted(topic, subject, subject.name())));
        }
    }
}
