package io.mlog.partitions;

import io.mlog.core.metadata.command.MetadataCommand.RemoteChange;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.model.MlogException;
import io.mlog.model.OffsetGap;
import io.mlog.partitions.TieredLog.Missing;
import io.mlog.records.Room;
import io.mlog.storage.log.BatchSource;
import io.mlog.storage.log.LogRepair;
import io.mlog.storage.log.LogRepair.Loss;
import io.mlog.storage.log.RepairResult;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a leader replace the data objects that are corrupt or missing in the remote store, and that
 * it cannot upload again from its own log. One thread at a time calls {@link #attempt}; the other
 * methods are for any thread.
 */
public final class RemoteRepair {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteRepair.class);

    /**
     * An attempt downloads a whole object, so a loss is rarely tried again. {@code Retry} is not
     * used, because a periodic check polls {@link #isDue}.
     */
    private static final long RETRY_MS = 300_000;

    /** An upload can take the next version of the remote log first. */
    private static final int MAX_CONFLICTS = 5;

    private record Attempt(String key, long atMs, RepairResult result) {}

    private final ReplicaState replica;
    private volatile @Nullable Attempt last;
    private long replacements;

    RemoteRepair(ReplicaState replica) {
        this.replica = replica;
    }

    /** The objects that only this repair can replace. */
    public Optional<Missing> corruption() {
        TieredLog log = replica.tiered();
        return log.missing()
                .filter(missing ->
                        missing.isData()
                                && replica.leads()
                                && !log.isKeptLocally()
                                && !log.needsRewrite());
    }

    public boolean isDue() {
        return corruption().isPresent()
                && lastAttempt()
                        .filter(attempt ->
                                replica.context().timer().nowMs() - attempt.atMs < RETRY_MS)
                        .isEmpty();
    }

    /** Why the last attempt has not replaced the present corruption. */
    public Optional<RepairResult> result() {
        return lastAttempt().map(Attempt::result).filter(RemoteRepair::hasFailed);
    }

    private static boolean hasFailed(RepairResult result) {
        return !result.missing().isEmpty() || !result.obstacle().isEmpty();
    }

    private Optional<Attempt> lastAttempt() {
        Attempt attempt = last;
        return corruption()
                .filter(missing -> attempt != null && missing.key().equals(attempt.key))
                .map(_ -> attempt);
    }

    /** Replaces the objects in offset order, until one cannot be replaced. Blocks. */
    public RepairResult attempt(List<ReplicaRepair.Peer> peers, Loss loss) {
        Missing corruption = corruption().orElse(null);
        List<OffsetGap> accepted = new ArrayList<>();
        RepairResult result = new RepairResult(List.of(), List.of(), List.of(), "");
        if (corruption == null) {
            return result;
        }
        long replacedBefore = replacements;
        try {
            result = replace(corruption, peers, loss, accepted);
        } catch (IOException | MlogException | CompletionException failure) {
            result =
                    new RepairResult(
                            List.of(),
                            List.of(),
                            List.of(),
                            String.valueOf(MlogException.causeOf(failure).getMessage()));
        }
        // Only the audit can clear an intact object, because that may be a gap which hides records.
        if (!hasFailed(result) && replacements > replacedBefore) {
            replica.tiered().missing(null);
        } else {
            last = new Attempt(corruption.key(), replica.context().timer().nowMs(), result);
        }
        return new RepairResult(
                result.missing(), accepted, result.unreachable(), result.obstacle());
    }

    private RepairResult replace(
            Missing corruption, List<ReplicaRepair.Peer> peers, Loss loss, List<OffsetGap> accepted)
            throws IOException {
        TieredLog log = replica.tiered();
        LogRepair local = replica.log().repair();
        List<BatchSource> sources = new ArrayList<>(replica.repair().sources(peers));
        sources.add(
                0,
                new BatchSource(
                        "this broker",
                        BatchSource.Kind.IN_SYNC,
                        (offset, _) -> local.read(offset, Room.UNSHARED)));
        var request = new RemoteTier.Repair(replica.role().leaderEpoch(), local, sources, loss);
        int conflicts = 0;
        for (long next = corruption.from();
                Math.max(next, log.remote().start()) < corruption.to(); ) {
            RemoteTier.Repaired repaired =
                    log.tier().repair(log, Math.max(next, log.remote().start()), request);
            if (!repaired.result().missing().isEmpty()) {
                return repaired.result();
            }
            RemoteLog replacement = repaired.log();
            if (replacement == null || commit(replacement, repaired.end())) {
                accepted.addAll(repaired.result().accepted());
                next = repaired.end();
                conflicts = 0;
            } else if (++conflicts == MAX_CONFLICTS) {
                throw new IOException("the remote log or its leader keeps changing");
            }
        }
        return new RepairResult(List.of(), List.of(), List.of(), "");
    }

    private boolean commit(RemoteLog replacement, long objectEnd) {
        TieredLog log = replica.tiered();
        log.tier().commit(new RemoteChange.Uploaded(log.id(), replacement)).join();
        boolean applied = log.remote().version().equals(replacement.version());
        if (applied) {
            replacements++;
            LOG.warn(
                    "replaced the corrupt or missing remote object of {} that ends before offset {}",
                    replica.name(),
                    objectEnd);
        }
        return applied;
    }
}
