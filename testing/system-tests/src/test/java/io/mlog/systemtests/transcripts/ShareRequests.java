package io.mlog.systemtests.transcripts;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgePartition;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgeTopic;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchPartition;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchTopic;
import org.apache.kafka.common.message.ShareFetchRequestData.ForgottenTopic;

/** Builds the ShareFetch and ShareAcknowledge requests of a member from the arguments of a step. */
record ShareRequests(Context context, String member) {
    private static final int MAX_RECORDS = 500;
    private static final int MAX_BYTES = 1 << 20;
    private static final int WAIT_MS = 300;

    ShareFetchRequestData fetch(Arguments arguments, int epoch) {
        // A renewal must have all limits at zero.
        boolean renews = arguments.is("renew", "true");
        var request =
                new ShareFetchRequestData()
                        .setGroupId(context.group(arguments))
                        .setMemberId(arguments.text("member", member))
                        .setShareSessionEpoch(epoch)
                        .setIsRenewAck(renews)
                        .setShareAcquireMode((byte) arguments.number("mode", 0))
                        .setMaxWaitMs(arguments.number("wait", renews ? 0 : WAIT_MS))
                        .setMinBytes(arguments.number("min-bytes", renews ? 0 : 1))
                        .setMaxBytes(arguments.number("max-bytes", renews ? 0 : MAX_BYTES))
                        .setMaxRecords(arguments.number("max", renews ? 0 : MAX_RECORDS))
                        .setBatchSize(arguments.number("batch", renews ? 0 : MAX_RECORDS));
        FetchTopic topic = fetchTopic(arguments, epoch);
        if (!topic.partitions().isEmpty()) {
            request.topics().add(topic);
        }
        List<Integer> forgotten = Arguments.numbers(arguments.text("forget", ""));
        if (!forgotten.isEmpty()) {
            request.forgottenTopicsData()
                    .add(new ForgottenTopic().setTopicId(topic.topicId()).setPartitions(forgotten));
        }
        return request;
    }

    /** Like a client, it names a partition only to add it to the session or to acknowledge. */
    private FetchTopic fetchTopic(Arguments arguments, int epoch) {
        List<Acknowledged> batches = Acknowledged.in(arguments);
        Set<Integer> named = partitionsOf(batches);
        named.addAll(Arguments.numbers(arguments.text("partitions", epoch == 0 ? "0" : "")));
        FetchTopic topic = new FetchTopic().setTopicId(context.topicId(arguments));
        for (int index : named) {
            FetchPartition partition = new FetchPartition().setPartitionIndex(index);
            for (Acknowledged batch : of(index, batches)) {
                partition
                        .acknowledgementBatches()
                        .add(
                                new ShareFetchRequestData.AcknowledgementBatch()
                                        .setFirstOffset(batch.first())
                                        .setLastOffset(batch.last())
                                        .setAcknowledgeTypes(batch.types()));
            }
            topic.partitions().add(partition);
        }
        return topic;
    }

    ShareAcknowledgeRequestData acknowledge(Arguments arguments, int epoch) {
        var request =
                new ShareAcknowledgeRequestData()
                        .setGroupId(context.group(arguments))
                        .setMemberId(arguments.text("member", member))
                        .setShareSessionEpoch(epoch)
                        .setIsRenewAck(arguments.is("renew", "true"));
        List<Acknowledged> batches = Acknowledged.in(arguments);
        AcknowledgeTopic topic = new AcknowledgeTopic().setTopicId(context.topicId(arguments));
        for (int index : partitionsOf(batches)) {
            AcknowledgePartition partition = new AcknowledgePartition().setPartitionIndex(index);
            for (Acknowledged batch : of(index, batches)) {
                partition
                        .acknowledgementBatches()
                        .add(
                                new ShareAcknowledgeRequestData.AcknowledgementBatch()
                                        .setFirstOffset(batch.first())
                                        .setLastOffset(batch.last())
                                        .setAcknowledgeTypes(batch.types()));
            }
            topic.partitions().add(partition);
        }
        if (!batches.isEmpty()) {
            request.topics().add(topic);
        }
        return request;
    }

    static Set<Integer> partitionsOf(List<Acknowledged> batches) {
        return new TreeSet<>(batches.stream().map(Acknowledged::partition).toList());
    }

    private static List<Acknowledged> of(int partition, List<Acknowledged> batches) {
        return batches.stream().filter(batch -> batch.partition() == partition).toList();
    }
}
