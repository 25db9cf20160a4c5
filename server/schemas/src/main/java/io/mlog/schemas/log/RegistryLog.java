package io.mlog.schemas.log;

import io.mlog.model.TopicId;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.FetchedRecord;
import io.mlog.protocol.NewRecord;
import io.mlog.services.schemas.RegistryApi;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The registry's topic and its leader, as one broker reaches them. Methods do not block, unless
 * they say so. Futures complete on any thread within seconds, and fail with {@link
 * io.mlog.model.MlogException}.
 */
public interface RegistryLog {
    /** How long {@link #forward} waits for the leader's response. */
    int FORWARD_TIMEOUT_MS = 12_000;

    /**
     * Committed records from the leader.
     *
     * @param topicId {@link TopicId#ZERO} if the topic does not exist
     * @param last whether it ends after everything that was committed before the read
     */
    record Page(TopicId topicId, List<FetchedRecord> records, long nextOffset, boolean last) {
        public static final Page NO_TOPIC = new Page(TopicId.ZERO, List.of(), 0, true);
    }

    /** The name of the topic. */
    String topic();

    /** The cluster's ID, as Kafka clients see it. */
    String clusterId();

    /** Fails with OFFSET_OUT_OF_RANGE if the log does not have the offset. */
    CompletableFuture<Page> read(long offset);

    /**
     * The value at that offset of this broker's replica, which may be outdated or have diverged.
     * Empty if it cannot be read for any reason. Blocks on the disk.
     */
    Optional<Bytes> valueInReplica(long offset);

    /**
     * The value at that offset of the leader's log; empty if the record was removed. Blocks for at
     * most a few seconds.
     *
     * @throws io.mlog.model.MlogException if the leader cannot be read
     */
    Optional<Bytes> valueAtLeader(long offset);

    /**
     * Whether an explicit Protobuf map entry may get another ID than its {@code map} field. Release
     * 0.2.0 stored both as a map, so an upgraded cluster cannot distinguish them. A read-only
     * registry cannot add an ID.
     */
    boolean separatesMapEntries();

    /** Whether the cluster has a topic with that name. */
    boolean hasTopic(String name);

    /** Whether that topic exists and has {@code schema.validation=full}. */
    boolean validatesFully(String topic);

    /** The topic's name, and then its {@code schema.subject.topic} if it has one. Any thread. */
    List<String> subjectTopics(String topic);

    /** A number that changes whenever a link may have replaced committed records. */
    default int truncationEpoch() {
        return 0;
    }

    /** The log start offset. */
    CompletableFuture<Long> startOffset();

    /**
     * Creates the topic if it is missing. Fails with POLICY_VIOLATION if this broker must not
     * change the registry.
     */
    CompletableFuture<Void> prepareChange();

    /** Whether this broker is the topic's leader, as far as it knows. */
    boolean leads();

    /** Fails with POLICY_VIOLATION while another registry writes the topic. */
    CompletableFuture<Void> requireNoOtherWriter();

    /**
     * The highest reserved ID of the context, or 0. A reservation survives the loss of the topic.
     */
    int highestReserved(String context);

    /** Reserves all IDs up to these, by context. Does nothing below metadata version 11. */
    CompletableFuture<Void> reserve(Map<String, Integer> highestIds);

    /** By context, the highest ID whose schema the topic had. It survives the loss of the topic. */
    Map<String, Integer> storedIds();

    /** Replaces {@link #storedIds}. Does nothing below metadata version 11. */
    CompletableFuture<Void> setStoredIds(Map<String, Integer> ids);

    /**
     * Appends the records atomically, if this broker leads that topic and its log ends at that
     * offset. Completes when they are committed; after a failure they may still be committed.
     *
     * @throws io.mlog.model.MlogException if nothing was appended
     */
    CompletableFuture<Void> append(TopicId topicId, long endOffset, List<NewRecord> records);

    /**
     * Lets the leader carry out a change. After a failure it may still be carried out.
     *
     * @throws io.mlog.model.MlogException if nothing was sent
     */
    CompletableFuture<RegistryApi.Response> forward(RegistryApi.Request request);
}
