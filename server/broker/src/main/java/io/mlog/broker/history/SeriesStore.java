package io.mlog.broker.history;

import io.mlog.protocol.DescribeHistory;
import io.mlog.services.cluster.HistoryService.Line;
import io.mlog.services.cluster.HistoryService.Period;
import io.mlog.services.cluster.HistoryService.Timeline;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/**
 * The series of one broker, within the memory for {@link MemoryKind#HISTORY}. A series is created
 * by its first measurement that is not blank. When memory is short, series that have stopped
 * changing are evicted, and then new ones are not recorded. Topics and groups can each claim half
 * of the memory. One thread.
 */
final class SeriesStore {
    /** Two rings with their objects, the key and the map entry. */
    private static final int SERIES_BYTES = 1300;

    /** A series that was not written for this long may be evicted. */
    private static final long IDLE_MS = 600_000;

    /** An empty name stands for the broker's totals. */
    record Key(Metric metric, String name) {}

    private final MemoryBudget memory;

    /** The least recently written first. */
    private final Map<Key, Series> all = new LinkedHashMap<>();

    private Series coveredMs = new Series(0);
    private long groupBytes;
    private long sinceMs;
    private long atMs;
    private long rejectedMs = Long.MIN_VALUE;

    private static final class Series {
        final Ring hour;
        final Ring day;
        long writtenMs;
        long bytes;

        /** The topics whose names or sizes the values reveal. */
        List<String> topics = List.of();

        Series(float blank) {
            hour = new Ring(Period.HOUR.intervals, blank);
            day = new Ring(Period.DAY.intervals, blank);
        }

        Ring of(Period period) {
            return period == Period.HOUR ? hour : day;
        }
    }

    SeriesStore(MemoryBudget memory, long nowMs) {
        this.memory = memory;
        this.sinceMs = nowMs;
        this.atMs = nowMs;
    }

    /**
     * Begins a sample, whose measurements belong to the intervals at {@code newAtMs}. If the system
     * clock was set back by more than a minute, the history starts again.
     */
    void begin(long newAtMs, long elapsedMs) {
        if (newAtMs < atMs - 60_000) {
            removeIf(_ -> true);
            coveredMs = new Series(0);
            sinceMs = newAtMs;
            atMs = newAtMs;
        }
        atMs = Math.max(atMs, newAtMs);
        for (Period period : Period.values()) {
            Ring ring = coveredMs.of(period);
            ring.set(interval(period), ring.get(interval(period)) + (float) elapsedMs);
        }
    }

    /** The interval of the current sample. */
    long interval(Period period) {
        return Math.floorDiv(atMs, period.stepMs);
    }

    void record(Key key, double value) {
        record(key, value, value, List.of());
    }

    /** Records a measurement that only a caller who sees all of the {@code topics} may read. */
    void record(Key key, double ofHour, double ofDay, List<String> topics) {
        Metric.Kind kind = key.metric.kind;
        if (ofDay == kind.blank() && (kind == Metric.Kind.RATE || !all.containsKey(key))) {
            return;
        }
        Series series = all.remove(key);
        if (series == null) {
            series = new Series(kind.blank());
        }
        long bytes = SERIES_BYTES + 2L * key.name.length() + 8L * topics.size();
        if (!reserve(key, bytes - series.bytes)) {
            release(key, series);
            rejectedMs = atMs;
            return;
        }
        groupBytes += key.metric.isOfGroup() ? bytes - series.bytes : 0;
        series.bytes = bytes;
        series.topics = topics;
        series.writtenMs = atMs;
        write(series, Period.HOUR, kind, (float) ofHour);
        write(series, Period.DAY, kind, (float) ofDay);
        all.put(key, series);
    }

    private void write(Series series, Period period, Metric.Kind kind, float value) {
        Ring ring = series.of(period);
        float before = ring.get(interval(period));
        ring.set(
                interval(period),
                switch (kind) {
                    case RATE -> before + value;
                    case PEAK -> period == Period.DAY && before > value ? before : value;
                    case LEVEL, SPARSE -> value;
                });
    }

