package io.mlog.benchmarks.brokers;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * What a workload adds to the brokers' default settings.
 *
 * @param kafkaSettings as name=value
 */
public record Extras(
        List<String> mlogFlags, List<String> kafkaSettings, Map<String, String> environment) {
    public static final Extras NONE = new Extras(List.of(), List.of(), Map.of());

    List<String> addedTo(List<String> command, Candidate.Kind kind) {
        List<String> all = new ArrayList<>(command);
        if (kind == Candidate.Kind.MLOG) {
            all.addAll(mlogFlags);
        } else {
            kafkaSettings.forEach(setting -> all.addAll(List.of("--override", setting)));
        }
        return all;
    }
}
