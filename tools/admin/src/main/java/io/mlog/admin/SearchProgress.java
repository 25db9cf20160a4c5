package io.mlog.admin;

import io.mlog.client.LiveNodes;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.protocol.DescribeVolume;
import io.mlog.protocol.RecordFilter;
import io.mlog.protocol.Search;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The state of a search after one step. Progress is tracked by offset, not by time, so no record is
 * missed or returned twice. Brokers keep no state between steps. Immutable.
 *
 * @param matches the matches of the last step, in the order of the search
 * @param spans the offset ranges that remain to be searched
 * @param lateSpans the offset ranges written after the filter's time range; they are searched last,
 *     for records that arrived late with an earlier timestamp
 * @param missed the partitions that the last step could not search, each with the reason
 * @param oldestFirst whether the search runs from the oldest record to the newest
 */
public record SearchProgress(
        String topic,
        RecordFilter filter,
        List<Search.Match> matches,
        List<Search.Span> spans,
        List<Search.Span> lateSpans,
        Map<Integer, String> missed,
        boolean oldestFirst) {
    private static final String NO_LEADER = "the partition's leader did not respond";
    private static final int ATTEMPTS = 3;

    public SearchProgress {
        matches = List.copyOf(matches);
        spans = spans.stream().filter(span -> span.size() > 0).toList();
        lateSpans = lateSpans.stream().filter(span -> span.size() > 0).toList();
        missed = Collections.unmodifiableMap(new TreeMap<>(missed));
    }

    /**
     * Returns this search, which must not have begun, with an order and a starting point.
     *
     * @param offset the first offset to search in each partition; empty for all offsets
     */
    public SearchProgress from(OptionalLong offset, boolean newOldestFirst) {
        long low = newOldestFirst ? offset.orElse(0) : 0;
        long high =
                newOldestFirst
                        ? Long.MAX_VALUE
                        : Math.min(offset.orElse(Long.MAX_VALUE), Long.MAX_VALUE - 1) + 1;
        return new SearchProgress(
                topic,
                filter,
                matches,
                within(spans, low, high),
                within(lateSpans, low, high),
                missed,
                newOldestFirst);
    }

    private static List<Search.Span> within(List<Search.Span> spans, long low, long high) {
        return spans.stream()
                .filter(span -> span.to() > low && span.from() < high)
                .map(span ->
                        new Search.Span(
                                span.partition(),
                                Math.max(span.from(), low),
                                Math.min(span.to(), high),
                                span.atMs()))
                .toList();
    }

    /** Number of offsets that are still to be searched. */
    public long left() {
        return Stream.concat(spans.stream(), lateSpans.stream()).mapToLong(Search.Span::size).sum();
    }

    /** Whether the search is complete. */
    public boolean done() {
        return spans.isEmpty() && lateSpans.isEmpty();
    }

    /**
     * The timestamp up to which, in the order of the search, every partition has been searched;
     * empty if a partition has not been started or the search is complete.
     */
    public OptionalLong atMs() {
        if (spans.stream().anyMatch(span -> span.atMs().isEmpty())) {
            return OptionalLong.empty();
        }
        LongStream reached = spans.stream().flatMapToLong(span -> span.atMs().stream());
        return oldestFirst ? reached.min() : reached.max();
    }

    static SearchProgress begin(
            LiveNodes nodes, String topic, OptionalInt partition, RecordFilter filter) {
        TopicLogs logs =
                TopicLogs.of(
                        nodes,
                        topic,
                        LongStream.concat(filter.sinceMs().stream(), filter.beforeMs().stream())
                                .boxed()
                                .toList(),
                        false);
        if (partition.orElse(0) < 0 || partition.orElse(0) >= logs.partitions()) {
            throw new MlogException(
                    ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                    "topic %s has no partition %s: the highest partition number is %s"
                            .formatted(topic, partition.orElse(0), logs.partitions() - 1));
        }
        // A time cannot be looked up while the remote store is down. The whole log is then
        // searched, as far as it can be read.
        boolean timed = filter.sinceMs().isPresent() || filter.beforeMs().isPresent();
        TopicLogs whole =
                timed && logs.logs().size() < logs.partitions()
                        ? TopicLogs.of(nodes, topic, List.of(), false)
                        : logs;
        List<Search.Span> spans = new ArrayList<>();
        List<Search.Span> late = new ArrayList<>();
        Map<Integer, String> missed = new HashMap<>();
        for (int each = partition.orElse(0);
                each <= partition.orElse(logs.partitions() - 1);
                each++) {
            DescribeVolume.Log log = logs.logs().get(each);
            if (log == null) {
                DescribeVolume.Log untimed = whole.logs().get(each);
                if (untimed == null) {
                    missed.put(each, NO_LEADER);
                } else {
                    spans.add(
                            new Search.Span(
                                    each, untimed.start(), untimed.end(), OptionalLong.empty()));
                }
                continue;
            }
            long from = filter.sinceMs().isPresent() ? log.offsets().get(0) : log.start();
            long to =
                    filter.beforeMs().isPresent()
                            ? log.offsets().get(log.offsets().size() - 1)
                            : log.end();
            spans.add(new Search.Span(each, from, to, OptionalLong.empty()));
            late.add(new Search.Span(each, to, log.end(), OptionalLong.empty()));
        }
        return new SearchProgress(topic, filter, List.of(), spans, late, missed, false);
    }

    SearchProgress step(LiveNodes nodes, int maxCount, OptionalInt cutBytes, List<String> columns) {
        List<Search.Span> asked = spans.isEmpty() ? lateSpans : spans;
        Search.Request request =
                new Search.Request(topic, filter, asked, maxCount, cutBytes, oldestFirst, columns);
        SearchMerge merge =
                new SearchMerge(done() ? List.of() : nodes.ask(request).values(), request);
        // A leader may have been busy, or have changed during the step.
        for (int attempt = 1; attempt < ATTEMPTS && !covers(merge, asked); attempt++) {
            merge = new SearchMerge(nodes.ask(request).values(), request);
        }
        List<Search.Span> rest = new ArrayList<>();
        Map<Integer, String> givenUp = new HashMap<>();
        for (Search.Span span : asked) {
            Search.Span left = merge.rest(span.partition()).orElse(null);
            if (left == null) {
                givenUp.put(span.partition(), NO_LEADER);
            } else if (left.error().isPresent()) {
                givenUp.put(
                        span.partition(),
                        "could not search %s offset %s: %s"
                                .formatted(
                                        oldestFirst ? "from" : "below",
                                        oldestFirst ? left.from() : left.to(),
                                        left.error().get().message()));
            } else {
                rest.add(left);
            }
        }
        return spans.isEmpty()
                ? new SearchProgress(
                        topic, filter, merge.matches(), spans, rest, givenUp, oldestFirst)
                : new SearchProgress(
                        topic, filter, merge.matches(), rest, lateSpans, givenUp, oldestFirst);
    }

    private static boolean covers(SearchMerge merge, List<Search.Span> asked) {
        return asked.stream().allMatch(span -> merge.rest(span.partition()).isPresent());
    }
}