    /** The broker's few totals are always recorded. */
    private boolean reserve(Key key, long bytes) {
        if (bytes <= 0 || isTotal(key)) {
            memory.add(MemoryKind.HISTORY, bytes);
            return true;
        }
        boolean ofGroup = key.metric.isOfGroup();
        while (!memory.tryAdd(MemoryKind.HISTORY, bytes)) {
            boolean belowHalf = bytesOf(ofGroup) + bytes + SERIES_BYTES < bytesOf(!ofGroup);
            if (!evictIdle() && !(belowHalf && evictOldest(!ofGroup))) {
                return false;
            }
        }
        return true;
    }

    /** Evicts until the history is within its limit. */
    void shrink() {
        boolean evicted = true;
        while (evicted && memory.exceedsLimit(MemoryKind.HISTORY)) {
            evicted = evictIdle() || evictOldest(bytesOf(true) > bytesOf(false));
        }
    }

    private static boolean isTotal(Key key) {
        return key.name.isEmpty() && !key.metric.isOfGroup();
    }

    private long bytesOf(boolean groups) {
        return groups ? groupBytes : memory.usedBytes(MemoryKind.HISTORY) - groupBytes;
    }

    private boolean evictIdle() {
        return !all.isEmpty()
                && all.values().iterator().next().writtenMs <= atMs - IDLE_MS
                && evictFirst(_ -> true);
    }

    private boolean evictOldest(boolean ofGroup) {
        return evictFirst(key -> key.metric.isOfGroup() == ofGroup && !isTotal(key));
    }

    private boolean evictFirst(Predicate<Key> wanted) {
        Optional<Key> first = all.keySet().stream().filter(wanted).findFirst();
        first.ifPresent(key -> {
            release(key, Objects.requireNonNull(all.remove(key)));
            rejectedMs = atMs;
        });
        return first.isPresent();
    }

    private void release(Key key, Series series) {
        memory.add(MemoryKind.HISTORY, -series.bytes);
        groupBytes -= key.metric.isOfGroup() ? series.bytes : 0;
    }

    /** Frees the series that have no value within the last day. */
    void expire() {
        long oldestMs = atMs - (long) Period.DAY.stepMs * Period.DAY.intervals;
        removeIf(key -> Objects.requireNonNull(all.get(key)).writtenMs < oldestMs);
    }

    void removeIf(Predicate<Key> unwanted) {
        for (var entries = all.entrySet().iterator(); entries.hasNext(); ) {
            Map.Entry<Key, Series> entry = entries.next();
            if (unwanted.test(entry.getKey())) {
                release(entry.getKey(), entry.getValue());
                entries.remove();
            }
        }
    }

    /**
     * The series up to the current sample, without those that reveal a topic that is not {@code
     * visible}.
     */
    Timeline read(Period period, List<Key> keys, Predicate<String> visible) {
        long first = interval(period) - period.intervals + 1;
        boolean incomplete = rejectedMs >= first * period.stepMs;
        List<Line> lines = new ArrayList<>();
        for (Key key : keys) {
            Series series = all.getOrDefault(key, new Series(key.metric.kind.blank()));
            boolean applies =
                    key.metric != Metric.PARTIAL_LAG
                            || (all.containsKey(key) && series.writtenMs >= first * period.stepMs);
            if (applies && series.topics.stream().allMatch(visible)) {
                lines.add(
                        new Line(
                                key.metric.label,
                                key.name,
                                LongStream.range(first, first + period.intervals)
                                        .mapToObj(interval ->
                                                value(key.metric, series, period, interval))
                                        .toList()));
            }
        }
        return new Timeline(first * period.stepMs, sinceMs, incomplete, lines);
    }

    private long value(Metric metric, Series series, Period period, long interval) {
        double ms = coveredMs.of(period).get(interval);
        double value = series.of(period).get(interval);
        if (ms == 0 || Double.isNaN(value)) {
            return DescribeHistory.NONE;
        }
        return Math.round(metric.kind == Metric.Kind.RATE ? 1000 * value / ms : value);
    }
}
