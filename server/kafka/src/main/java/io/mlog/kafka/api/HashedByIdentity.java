package io.mlog.kafka.api;

import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnPartitionResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnTopicResult;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsPartitionResult;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsTopicResult;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResult;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponseTopic;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.OffsetForLeaderTopicResult;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData.ShareAcknowledgeTopicResponse;
import org.apache.kafka.common.message.ShareFetchResponseData.ShareFetchableTopicResponse;

/**
 * Entries of responses whose names the client has chosen. Kafka's classes keep them in hash tables
 * with linear probing, which take cubic time to fill when hashes collide: a second for 1,000 equal
 * names, hours for 20,000. A response is only written from first to last, without lookups, so these
 * entries hash by identity, which no client can influence.
 */
public final class HashedByIdentity {
    private HashedByIdentity() {}

    /** For Produce responses. */
    public static final class ProducedTopic extends TopicProduceResponse {
        @Override
        public int hashCode() {
            return System.identityHashCode(this);
        }
    }

    /** For Metadata responses. */
    public static final class MetadataTopic extends MetadataResponseTopic {
        @Override
        public int hashCode() {
            return System.identityHashCode(this);
        }
    }

    /** For OffsetForLeaderEpoch responses. */
    public static final class EpochsTopic extends OffsetForLeaderTopicResult {
        @Override
        public int hashCode() {
            return System.identityHashCode(this);
        }
    }

    /** For DescribeTopicPartitions responses. */
    public static final class DescribedTopic extends DescribeTopicPartitionsResponseTopic {
        @Override
        public int hashCode() {
            return System.identityHashCode(this);
        }
    }

    /** For CreateTopics responses. */
    public static final class CreatedTopic extends CreatableTopicResult {
        @Override
        public int hashCode() {
            return System.identityHashCode(this);
        }
    }

    /** For DeleteTopics responses. */
    public static final class DeletedTopic extends DeletableTopicResult {
        @Override
        public int hashCode() {
            return System.identityHashCode(this);
        }
    }

    /** For DeleteRecords responses. */
    public static final class ShortenedTopic extends DeleteRecordsTopicResult {
        @Override
        public int hashCode() {
            return System.identityHashCode(this);
        }
    }

    /** For topics in DeleteRecords responses. */
    public static final class ShortenedPartition extends DeleteRecordsPartitionResult {
        @Override
        public int hashCode() {
            return System.identityHashCode(this);
        }
    }

    /** For AddPartitionsToTxn responses. */
    public static final class JoinedTransaction extends AddPartitionsToTxnResult {
        @Override
        public int hashCode() {
            return System.identityHashCode(this);
        }
    }

    /** For transactions in AddPartitionsToTxn responses. */
    public static final class JoinedTopic extends AddPartitionsToTxnTopicResult {
        @Override
        public int hashCode() {
            return System.identityHashCode(this);
        }
    }

    /** For topics in AddPartitionsToTxn responses. */
    public static final class JoinedPartition extends AddPartitionsToTxnPartitionResult {
        @Override
        public int hashCode() {
            return System.identityHashCode(this);
        }
    }

    /** For ShareFetch responses. */
    public static final class ShareFetchedTopic extends ShareFetchableTopicResponse {
        @Override
        public int hashCode() {
            return System.identityHashCode(this);
        }
    }

    /** For ShareAcknowledge responses. */
    public static final class AcknowledgedTopic extends ShareAcknowledgeTopicResponse {
        @Override
        public int hashCode() {
            return System.identityHashCode(this);
        }
    }
}
