package io.mlog.groups.api;

import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResult;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestPartition;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponsePartition;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponseTopic;

/**
 * Entries whose names the client has chosen. Kafka's classes keep them in hash tables with linear
 * probing, which take cubic time to fill when hashes collide (decision 11). These hash by identity,
 * which no client can influence; that is possible because they are only iterated and never looked
 * up.
 */
public final class HashedByIdentity {
    private HashedByIdentity() {}

    /** For OffsetDelete requests. */
    static final class AskedTopic extends OffsetDeleteRequestTopic {
        @Override
        public int hashCode() {
            return System.identityHashCode(this);
        }
    }

    /** For topics in OffsetDelete requests. */
    static final class AskedPartition extends OffsetDeleteRequestPartition {
        @Override
        public int hashCode() {
            return System.identityHashCode(this);
        }
    }

    /** For OffsetDelete responses. */
    public static final class AnsweredTopic extends OffsetDeleteResponseTopic {
        @Override
        public int hashCode() {
            return System.identityHashCode(this);
        }
    }

    /** For topics in OffsetDelete responses. */
    public static final class AnsweredPartition extends OffsetDeleteResponsePartition {
        @Override
        public int hashCode() {
            return System.identityHashCode(this);
        }
    }

    /** For DeleteGroups responses. */
    public static final class DeletedGroup extends DeletableGroupResult {
        @Override
        public int hashCode() {
            return System.identityHashCode(this);
        }
    }
}
