package io.mlog.cli.queue;

import io.mlog.admin.Replay;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The sum of the steps of a replay. One thread. */
final class ReplayTotals {
    private static final int MAX_SAMPLE = 20;
    private static final int MAX_PROBLEMS = 10;

    final Map<String, Long> topics = new TreeMap<>();
    final Map<String, Replay.Problem> problems = new LinkedHashMap<>();
    final List<Replay.Entry> sample = new ArrayList<>();
    long withoutHeaders;
    long unverified;
    long failed;

    void add(Replay.Step step) {
        step.topics().forEach((topic, count) -> topics.merge(topic, count, Long::sum));
        withoutHeaders += step.withoutHeaders();
        unverified += step.unverified();
        for (Replay.Problem problem : step.problems()) {
            failed += problem.count();
            if (problems.size() < MAX_PROBLEMS || problems.containsKey(problem.reason())) {
                problems.merge(problem.reason(), problem, Replay.Problem::plus);
            }
        }
        if (sample.isEmpty()) {
            step.sample().stream().limit(MAX_SAMPLE).forEach(sample::add);
        }
    }

    long count() {
        return topics.values().stream().mapToLong(Long::longValue).sum();
    }
}
