package io.mlog.services.cluster;

import io.mlog.model.TopicPartition;
import io.mlog.services.security.Caller;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** What this broker has measured during the last hour and day. Any thread; never blocks. */
public interface HistoryService {
    /** A period and its resolution. */
    enum Period {
        HOUR(30_000, 120),
        DAY(600_000, 144);

        public final int stepMs;
        public final int intervals;

        Period(int stepMs, int intervals) {
            this.stepMs = stepMs;
            this.intervals = intervals;
        }
    }

    /** Selects series: the broker's totals, and those of the named topics and groups. */
    record Selection(Period period, boolean broker, List<String> topics, List<String> groups) {}

    /**
     * One metric over time.
     *
     * @param name the topic or group; empty for the broker's totals
     * @param values oldest first; -1 where nothing was measured
     */
    record Line(String metric, String name, List<Long> values) {}

    /**
     * Series with the same intervals.
     *
     * @param sinceMs when the broker began to measure
     * @param incomplete whether the broker lacks the memory to record all topics and groups
     */
    record Timeline(long startMs, long sinceMs, boolean incomplete, List<Line> lines) {}

    /**
     * The lag of a group, as a sample finds it.
     *
     * @param irregular whether a lag is unknown, or an offset is outside of its log
     * @param behind the offsets that probably have the group's highest time lag
     */
    record GroupTotal(
            String group,
            long records,
            boolean irregular,
            long committedAtMs,
            Map<TopicPartition, Long> behind) {}

    /**
     * The present lag of the groups that this broker coordinates, in one topic or in all that the
     * caller may see.
     */
    CompletableFuture<List<GroupTotal>> lags(Optional<String> topic, Caller caller);

    /** The selected series that the caller may see, up to the present. */
    CompletableFuture<Timeline> read(Selection selection, Caller caller);
}
