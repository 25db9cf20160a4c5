package io.mlog.inspection;

import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.DescribeVolume;
import io.mlog.services.records.OffsetFound;
import io.mlog.services.records.OffsetWanted;
import io.mlog.services.records.PartitionStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * One DescribeVolume, from the time indexes. Begins no partition after {@value #STEP_MS} ms. One
 * use; blocks.
 */
final class VolumeLookup {
    private static final long STEP_MS = 250;

    /** More times are a histogram, which is not worth a download for each of them. */
    private static final int MOST_EXACT_TIMES = 8;

    private final LedLogs logs;
    private final DescribeVolume.Request request;

    VolumeLookup(LedLogs logs, DescribeVolume.Request request) {
        this.logs = logs;
        this.request = request;
    }

    DescribeVolume.Response run() {
        TopicImage topic = logs.topic(request.topic());
        long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(STEP_MS);
        int partitions = topic.partitions().size();
        List<DescribeVolume.Log> found = new ArrayList<>();
        for (int next = request.fromPartition(); next < partitions; next++) {
            if (next > request.fromPartition() && System.nanoTime() - endNanos > 0) {
                return new DescribeVolume.Response(partitions, found, OptionalInt.of(next));
            }
            logs.status(topic, next)
                    .filter(this::canBeRead)
                    .flatMap(this::describe)
                    .ifPresent(found::add);
        }
        return new DescribeVolume.Response(partitions, found, OptionalInt.empty());
    }

    /**
     * The first timestamp is remote. Waiting for a failing store in each partition would delay all
     * lookups.
     */
    private boolean canBeRead(PartitionStatus log) {
        return !request.stamps()
                || log.remote()
                        .filter(remote -> remote.localStartOffset() > log.logStartOffset())
                        .filter(remote ->
                                !remote.problem().isEmpty() || !remote.readProblem().isEmpty())
                        .isEmpty();
    }

    private Optional<DescribeVolume.Log> describe(PartitionStatus log) {
        TopicPartition name = log.partition();
        try {
            long start = log.logStartOffset();
            long end = Math.max(start, logs.find(name, new OffsetWanted.Latest()).offset());
            boolean stamps = request.stamps() && start < end;
            return Optional.of(
                    new DescribeVolume.Log(
                            name.partition(),
                            start,
                            end,
                            offsets(name, start, end),
                            stamps
                                    ? stamp(name, new OffsetWanted.AtOrAfter(0))
                                    : OptionalLong.empty(),
                            stamps
                                    ? stamp(name, new OffsetWanted.MaxTimestamp())
                                    : OptionalLong.empty(),
                            logs.gaps(name)));
        } catch (MlogException unreadable) {
            return Optional.empty(); // the caller misses it, and ListFindings says why
        }
    }

    /** A record that was found for one time also answers for the times up to its own. */
    private List<Long> offsets(TopicPartition name, long start, long end) {
        List<Long> offsets = new ArrayList<>();
        long offset = start;
        long foundMs = -1;
        for (long timeMs : request.timesMs()) {
            if (offset < end && timeMs > foundMs) {
                OffsetFound found =
                        logs.find(
                                name,
                                request.timesMs().size() > MOST_EXACT_TIMES
                                        ? new OffsetWanted.Near(timeMs)
                                        : new OffsetWanted.AtOrAfter(timeMs));
                offset = found.offset() < 0 ? end : Math.clamp(found.offset(), offset, end);
                foundMs = found.timestampMs();
            }
            offsets.add(offset);
        }
        return offsets;
    }

    private OptionalLong stamp(TopicPartition name, OffsetWanted wanted) {
        long ms = logs.find(name, wanted).timestampMs();
        return ms < 0 ? OptionalLong.empty() : OptionalLong.of(ms);
    }
}
