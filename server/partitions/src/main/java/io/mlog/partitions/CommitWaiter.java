package io.mlog.partitions;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import java.util.concurrent.CompletableFuture;

/**
 * Waits for appended records to be committed. Exactly one method is called, once, with no lock held
 * and on a thread that must not be blocked.
 */
interface CommitWaiter {
    /** The high watermark has passed the records. */
    void committed();

    /**
     * The records will not be acknowledged: the wait timed out, or the partition stopped serving.
     */
    void failed(ErrorCode error, String message);

    /** The waiter that tells {@code done}. */
    static CommitWaiter completing(CompletableFuture<Void> done) {
        return new CommitWaiter() {
            @Override
            public void committed() {
                done.complete(null);
            }

            @Override
            public void failed(ErrorCode error, String message) {
                done.completeExceptionally(new MlogException(error, message));
            }
        };
    }
}
