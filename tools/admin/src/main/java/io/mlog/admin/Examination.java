package io.mlog.admin;

import io.mlog.model.Remedy;
import io.mlog.protocol.Diagnosis;
import io.mlog.protocol.Finding;
import java.util.List;
import java.util.Map;

/**
 * A survey with the details that its record has no place for.
 *
 * @param remedies the commands of the findings and notes that have any
 * @param deadLetters by share group
 */
public record Examination(
        Survey survey,
        Map<Finding, List<Remedy>> remedies,
        Map<String, PendingDeadLetters> deadLetters) {
    public Examination {
        remedies = Map.copyOf(remedies);
        deadLetters = Map.copyOf(deadLetters);
    }

    /** Returns findings or notes of the survey with their commands. */
    public List<Diagnosis> diagnoses(List<Finding> findings) {
        return findings.stream()
                .map(each -> new Diagnosis(each, remedies.getOrDefault(each, List.of())))
                .toList();
    }
}
