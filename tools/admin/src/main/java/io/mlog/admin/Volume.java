package io.mlog.admin;

import io.mlog.client.LiveNodes;
import io.mlog.model.OffsetGap;
import io.mlog.protocol.DescribeVolume;
import java.util.Arrays;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.stream.LongStream;

/**
 * A histogram of a topic's writes over time. It counts offsets, so transaction markers, aborted
 * records and compacted records are included. The offsets that a restore has skipped are not.
 *
 * @param fromMs the start time of the first bar
 * @param barMs the duration of one bar
 * @param bars the number of offsets in each bar; empty if no record has a timestamp
 * @param missing the number of partitions whose leader did not respond or cannot read the remote
 *     store
 */
public record Volume(long fromMs, long barMs, List<Long> bars, int missing) {
    /** The end of the year 9999; the last bar takes what is stamped later. */
    private static final long LATEST_MS = 253_402_300_799_999L;

    public Volume {
        bars = List.copyOf(bars);
    }

    static Volume of(LiveNodes nodes, String topic, int count) {
        TopicLogs stamped = TopicLogs.of(nodes, topic, List.of(), true);
        LongSummaryStatistics stamps =
                stamped.logs().values().stream()
                        .flatMapToLong(log ->
                                LongStream.concat(log.firstMs().stream(), log.lastMs().stream()))
                        .map(ms -> Math.min(ms, LATEST_MS))
                        .summaryStatistics();
        if (stamps.getCount() == 0) {
            return new Volume(0, 0, List.of(), stamped.partitions() - stamped.logs().size());
        }
        long barMs = (stamps.getMax() - stamps.getMin()) / count + 1;
        TopicLogs cut =
                TopicLogs.of(
                        nodes,
                        topic,
                        LongStream.range(1, count)
                                .mapToObj(bar -> stamps.getMin() + bar * barMs)
                                .toList(),
                        false);
        long[] bars = new long[count];
        for (DescribeVolume.Log log : cut.logs().values()) {
            for (int bar = 0; bar < count; bar++) {
                bars[bar] +=
                        OffsetGap.records(
                                log.gaps(),
                                bar == 0 ? log.start() : log.offsets().get(bar - 1),
                                bar == count - 1 ? log.end() : log.offsets().get(bar));
            }
        }
        return new Volume(
                stamps.getMin(),
                barMs,
                Arrays.stream(bars).boxed().toList(),
                cut.partitions() - cut.logs().size());
    }
}
