package io.mlog.broker;

import io.mlog.broker.config.BrokerConfig;
import io.mlog.broker.http.HttpSite;
import io.mlog.metrics.Metrics;
import io.mlog.metrics.RequestMetrics;
import io.mlog.broker.net.KafkaService;
import io.mlog.rpc.JsonRpc;
import io.mlog.services.RemoteOffsets;
import io.mlog.rpc.RpcLimits;
import io.mlog.services.Services;
import io.mlog.broker.topics.MetadataPlacement;
import io.mlog.kafka.KafkaApi;
import io.mlog.kafka.api.KafkaConnection;
import io.mlog.kafka.api.KafkaLimits;
import io.mlog.kafka.api.KafkaReply;
import io.mlog.services.ConfigService;
import io.mlog.services.GroupService;
import io.mlog.services.MemoryBudget;
import io.mlog.services.RecordService;
import io.mlog.services.ReplicaService;
import io.mlog.services.SecurityService;
import io.mlog.services.TopicService;
import io.mlog.services.TransactionService;
import io.mlog.services.WaitingFetch;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * All parts of a broker behind its port: data directory, metadata log, partitions, services.
 * Started by {@link BrokerStart}, closed by {@link BrokerServer}.
 */
final class RunningBroker implements AutoCloseable {
    private final CloseStack closing;
    private final BrokerConfig config;
    private final Clock clock;
    private final RecordService records;
    private final ReplicaService replicas;
    private final TopicService topics;
    private final MetadataPlacement placement;
    private final GroupService groups;
    private final TransactionService transactions;
    private final RemoteOffsets remoteOffsets;
    private final LocalBroker self;
    private final ConfigService configs;
    private final SecurityService security;
    private final Executor workers;
    private final MemoryBudget memory;
    private final boolean founded;

    RunningBroker(
            CloseStack closing,
            BrokerConfig config,
            Clock clock,
            RecordService records,
            ReplicaService replicas,
            TopicService topics,
            MetadataPlacement placement,
            GroupService groups,
            TransactionService transactions,
            RemoteOffsets remoteOffsets,
            LocalBroker self,
            ConfigService configs,
            SecurityService security,
            Executor workers,
            MemoryBudget memory,
            boolean founded) {
        this.memory = memory;
        this.closing = closing;
        this.config = config;
        this.clock = clock;
        this.records = records;
        this.replicas = replicas;
        this.topics = topics;
        this.placement = placement;
        this.groups = groups;
        this.transactions = transactions;
        this.remoteOffsets = remoteOffsets;
        this.self = self;
        this.configs = configs;
        this.security = security;
        this.workers = workers;
        this.founded = founded;
    }

    JsonRpc json(RequestMetrics requests) {
        RpcLimits defaults = RpcLimits.DEFAULTS;
        return new JsonRpc(
                new Services(
                        records,
                        topics,
                        placement,
                        groups,
                        transactions,
                        remoteOffsets,
                        self,
                        configs,
                        security),
                new RpcLimits(
                        Math.min(defaults.maxFetchBytes(), config.network().fetchMaxBytes()),
                        (int) Math.min(Integer.MAX_VALUE, config.network().fetchMaxWaitMs()),
                        defaults.maxBatchBytes()),
                clock,
                requests,
                workers,
                memory);
    }

    KafkaService kafka(Metrics metrics) {
        KafkaApi api =
                new KafkaApi(
                        records,
                        replicas,
                        topics,
                        placement,
                        groups,
                        transactions,
                        self,
                        configs,
                        security,
                        kafkaLimits(),
                        memory);
        metrics.add(new KafkaMetrics(api));
        return new KafkaService() {
            @Override
            public WaitingFetch handle(
                    ByteBuffer request, KafkaConnection connection, Consumer<KafkaReply> reply) {
                return api.handle(request, connection, reply);
            }

            @Override
            public void refuse(
                    ByteBuffer beginning,
                    String why,
                    KafkaConnection connection,
                    Consumer<KafkaReply> reply) {
                api.refuse(beginning, why, connection, reply);
            }
        };
    }

    private KafkaLimits kafkaLimits() {
        KafkaLimits defaults = KafkaLimits.DEFAULTS;
        return new KafkaLimits(
                defaults.maxStructureBytes(),
                defaults.maxBatchesPerPartition(),
                defaults.maxProduceTimeoutMs(),
                config.network().fetchMaxBytes(),
                (int) Math.min(Integer.MAX_VALUE, config.network().fetchMaxWaitMs()),
                defaults.maxChangesPerRequest());
    }

    HttpSite.Services siteServices() {
        return new HttpSite.Services(topics, records, self);
    }

    boolean founded() {
        return founded;
    }

    SecurityService access() {
        return security;
    }

    @Override
    public void close() {
        closing.all();
    }
}
