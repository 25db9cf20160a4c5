package io.mlog.kafka.records;

import io.mlog.kafka.api.ApiHandler;
import io.mlog.kafka.api.ApiVersionRange;
import io.mlog.kafka.api.BrokerAddresses;
import io.mlog.kafka.api.Call;
import io.mlog.kafka.api.KafkaLimits;
import io.mlog.kafka.api.RequestBeginning;
import io.mlog.services.records.ProduceCommand;
import io.mlog.services.records.RecordService;
import io.mlog.services.topics.TopicService;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Readable;

/**
 * Handles Produce. Passes each partition's batches to the record service without copying them from
 * the frame. ApiVersions lists versions 0 to 2, because librdkafka compresses only for brokers that
 * list them (KAFKA-18659). Requests of these versions get an error, because Kafka itself no longer
 * implements them.
 */
public final class ProduceHandler implements ApiHandler<ProduceRequest> {
    private static final ApiVersionRange VERSIONS = ApiVersionRange.of(ApiKeys.PRODUCE, 0, 13);

    /**
     * How long a request waits for this broker to apply a leader change that its client has already
     * learned from another broker. After an error, the client would back off for longer.
     */
    private static final long LEADERSHIP_WAIT_MS = 500;

    private final RecordService records;
    private final TopicService topics;
    private final BrokerAddresses addresses;
    private final KafkaLimits limits;

    public ProduceHandler(
            RecordService records,
            TopicService topics,
            BrokerAddresses addresses,
            KafkaLimits limits) {
        this.records = records;
        this.topics = topics;
        this.addresses = addresses;
        this.limits = limits;
    }

    @Override
    public ApiVersionRange versions() {
        return VERSIONS;
    }

    @Override
    public ProduceRequest parse(Readable request, short version) {
        return ProduceRequest.read(request, version);
    }

    /**
     * Rejects an oversized request. If it has a single batch, that batch is reported as too large,
     * and Kafka's producer then splits it. If it has batches for several partitions, the connection
     * is closed: no response could name all partitions, because their names lie between the unread
     * records.
     */
    @Override
    public void reject(ByteBuffer body, Call call, String why) {
        if (call.version() < ProduceRequest.FIRST_SUPPORTED_VERSION) {
            LegacyProduce.refuse(body, call, why);
            return;
        }
        Optional<RequestBeginning> beginning =
                RequestBeginning.of(ApiKeys.PRODUCE, call.version(), body);
        if (beginning.filter(RequestBeginning::endsInRecords).isEmpty()) {
            ApiHandler.super.reject(body, call, why);
            return;
        }
        beginning
                .filter(RequestBeginning::isWhole)
                .flatMap(known ->
                        known.refusal(
                                ApiKeys.PRODUCE, call.version(), new RecordTooLargeException(why)))
                .ifPresentOrElse(call::reply, () -> call.close(why));
    }

    @Override
    public void handle(ProduceRequest request, Call call) {
        if (call.version() < ProduceRequest.FIRST_SUPPORTED_VERSION) {
            LegacyProduce.refuse(request, call);
            return;
        }
        ProduceResponseBuilder response =
                new ProduceResponseBuilder(request.acks(), topics, addresses, call);
        if (response.awaitsLeadership(request) && call.connection().postpone(LEADERSHIP_WAIT_MS)) {
            return;
        }
        ProduceCommand command = response.command(request, limits);
        if (command.partitions().isEmpty()) {
            response.send();
            return;
        }
        records.produce(
                command,
                produced ->
                        call.guard(() -> {
                            response.fill(produced);
                            response.send();
                        }));
    }
}
