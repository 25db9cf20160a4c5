package io.mlog.partitions;

import io.mlog.model.MlogException;
import io.mlog.partitions.flush.FlushTarget;
import io.mlog.partitions.flush.FlushTicket;
import io.mlog.services.runtime.Retry;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the log start offset of one replica durable, on a thread of the flusher. It is a flush
 * target of its own, so the records of a topic with {@code flush=os} are fsynced for it only when
 * some of the deleted ones were not durable yet.
 */
final class LogStartFlush implements FlushTarget {
    private static final Logger LOG = LoggerFactory.getLogger(Partition.class);

    private static final Retry RETRY = Retry.every(1000);

    private final FlushTicket ticket = new FlushTicket();
    private final ReplicaState replica;

    /** Whether a retry is scheduled. The ticket lets one thread flush at a time. */
    private volatile boolean retrying;

    LogStartFlush(ReplicaState replica) {
        this.replica = replica;
    }

    @Override
    public FlushTicket ticket() {
        return ticket;
    }

    @Override
    public long flush() {
        if (replica.stopped() == null) {
            try {
                replica.log().lifecycle().saveLogStart();
                replica.locked(replica::flushed);
            } catch (MlogException failure) {
                failed(failure);
            }
        }
        return 0;
    }

    private void failed(MlogException failure) {
        if (replica.log().offlineReason().isPresent()) {
            replica.locked(() -> replica.markOffline(failure));
        } else if (!retrying) {
            LOG.debug(
                    "saving the log start offset of {} is retried: {}",
                    replica.name(),
                    failure.reason());
            retrying = true;
            replica.context().timer().after(RETRY.delayMs(1), this::retry);
        }
    }

    private void retry() {
        retrying = false;
        replica.context().flusher().schedule(this);
    }
}
