package io.mlog.kafka.admin;

import io.mlog.core.producer.SavedProducer;
import io.mlog.kafka.api.ApiHandler;
import io.mlog.kafka.api.ApiVersionRange;
import io.mlog.kafka.api.Call;
import io.mlog.kafka.api.KafkaErrors;
import io.mlog.kafka.api.NamedPartitions;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import io.mlog.model.TopicPartition;
import io.mlog.services.records.RecordService;
import io.mlog.services.security.Caller;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeProducersResponseData.PartitionResponse;
import org.apache.kafka.common.message.DescribeProducersResponseData.ProducerState;
import org.apache.kafka.common.message.DescribeProducersResponseData.TopicResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Readable;

/**
 * DescribeProducers: the idempotent producers that have written to partitions of which this broker
 * has a replica. An answer has at most {@value #MAX_PRODUCERS} of them; the client must ask again
 * for the remaining partitions. A partition that alone has more lists its open transactions and its
 * most recently active producers.
 */
public final class DescribeProducersHandler implements ApiHandler<DescribeProducersRequest> {
    private static final ApiVersionRange VERSIONS =
            ApiVersionRange.of(ApiKeys.DESCRIBE_PRODUCERS, 0, 0);

    private static final int MAX_PRODUCERS = 20_000;

    private static final long NO_TRANSACTION = -1;

    private final RecordService records;

    public DescribeProducersHandler(RecordService records) {
        this.records = records;
    }

    @Override
    public ApiVersionRange versions() {
        return VERSIONS;
    }

    @Override
    public DescribeProducersRequest parse(Readable request, short version) {
        return DescribeProducersRequest.read(request, version);
    }

    @Override
    public void handle(DescribeProducersRequest request, Call call) {
        DescribeProducersResponseData response = new DescribeProducersResponseData();
        int left = MAX_PRODUCERS;
        for (NamedPartitions topic : request.topics()) {
            TopicResponse entry = new TopicResponse().setName(topic.topic());
            response.topics().add(entry);
            for (int index : topic.partitions()) {
                PartitionResponse partition = describe(topic.topic(), index, left, call.caller());
                entry.partitions().add(partition);
                left -= partition.activeProducers().size();
            }
        }
        call.reply(response);
    }

    private PartitionResponse describe(String topic, int index, int most, Caller caller) {
        PartitionResponse entry = new PartitionResponse().setPartitionIndex(index);
        try {
            caller.require(Operation.READ, ResourceType.TOPIC, topic);
            TopicPartition name = NamedPartitions.partition(topic, index);
            List<SavedProducer> producers =
                    records.producers(name, Math.min(most + 1, MAX_PRODUCERS));
            if (producers.size() > most) {
                throw new MlogException(
                        ErrorCode.POLICY_VIOLATION,
                        name
                                + " would make the response exceed "
                                + MAX_PRODUCERS
                                + " producers; request fewer partitions at a time");
            }
            return entry.setActiveProducers(states(producers));
        } catch (MlogException refusal) {
            return entry.setErrorCode(KafkaErrors.toClients(refusal.code()))
                    .setErrorMessage(refusal.reason());
        }
    }

    private static List<ProducerState> states(List<SavedProducer> producers) {
        List<ProducerState> states = new ArrayList<>(producers.size());
        for (SavedProducer producer : producers) {
            states.add(
                    new ProducerState()
                            .setProducerId(producer.producerId())
                            .setProducerEpoch(producer.epoch())
                            .setLastSequence(producer.lastSequence())
                            .setLastTimestamp(producer.lastAppendMs())
                            .setCoordinatorEpoch(producer.coordinatorEpoch())
                            .setCurrentTxnStartOffset(
                                    producer.transaction()
                                            .map(SavedProducer.OpenTransaction::firstOffset)
                                            .orElse(NO_TRANSACTION)));
        }
        return states;
    }
}
