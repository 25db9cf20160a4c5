package io.mlog.services.transactions;

import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;

/**
 * Ends a producer's transaction in one partition.
 *
 * @param raisesEpoch whether {@code epoch} is the one after the transaction's, as in version 2 of
 *     the protocol
 * @param serial rises with each transaction that a coordinator ends in its epoch, and so tells a
 *     repeated marker from the next one; {@link #NO_SERIAL} from an admin client
 * @param leaderEpoch the partition's leadership for which it is meant; counts only with a serial
 * @param topicId the topic for which it is meant; zero for the topic that has the name now
 */
public record MarkerCommand(
        TopicPartition partition,
        long producerId,
        short epoch,
        boolean commit,
        int coordinatorEpoch,
        boolean raisesEpoch,
        long serial,
        int leaderEpoch,
        TopicId topicId) {
    public static final long NO_SERIAL = -1;

    /** One that is not addressed to a leadership. */
    public MarkerCommand(
            TopicPartition partition,
            long producerId,
            short epoch,
            boolean commit,
            int coordinatorEpoch,
            boolean raisesEpoch,
            long serial) {
        this(
                partition,
                producerId,
                epoch,
                commit,
                coordinatorEpoch,
                raisesEpoch,
                serial,
                -1,
                TopicId.ZERO);
    }

    /** The same marker for one leadership of one partition. */
    public MarkerCommand to(TopicPartition name, TopicId id, int meant) {
        return new MarkerCommand(
                name, producerId, epoch, commit, coordinatorEpoch, raisesEpoch, serial, meant, id);
    }
}
