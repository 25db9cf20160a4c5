package io.mlog.core.metadata.image;

import io.mlog.core.producer.ProducerStates;
import io.mlog.model.OffsetGap;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The part of a partition that is in the remote store: a pointer of bounded size to the manifest
 * that lists its objects. The start never falls, and the end only when tiering is disabled for the
 * topic, unless a cluster link copies the partition again.
 *
 * @param start the first offset that is not deleted; also applies to the local logs
 * @param end the first offset that is not uploaded, at least {@code start}
 * @param lastEpoch leader epoch of the record before {@code end}; -1 if it is not known
 * @param bytes size of the batches in the listed objects
 * @param maxTimestampMs no uploaded record has a larger timestamp
 * @param uploadedMs time of the last upload, in ms since the epoch
 * @param oldest lets retention decide without reading the manifest
 * @param gaps the offsets that restores and failovers have skipped, in ascending order. They
 *     outlive the objects, because local logs and committed offsets may still span them. From
 *     metadata version 11.
 */
public record RemoteLog(
        long start,
        long end,
        int lastEpoch,
        long bytes,
        long maxTimestampMs,
        long uploadedMs,
        Version version,
        Oldest oldest,
        List<OffsetGap> gaps) {
    /** A restore skips this number of offsets, or a multiple, after the uploaded records. */
    public static final long GAP_OFFSETS = ProducerStates.DISTANT_OFFSETS;

    /** The end of an untiered log is unknown, so a restore continues it at a multiple of this. */
    public static final long EMPTY_START = 1_000_000_000_000L;

    /** Older gaps are forgotten, and then count as records. */
    public static final int MAX_GAPS = 16;

    /** Of a partition that has never uploaded anything. */
    public static final RemoteLog NONE =
            new RemoteLog(0, 0, -1, 0, -1, 0, new Version(0, -1, 0), Oldest.NONE);

    public RemoteLog {
        gaps = List.copyOf(gaps);
    }

    /** A log without gaps. */
    public RemoteLog(
            long start,
            long end,
            int lastEpoch,
            long bytes,
            long maxTimestampMs,
            long uploadedMs,
            Version version,
            Oldest oldest) {
        this(start, end, lastEpoch, bytes, maxTimestampMs, uploadedMs, version, oldest, List.of());
    }

    /**
     * One attempt to change a remote log. It names the manifest and the other objects of that
     * attempt.
     *
     * @param sequence rises by one with each committed manifest
     * @param leaderEpoch of the leader that wrote the objects; -1 if there is no manifest
     * @param nonce random, so that two attempts never write the same key
     */
    public record Version(int sequence, int leaderEpoch, long nonce) {}

    /**
     * The first object that the manifest lists.
     *
     * @param end the offset after its last record
     * @param bytes 0 if the manifest lists no object
     * @param ageFromMs the time from which retention counts its age
     */
    public record Oldest(long end, int bytes, long ageFromMs) {
        public static final Oldest NONE = new Oldest(0, 0, 0);
    }

    /** Whether no record can be read from the store. */
    public boolean isEmpty() {
        return start >= end;
    }

    /** False if it only lists gaps, as after a failover in a cluster without a remote store. */
    public boolean isUsed() {
        return end > 0 || version.sequence > 0;
    }

    public boolean hasManifest() {
        return version.leaderEpoch >= 0;
    }

    /** Without the records below {@code offset}. An offset above the end also moves the end. */
    public RemoteLog startingAt(long offset) {
        return offset <= start
                ? this
                : new RemoteLog(
                        offset,
                        Math.max(end, offset),
                        offset > end ? -1 : lastEpoch,
                        bytes,
                        maxTimestampMs,
                        uploadedMs,
                        version,
                        oldest,
                        gaps);
    }

    public RemoteLog withGaps(List<OffsetGap> newGaps) {
        return new RemoteLog(
                start, end, lastEpoch, bytes, maxTimestampMs, uploadedMs, version, oldest, newGaps);
    }

    /** With one more gap, which absorbs the gaps that it touches. */
    public RemoteLog skipping(OffsetGap gap) {
        List<OffsetGap> all = new ArrayList<>();
        long from = gap.from();
        long to = gap.to();
        for (OffsetGap each : gaps) {
            if (each.to() < gap.from() || each.from() > gap.to()) {
                all.add(each);
            } else {
                from = Math.min(from, each.from());
                to = Math.max(to, each.to());
            }
        }
        all.add(new OffsetGap(from, to));
        all.sort(Comparator.comparingLong(OffsetGap::from));
        return withGaps(all.subList(Math.max(0, all.size() - MAX_GAPS), all.size()));
    }

    /** Without any record or gap, for a log that starts again at offset 0. */
    public RemoteLog reset() {
        return isUsed() ? new RemoteLog(0, 0, -1, 0, -1, 0, cleared().version, Oldest.NONE) : NONE;
    }

    /**
     * Without any object. The sequence rises, so that no upload in progress can be committed. The
     * start stays, so that a later restore does not use the offsets below it again.
     */
    public RemoteLog cleared() {
        return new RemoteLog(
                start,
                start,
                -1,
                0,
                -1,
                0,
                new Version(version.sequence + 1, -1, 0),
                Oldest.NONE,
                gaps);
    }
}
