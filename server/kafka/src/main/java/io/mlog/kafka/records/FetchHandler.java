package io.mlog.kafka.records;

import io.mlog.kafka.api.ApiHandler;
import io.mlog.kafka.api.ApiVersionRange;
import io.mlog.kafka.api.BrokerAddresses;
import io.mlog.kafka.api.Call;
import io.mlog.kafka.api.KafkaLimits;
import io.mlog.services.cluster.BrokerService;
import io.mlog.services.records.FetchCommand;
import io.mlog.services.records.RecordService;
import io.mlog.services.replication.ReplicaService;
import io.mlog.services.topics.TopicService;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.Readable;

/**
 * Handles Fetch. The record service reads the records, and waits for them if necessary. Consumers
 * may have {@linkplain FetchSessions sessions}. Requests from followers go to {@link
 * ReplicaFetches}. {@link PreferredReadReplica} chooses a replica for consumers that name their
 * rack.
 */
public final class FetchHandler implements ApiHandler<FetchRequestData> {
    private static final ApiVersionRange VERSIONS = ApiVersionRange.of(ApiKeys.FETCH, 4, 18);

    private static final int FIRST_WITH_TOPIC_IDS = 13;

    private final RecordService records;
    private final TopicService topics;
    private final BrokerAddresses addresses;
    private final KafkaLimits limits;
    private final ReplicaFetches replicas;
    private final PreferredReadReplica readReplicas;
    private final FetchSessions sessions;

    public FetchHandler(
            RecordService records,
            ReplicaService replicas,
            TopicService topics,
            BrokerService broker,
            BrokerAddresses addresses,
            FetchSessions sessions,
            KafkaLimits limits) {
        this.sessions = sessions;
        this.records = records;
        this.readReplicas = new PreferredReadReplica(records, topics, broker);
        this.replicas = new ReplicaFetches(replicas, limits);
        this.topics = topics;
        this.addresses = addresses;
        this.limits = limits;
    }

    @Override
    public ApiVersionRange versions() {
        return VERSIONS;
    }

    @Override
    public FetchRequestData parse(Readable request, short version) {
        return new FetchRequestData(request, version);
    }

    @Override
    public void handle(FetchRequestData request, Call call) {
        if (ReplicaFetches.isFromFollower(request)) {
            replicas.handle(request, call);
            return;
        }
        boolean byTopicId = call.version() >= FIRST_WITH_TOPIC_IDS;
        switch (sessions.plan(request, byTopicId, call.connection())) {
            case FetchPlan.Rejected(Errors error) ->
                    call.reply(new FetchResponseData().setErrorCode(error.code()));
            case FetchPlan.Served plan -> serve(plan, request, call);
        }
    }

    private void serve(FetchPlan.Served plan, FetchRequestData request, Call call) {
        FetchResponseBuilder response =
                new FetchResponseBuilder(plan, topics, readReplicas, addresses, call);
        FetchCommand command = response.command(request, limits);
        if (response.isComplete()) {
            response.send();
            return;
        }
        call.waitsFor(
                records.fetch(
                        command,
                        fetched -> call.guard(() -> response.fillAndSend(fetched, records))));
    }

    /** Bytes of records that consumers have read from followers. */
    public long followerBytes() {
        return readReplicas.followerBytes();
    }
}
