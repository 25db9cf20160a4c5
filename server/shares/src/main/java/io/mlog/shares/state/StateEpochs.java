package io.mlog.shares.state;

import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.services.coordinator.CoordinatorLog;
import io.mlog.shares.cluster.ShareContext;

/**
 * Gives each initialization of a key its own state epoch, by which a leader notices that its state
 * is outdated and the coordinator fences that leader's writes. Any thread; no state.
 *
 * <p>Kafka uses the group epoch, which stays the same across resets, and starts again in a new
 * group of the same name. From {@link MetadataLevel#UNIQUE_STATE_EPOCHS}, a key's first epoch comes
 * from the end offset of the state log instead, which survives deletions and failovers. A reset
 * adds one to the epoch and at least one record to the log, so an epoch repeats only after 2^30
 * records.
 */
final class StateEpochs {
    /**
     * Group epochs stay below this value. Another 2^29 epochs remain above the range, for resets.
     */
    private static final int FIRST_UNIQUE = 1 << 29;

    private static final int RANGE = 1 << 30;

    private final ShareContext broker;

    StateEpochs(ShareContext broker) {
        this.broker = broker;
    }

    static boolean isUnique(int stateEpoch) {
        return stateEpoch >= FIRST_UNIQUE;
    }

    /** The epoch that a reset requests. It is the same in each retry of that request. */
    static int ofReset(int storedEpoch, int groupEpoch) {
        return isUnique(storedEpoch) ? storedEpoch + 1 : groupEpoch;
    }

    /** The epoch to store for a key that this broker coordinates, and that has no unique one. */
    int first(StateKey key, int groupEpoch) {
        if (broker.image().level() < MetadataLevel.UNIQUE_STATE_EPOCHS) {
            return groupEpoch;
        }
        long endOffset =
                broker.stateLogs()
                        .log(key.storedIn().partition())
                        .map(CoordinatorLog::endOffset)
                        .orElseThrow(() ->
                                new MlogException(
                                        ErrorCode.NOT_COORDINATOR,
                                        "this broker has no replica of " + key.storedIn()));
        return FIRST_UNIQUE + (int) (endOffset % RANGE);
    }
}
