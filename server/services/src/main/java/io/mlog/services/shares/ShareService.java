package io.mlog.services.shares;

import io.mlog.model.TopicPartition;
import io.mlog.services.records.WaitingFetch;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Delivers the records of the partitions that this broker leads to share groups. Membership is the
 * business of {@link io.mlog.services.groups.GroupService}, and permissions are that of the caller.
 * Any thread; never blocks. Results arrive on a thread that must not be blocked, and futures fail
 * with {@link io.mlog.model.MlogException}.
 *
 * <p>A partition can be used once a member of the group has subscribed to its topic. Until then the
 * error is UNKNOWN_TOPIC_OR_PARTITION. A member ID only names the holder of a lock here: it need
 * not belong to a member of the group, and the partition need not be assigned to it.
 */
public interface ShareService {
    /** Starts share groups on its first call. */
    interface Source extends Supplier<ShareService> {}

    /** Longest member ID, in characters. Longer ones get INVALID_REQUEST. */
    int MAX_MEMBER_ID_LENGTH = 255;

    /**
     * Acquires records, and waits for some as long as the command allows. {@code done} runs at most
     * once, with the partitions that have acquired records or an error, and then owns the slices.
     * After a cancellation it runs only if records were acquired already.
     */
    WaitingFetch fetch(ShareFetchCommand command, Consumer<List<AcquiredRecords>> done);

    /**
     * Applies all acknowledgements, or none. Completes when they are as durable as a record with
     * {@code acks=all}. Fails with INVALID_RECORD_STATE if the member does not hold a record, for
     * example because the lock has expired. After REQUEST_TIMED_OUT or NOT_LEADER the outcome is
     * unknown.
     *
     * @param acknowledgements ascending and not overlapping; otherwise INVALID_REQUEST
     * @param ignoreFinished whether offsets below the start offset are ignored, as in Kafka, or get
     *     INVALID_RECORD_STATE
     */
    CompletableFuture<Void> acknowledge(
            String group,
            String memberId,
            TopicPartition partition,
            List<Acknowledgement> acknowledgements,
            boolean ignoreFinished);

    /** Releases every record of the partition that the member holds. */
    CompletableFuture<Void> release(String group, String memberId, TopicPartition partition);

    /**
     * The group's progress in a partition. Fails with UNKNOWN_TOPIC_OR_PARTITION until a fetch or a
     * reset has given the group a start offset there.
     */
    CompletableFuture<DeliveryStatus> status(String group, TopicPartition partition);

    /**
     * Acknowledges the group's deleted records, or lets it reject the records that are reported as
     * unreadable. Completes with whether this broker knew of any.
     */
    CompletableFuture<Boolean> acceptLoss(String group, boolean unreadable);

    /** The group's {@code share.record.lock.duration.ms}. */
    int lockDurationMs(String group);

    /** The broker that stores the state with that key, {@code group:topicId:partition}. */
    CompletableFuture<Integer> stateCoordinatorOf(String key);

    /**
     * Responds to one of Kafka's requests about stored state (keys 83 to 87), which only brokers
     * send: body bytes in, body bytes out.
     */
    CompletableFuture<ByteBuffer> handleState(short apiKey, short version, ByteBuffer body);
}
