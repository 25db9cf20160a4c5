package io.mlog.partitions;

import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.replication.LinkView;
import io.mlog.storage.log.PartitionLog;
import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The steps by which a replica removes the records that its link's source does not have (R16). The
 * steps block, so the partition's lock must not be held. No state.
 */
record LinkTruncation(ReplicaState replica, LinkView.Truncating wanted) {
    private static final Logger LOG = LoggerFactory.getLogger(Partition.class);

    /** Whether the local or the remote log still has such records. Does not block. */
    boolean isDue() {
        return Math.max(replica.log().logEndOffset(), replica.tiered().remote().end())
                > wanted.offset();
    }

    /**
     * Sets aside the part of the tail that is in the remote store, unless the local log has it.
     *
     * @return the offset from which the local log remains to be set aside
     */
    long setAsideRemoteTail() throws IOException {
        TieredLog tiered = replica.tiered();
        RemoteLog tail = tiered.remote().startingAt(wanted.saveFrom());
        if (tail.isEmpty()
                || (replica.log().logStartOffset() <= tail.start() && !tiered.isBehind(tail))) {
            return wanted.saveFrom();
        }
        Path file =
                replica.log()
                        .keepCopyOf(
                                tail.start(),
                                sink -> tiered.tier().download(tiered.id(), tail, sink));
        report(tail.start(), tail.end(), file);
        return tail.end();
    }

    /** Sets aside the part of the tail that the local log has from {@code offset} on. */
    void setAsideLocalTail(long offset) {
        PartitionLog log = replica.log();
        long from = Math.max(Math.max(offset, wanted.saveFrom()), log.logStartOffset());
        if (from < log.logEndOffset()) {
            report(from, log.logEndOffset(), log.setAsideFrom(from));
        }
    }

    void truncate() {
        PartitionLog log = replica.log();
        LOG.info(
                "truncating {} from offset {} to {} for link '{}'",
                replica.name(),
                log.logEndOffset(),
                wanted.offset(),
                wanted.link());
        if (wanted.offset() == 0) {
            log.restartAt(0);
        } else {
            log.truncateTo(wanted.offset());
        }
    }

    private void report(long from, long end, Path file) {
        LOG.warn(
                "link '{}' removes offsets {} to {} of {}; their records are set aside in {}",
                wanted.link(),
                from,
                end - 1,
                replica.name(),
                file);
    }
}
