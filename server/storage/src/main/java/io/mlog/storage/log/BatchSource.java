package io.mlog.storage.log;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A place that may have the batches that a corrupt log lacks.
 *
 * @param name for messages, such as a node ID
 */
public record BatchSource(String name, Kind kind, Reader reader) {
    /** In the order in which a repair tries the sources. */
    public enum Kind {
        /** A replica in the ISR. A batch that it has but that does not fit ends the repair. */
        IN_SYNC,
        /** The remote store. Its gap batches can stand for records that were never uploaded. */
        STORE,
        /** Another replica, which may have diverged. */
        OUT_OF_SYNC,
        /** The files {@code OFFSET-cut-N.log} of a replica, which often have diverged. */
        SET_ASIDE
    }

    /** Reads from the source. Blocks. */
    @FunctionalInterface
    public interface Reader {
        /**
         * Returns the batches from the one with {@code offset} on. If the source lacks that batch,
         * they begin with its next intact one, or the buffer is empty.
         *
         * @param leaderEpoch of the wanted batch, for a source that has several at this offset
         * @throws IOException if it is unknown what the source has
         * @throws io.mlog.model.MlogException the same
         */
        ByteBuffer read(long offset, int leaderEpoch) throws IOException;
    }
}
