package io.mlog.console;

import io.mlog.protocol.DescribeCluster;
import io.mlog.protocol.DescribeHistory;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The brokers' histories as one set of lines.
 *
 * @param lines values are -1 where nothing was measured
 * @param missing the brokers that returned no history
 * @param restarted the brokers whose history begins later than that of another
 * @param incomplete the brokers that lack the memory to record everything
 */
record Charts(
        long startMs,
        int stepMs,
        List<DescribeHistory.Series> lines,
        List<String> missing,
        List<Restart> restarted,
        List<String> incomplete) {
    private static final int MAX_DISKS = 6;
    private static final Set<String> SUMMED = Set.of("bytesIn", "bytesOut", "size");

    /** Brokers that start within this time count as having started together. */
    private static final long TOGETHER_MS = 120_000;

    record Restart(String node, long atMs) {}

    /**
     * The parameters select a {@code topic}, the groups {@code group0} and so on, and the totals of
     * all {@code brokers} or of one {@code node}.
     */
    static Charts read(Visit visit, Query query) {
        Optional<String> node = query.optional("node");
        List<String> groups =
                IntStream.range(0, DescribeHistory.MAX_NAMES)
                        .mapToObj(i -> query.optional("group" + i))
                        .flatMap(Optional::stream)
                        .toList();
        Map<String, DescribeHistory.Response> byNode =
                new TreeMap<>(
                        visit.inspect()
                                .history(
                                        new DescribeHistory.Request(
                                                query.flag("day"),
                                                query.flag("brokers") || node.isPresent(),
                                                query.optional("topic").stream().toList(),
                                                groups)));
        List<String> nodes =
                node.map(List::of)
                        .orElseGet(() ->
                                visit.admin().describeCluster().nodes().stream()
                                        .map(DescribeCluster.Node::id)
                                        .toList());
        byNode.keySet().retainAll(nodes);
        return of(byNode, nodes);
    }

    static Charts of(Map<String, DescribeHistory.Response> byNode, List<String> nodes) {
        Collection<DescribeHistory.Response> all = byNode.values();
        long startMs = all.stream().mapToLong(DescribeHistory.Response::startMs).max().orElse(0);
        long sinceMs =
                Math.max(
                        startMs,
                        all.stream().mapToLong(DescribeHistory.Response::sinceMs).min().orElse(0)
                                + TOGETHER_MS);
        return new Charts(
                startMs,
                all.stream().mapToInt(DescribeHistory.Response::stepMs).max().orElse(0),
                merged(byNode, startMs),
                nodes.stream().filter(each -> !byNode.containsKey(each)).toList(),
                byNode.entrySet().stream()
                        .filter(each -> each.getValue().sinceMs() > sinceMs)
                        .map(each -> new Restart(each.getKey(), each.getValue().sinceMs()))
                        .toList(),
                byNode.entrySet().stream()
                        .filter(each -> each.getValue().incomplete())
                        .map(Map.Entry::getKey)
                        .toList());
    }

    /**
     * Throughput and sizes are added. Latency and lag are the highest of any broker. Disks stay
     * separate.
     */
    private static List<DescribeHistory.Series> merged(
            Map<String, DescribeHistory.Response> byNode, long startMs) {
        Map<List<String>, DescribeHistory.Series> lines = new LinkedHashMap<>();
        Set<String> fullest = fullest(byNode);
        byNode.forEach((node, history) -> {
            long behind = (startMs - history.startMs()) / history.stepMs();
            for (DescribeHistory.Series series : history.series()) {
                boolean disk = series.metric().startsWith("disk");
                if (!disk || fullest.contains(node)) {
                    String name = disk ? node : series.name();
                    lines.merge(
                            List.of(series.metric(), name),
                            new DescribeHistory.Series(
                                    series.metric(), name, shifted(series.values(), behind)),
                            Charts::combine);
                }
            }
        });
        return List.copyOf(lines.values());
    }

    private static Set<String> fullest(Map<String, DescribeHistory.Response> byNode) {
        return byNode.entrySet().stream()
                .sorted(Comparator.comparingDouble(each -> -usedFraction(each.getValue())))
                .limit(MAX_DISKS)
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    private static double usedFraction(DescribeHistory.Response history) {
        return (double) latest(history, "diskUsed") / Math.max(1, latest(history, "diskSize"));
    }

    private static long latest(DescribeHistory.Response history, String metric) {
        return history.series().stream()
                .filter(series -> series.metric().equals(metric))
                .mapToLong(series -> series.values().getLast())
                .sum();
    }

    private static List<Long> shifted(List<Long> values, long behind) {
        return Stream.concat(
                        values.stream(),
                        Collections.nCopies(values.size(), DescribeHistory.NONE).stream())
                .skip(Math.min(behind, values.size()))
                .limit(values.size())
                .toList();
    }

    private static DescribeHistory.Series combine(
            DescribeHistory.Series one, DescribeHistory.Series other) {
        boolean summed = SUMMED.contains(one.metric());
        List<Long> values = new ArrayList<>();
        for (int i = 0; i < Math.min(one.values().size(), other.values().size()); i++) {
            long a = one.values().get(i);
            long b = other.values().get(i);
            values.add(summed && a >= 0 && b >= 0 ? a + b : Math.max(a, b));
        }
        return new DescribeHistory.Series(one.metric(), one.name(), values);
    }
}
