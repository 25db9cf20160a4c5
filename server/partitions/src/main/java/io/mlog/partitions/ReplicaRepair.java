package io.mlog.partitions;

import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.replication.HighWatermark;
import io.mlog.core.replication.LinkView;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.OffsetGap;
import io.mlog.records.BatchHeader;
import io.mlog.records.Room;
import io.mlog.storage.log.BatchSource;
import io.mlog.storage.log.BatchSource.Kind;
import io.mlog.storage.log.LogRepair;
import io.mlog.storage.log.LogRepair.Loss;
import io.mlog.storage.log.RepairResult;
import io.mlog.storage.remote.CorruptObjectException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Repairs a corrupt replica in any role, and decides what its corruption means meanwhile (R17). One
 * thread at a time calls {@link #attempt}; the other methods are for any thread.
 *
 * <pre>
 * last attempt              consumers         leader                follower outside the ISR
 * none yet                  retriable error   leads                 waits
 * a source is unreachable   retriable error   leads *               fetches
 * no source has a copy      CORRUPT_MESSAGE   leads *               fetches
 * an obstacle               retriable error   resigns               copies its whole log again
 * postponed **              retriable error   resigns               fetches only for the min ISR
 *
 * * unless the missing offsets are not committed, and thus block the followers
 * ** because earlier repairs of the same segment did not last, see {@link RepairRelapses}
 * </pre>
 */
public final class ReplicaRepair {
    private static final int MAX_NAMED_RANGES = 5;

    /** Another replica of the partition. */
    public record Peer(String nodeId, boolean inSync, Reader reader) {}

    /** Calls {@link ReplicaRepair#read} on another broker. Blocks. */
    @FunctionalInterface
    public interface Reader {
        ByteBuffer read(Read read) throws IOException;
    }

    /**
     * A request for batches, as {@link BatchSource.Reader#read} describes.
     *
     * @param currentLeaderEpoch of the requesting replica's role
     * @param setAside whether to read the set-aside files instead of the log
     */
    public record Read(int currentLeaderEpoch, long offset, int batchEpoch, boolean setAside) {}

    /**
     * An attempt that has considered this many reports of corruption.
     *
     * @param postponement why the attempt has done nothing; empty if it has run
     */
    private record Attempt(long reports, RepairResult result, String postponement) {}

    private final ReplicaState replica;
    private volatile @Nullable Attempt last;
    private volatile boolean truncationFailed;
    private RepairRelapses relapses = RepairRelapses.NONE; // owned by the thread of the attempts

    ReplicaRepair(ReplicaState replica) {
        this.replica = replica;
    }

    /** Whether corruption was found that no attempt has considered. */
    public boolean isDue() {
        return replica.log().isCorrupt() && result().isEmpty();
    }

    /** Whether the replica is, or has been, corrupt since it was opened. */
    public boolean wasCorrupt() {
        return replica.log().corruptionReportCount() > 0;
    }

    /** The outcome of the last attempt, while it describes all corruption of the log. */
    public Optional<RepairResult> result() {
        Attempt attempt = last;
        return attempt != null
                        && replica.log().isCorrupt()
                        && attempt.reports == replica.log().corruptionReportCount()
                ? Optional.of(attempt.result)
                : Optional.empty();
    }

    /** Whether only a new copy of the whole log can make this replica intact. */
    public boolean needsRebuild() {
        return (truncationFailed && replica.log().isCorrupt())
                || result().filter(result -> !result.obstacle().isEmpty()).isPresent();
    }

    /** Whether the log stays corrupt for now, because its earlier repairs did not last. */
    boolean isPostponed() {
        return !postponement().isEmpty();
    }

    private String postponement() {
        Attempt attempt = last;
        return attempt != null && replica.log().isCorrupt() ? attempt.postponement : "";
    }

    /** Whether uncommitted offsets are missing, so that no follower can copy past them. */
    public boolean blocksCommits() {
        return result().stream()
                .flatMap(result -> result.missing().stream())
                .anyMatch(missing -> missing.to() > replica.readableEnd());
    }

    /** Whether a repair may still correct a producer state that was built from corrupt data. */
    boolean mayCompleteProducerState() {
        return replica.log().isProducerStateIncomplete()
                && replica.log().isCorrupt()
                && result().filter(RepairResult::isLoss).isEmpty();
    }

    boolean shouldResign() {
        return replica.log().isCorrupt()
                && (needsRebuild()
                        || isPostponed()
                        || (blocksCommits()
                                && replica.publishedHighWatermark() != HighWatermark.UNKNOWN));
    }

    /** The log cannot be truncated where it diverges from the leader's. */
    void truncationFailed(boolean yes) {
        truncationFailed = yes;
    }

    /** The error for a consumer: retriable, unless the records exist nowhere. */
    ErrorCode consumerError(ErrorCode found) {
        return found == ErrorCode.CORRUPT_MESSAGE
                        && replica.log().isCorrupt()
                        && result().filter(RepairResult::isLoss).isEmpty()
                ? ErrorCode.STORAGE_ERROR
                : found;
    }

    /**
     * Repairs what the peers, the store and the set-aside files allow. Blocks. Empty if the attempt
     * must be repeated.
     */
    public Optional<RepairResult> attempt(List<Peer> peers, Loss loss) {
        if (replica.stopped() != null) {
            return Optional.empty();
        }
        long reports = replica.log().corruptionReportCount();
        long nowMs = replica.context().timer().nowMs();
        Optional<String> reason = relapses.reasonToWait(replica.log().corruptions(), nowMs);
        if (loss == Loss.REPORT && reason.isPresent()) {
            RepairResult nothing = new RepairResult(List.of(), List.of(), List.of(), "");
            last = new Attempt(reports, nothing, reason.get());
            replica.locked(this::attempted);
            return Optional.of(nothing);
        }
        Optional<RepairResult> result;
        try {
            var self =
                    new LogRepair.Replica(
                            replica.settings().topic().compact(),
                            replica.log().isProducerStateIncomplete()
                                    ? 0
                                    : replica.firstTransactional(),
                            this::roll);
            result = replica.log().repair().attempt(self, sources(peers), loss);
        } catch (MlogException failure) {
            goOfflineAfter(failure);
            result =
                    failure.code() == ErrorCode.DISK_FULL
                            ? Optional.of(
                                    new RepairResult(
                                            List.of(), List.of(), List.of(), failure.reason()))
                            : Optional.empty();
        }
        relapses =
                relapses.afterRewriting(
                        replica.log().repair().takeRewritten(), replica.context().timer().nowMs());
        // What keeps an operator from accepting a loss is no reason to rebuild the replica.
        if (loss == Loss.REPORT) {
            result.ifPresent(outcome -> last = new Attempt(reports, outcome, ""));
        }
        replica.locked(this::attempted);
        return result;
    }

    private void goOfflineAfter(MlogException failure) {
        if (replica.log().offlineReason().isPresent()) {
            replica.locked(() -> replica.markOffline(failure));
        }
    }

    private boolean roll() {
        boolean[] rolled = {false};
        replica.locked(() -> {
            if (replica.stopped() == null && !replica.isTruncating()) {
                replica.log().roll();
                rolled[0] = true;
            }
        });
        return rolled[0];
    }

    private void attempted() {
        if (replica.stopped() != null || replica.isTruncating()) {
            return;
        }
        if (!replica.log().isCorrupt()) {
            truncationFailed = false;
            try {
                replica.log().completeProducerState();
            } catch (MlogException failure) {
                replica.markOffline(failure);
                return;
            }
            // The rebuilt producer state can have another last stable offset.
            replica.publishToConsumers(replica.publishedHighWatermark() != HighWatermark.UNKNOWN);
        }
        replica.flushed();
        replica.wakeConsumers();
        if (replica.role() instanceof FollowerReplica follower) {
            follower.repairAttempted();
        }
    }

    List<BatchSource> sources(List<Peer> peers) {
        int epoch = replica.role().leaderEpoch();
        // A link's truncation sets aside records whose offsets and leader epochs can be used again.
        boolean useSetAside = replica.link().equals(LinkView.Writable.UNLINKED);
        List<BatchSource> sources = new ArrayList<>();
        if (useSetAside) {
            sources.add(
                    source(
                            "this broker's set-aside files",
                            Kind.SET_ASIDE,
                            this::readUnshared,
                            epoch));
        }
        for (Peer peer : peers) {
            sources.add(
                    source(
                            peer.nodeId,
                            peer.inSync ? Kind.IN_SYNC : Kind.OUT_OF_SYNC,
                            peer.reader,
                            epoch));
            if (useSetAside) {
                sources.add(source(peer.nodeId, Kind.SET_ASIDE, peer.reader, epoch));
            }
        }
        sources.add(
                new BatchSource("the remote store", Kind.STORE, (offset, _) -> download(offset)));
        sources.sort(Comparator.comparing(BatchSource::kind));
        return sources;
    }

    private static BatchSource source(String name, Kind kind, Reader reader, int leaderEpoch) {
        return new BatchSource(
                name,
                kind,
                (offset, batchEpoch) ->
                        reader.read(
                                new Read(leaderEpoch, offset, batchEpoch, kind == Kind.SET_ASIDE)));
    }

    private ByteBuffer readUnshared(Read read) throws IOException {
        return read(read, Room.UNSHARED);
    }

    /** Serves the repair of a replica. Blocks. */
    public ByteBuffer read(Read read, Room room) throws IOException {
        requireSameHistory(read.currentLeaderEpoch);
        LogRepair log = replica.log().repair();
        ByteBuffer batches =
                read.setAside
                        ? log.readSetAside(read.offset, read.batchEpoch, room)
                        : log.read(read.offset, room);
        requireSameHistory(read.currentLeaderEpoch);
        return batches;
    }

    /** One of two linked replicas in different leader epochs may have missed a truncation. */
    private void requireSameHistory(int leaderEpoch) {
        LinkView link = replica.link();
        if (link instanceof LinkView.Truncating
                || replica.role().equals(LeaderlessReplica.FOR_METADATA)
                || (link.isCopy() && leaderEpoch != replica.role().leaderEpoch())) {
            throw new MlogException(
                    ErrorCode.REPLICA_NOT_AVAILABLE,
                    "this replica of %s cannot serve a repair now; retry"
                            .formatted(replica.name()));
        }
    }

    /** Ends a download after its first chunk. */
    private static final class Downloaded extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    private ByteBuffer download(long offset) throws IOException {
        TieredLog tiered = replica.tiered();
        RemoteLog rest = tiered.remote().startingAt(offset);
        ByteBuffer[] chunk = {ByteBuffer.allocate(0)};
        try {
            if (!rest.isEmpty()) {
                requireSameHistory(replica.role().leaderEpoch());
                tiered.tier()
                        .download(
                                tiered.id(),
                                rest,
                                batches -> {
                                    chunk[0] =
                                            ByteBuffer.allocate(batches.remaining())
                                                    .put(batches)
                                                    .flip();
                                    throw new Downloaded();
                                });
            }
        } catch (Downloaded | CorruptObjectException _) {
            // A corrupt object is no copy.
        }
        ByteBuffer batches = chunk[0];
        while (batches.hasRemaining()
                && BatchHeader.lastOffset(batches, batches.position()) < offset) {
            batches.position(
                    batches.position() + BatchHeader.sizeBytes(batches, batches.position()));
        }
        return batches;
    }

    /** Describes the corruption and its repair, for {@code mlog why}; empty if there is none. */
    public String problem() {
        return replica.log().corruptions().stream()
                .findFirst()
                .map(corruption -> "corrupt at " + corruption + ". " + state())
                .orElse("");
    }

    /** What the repair of a corrupt log is doing. */
    String state() {
        String postponement = postponement();
        if (!postponement.isEmpty()) {
            return postponement;
        }
        RepairResult result = result().orElse(null);
        if (result == null || (result.missing().isEmpty() && result.obstacle().isEmpty())) {
            return "The broker is repairing it";
        }
        if (!result.obstacle().isEmpty()) {
            return "The repair has failed and is repeated: " + result.obstacle();
        }
        return result.isLoss()
                ? "No replica has a usable copy of %s. To accept the loss, run mlog topic accept-loss %s --partition %d"
                        .formatted(
                                describe(result.missing()),
                                replica.name().topic(),
                                replica.name().partition())
                : "The repair of %s waits for %s"
                        .formatted(
                                describe(result.missing()),
                                String.join(", ", result.unreachable()));
    }

    /** Names offset ranges, as in "offsets 5 to 9, 20". */
    public static String describe(List<OffsetGap> ranges) {
        int more = ranges.size() - MAX_NAMED_RANGES;
        return ranges.stream()
                .limit(MAX_NAMED_RANGES)
                .map(each ->
                        each.to() == each.from() + 1
                                ? Long.toString(each.from())
                                : each.from() + " to " + (each.to() - 1))
                .collect(
                        Collectors.joining(
                                ", ",
                                ranges.size() == 1
                                                && ranges.getFirst().to()
                                                        == ranges.getFirst().from() + 1
                                        ? "offset "
                                        : "offsets ",
                                more > 0 ? " and " + more + " more" : ""));
    }
}
