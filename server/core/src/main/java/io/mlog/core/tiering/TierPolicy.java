package io.mlog.core.tiering;

import io.mlog.core.metadata.image.TopicSettings;
import io.mlog.model.InternalTopic;
import io.mlog.model.InternalTopics;
import java.util.Optional;

/**
 * How one topic uses the remote store on one broker.
 *
 * @param uploads whether new records are uploaded
 * @param keptLocally whether the local log stays complete, so that the store is only its backup
 * @param uploadMs the age by which a committed record is uploaded, unless the topic delays uploads
 * @param objectBytes the size of a full object
 * @param retains whether total retention is suspended, as it is for a linked topic
 */
public record TierPolicy(
        TopicSettings topic,
        boolean uploads,
        boolean keptLocally,
        long uploadMs,
        int objectBytes,
        boolean retains) {

    /** The size of a full object on a broker. Objects of this size need no multipart upload. */
    public static final int OBJECT_BYTES = 64 << 20;

    /** The cluster's own state, and its metadata, are backed up at least this often. */
    public static final long STATE_UPLOAD_MS = 60_000;

    /**
     * The policy of a topic.
     *
     * @param hasStore whether the broker has a remote store and the metadata version allows its use
     * @param schemasTopic the name of the schema registry's topic
     */
    public static TierPolicy of(
            String name,
            TopicSettings topic,
            boolean hasStore,
            String schemasTopic,
            long uploadMs) {
        Optional<InternalTopic> internal = InternalTopic.of(name, schemasTopic);
        boolean isState = internal.isPresent();
        boolean wanted =
                internal.map(InternalTopic::isBackedUp)
                        .orElse(
                                (topic.remote().enabled() || topic.remote().backupOnly())
                                        && !topic.remote().copyDisabled());
        return new TierPolicy(
                topic,
                hasStore && wanted,
                isKeptLocally(name, topic),
                isState ? Math.min(uploadMs, STATE_UPLOAD_MS) : uploadMs,
                OBJECT_BYTES,
                false);
    }

    public TierPolicy withObjectBytes(int bytes) {
        return new TierPolicy(topic, uploads, keptLocally, uploadMs, bytes, retains);
    }

    public TierPolicy retaining() {
        return new TierPolicy(topic, uploads, keptLocally, uploadMs, objectBytes, true);
    }

    /** Whether a remote log may remain only for the replicas that lack its records. */
    public boolean isDisabled() {
        return !topic.remote().enabled() && !keptLocally && !uploads;
    }

    /**
     * Compaction and the coordinators need the whole log on the local disk, and only tiering may
     * shorten it.
     */
    public static boolean isKeptLocally(String name, TopicSettings topic) {
        return topic.compact() || topic.remote().backupOnly() || InternalTopics.contains(name);
    }

    /**
     * Whether later records replace those that the log removes. Its backup must then have the later
     * records before it drops the earlier ones.
     */
    public boolean replacesRecords() {
        return keptLocally && (topic.compact() || !topic.remote().backupOnly());
    }

    /** Whether an object, or a run of them, with this age is beyond the retention time. */
    public boolean isOverAge(long ageFromMs, long nowMs) {
        return expires() && topic.retentionMs() >= 0 && nowMs - ageFromMs > topic.retentionMs();
    }

    /** Whether older records may be deleted because this many newer bytes remain. */
    public boolean isEnough(long remainingBytes) {
        return expires() && topic.retentionBytes() >= 0 && remainingBytes >= topic.retentionBytes();
    }

    /** Why retention has deleted records, for the broker's log. */
    public String retentionReason(boolean byAge) {
        return byAge
                ? "their age exceeds retention.ms=" + topic.retentionMs()
                : "the log's size exceeds retention.bytes=" + topic.retentionBytes();
    }

    /** A backup follows the start of its local log instead. */
    private boolean expires() {
        return topic.delete() && !keptLocally && !retains;
    }

    /**
     * Over what time small uploads may be merged. Retention removes whole objects, so a merge
     * delays it.
     */
    public long mergeSpanMs() {
        long span = topic.segments().ms();
        return expires() && topic.retentionMs() >= 0
                ? Math.min(span, topic.retentionMs() / 4)
                : span;
    }
}
