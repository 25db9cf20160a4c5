package io.mlog.broker;

import io.mlog.broker.life.LeadersQuorum;
import io.mlog.broker.life.MetadataPropagation;
import io.mlog.broker.life.RemoteCommittedOffsets;
import io.mlog.broker.replica.Replication;
import io.mlog.broker.security.StoredAccess;
import io.mlog.broker.topics.DamagedLeads;
import io.mlog.broker.topics.InitialTopics;
import io.mlog.broker.topics.MetadataPlacement;
import io.mlog.broker.topics.MetadataReserve;
import io.mlog.broker.topics.ProducerIds;
import io.mlog.broker.topics.Reconciler;
import io.mlog.broker.topics.StoredConfigs;
import io.mlog.config.BrokerConfigs;
import io.mlog.config.Settings;
import io.mlog.core.access.UserGroups;
import io.mlog.core.metadata.command.MetadataLog;
import io.mlog.features.FeatureContext;
import io.mlog.groups.feature.ConsumerGroups;
import io.mlog.model.Principals;
import io.mlog.services.Services;
import io.mlog.services.cluster.BalanceService;
import io.mlog.services.cluster.HistoryService;
import io.mlog.services.remote.RestoreService;
import io.mlog.services.schemas.SchemaService;
import io.mlog.services.security.Caller;
import io.mlog.services.shares.ShareService;
import io.mlog.services.topics.KeptData;
import io.mlog.services.transactions.TransactionService;
import io.mlog.shares.feature.ShareGroupTopics;
import java.util.List;
import java.util.concurrent.Executor;

/** Builds the {@link Services} for the protocol handlers, at the end of a broker's start. */
final class ServiceAssembly {
    private final BrokerStart.Surroundings given;
    private final FeatureContext broker;
    private final Features features;
    private final StoredAccess access;

    ServiceAssembly(BrokerStart.Surroundings given, FeatureContext broker, Features features) {
        this.given = given;
        this.broker = broker;
        this.features = features;
        var others =
                new MetadataPropagation(broker.self().brokerId(), broker.log(), broker.client());
        this.access =
                new StoredAccess(
                        broker.log(), given.security(), given.certificates(), others::actedOn);
    }

    /** Waits for the first attempt of each; further attempts run in the background. */
    void createConfiguredUsersAndTopics() {
        Caller node =
                broker.callers()
                        .caller(UserGroups.of(Principals.NODE), broker.config().node().nodeId());
        access.createFirstUser(node, broker.timer()).join();
        access.setConfiguredUsers(node, broker.timer()).join();
        new InitialTopics(broker.clientTopics(), broker.timer())
                .create(broker.config().settings().find(Settings.CREATE_TOPICS).orElse(List.of()))
                .join();
    }

    /** Call this after all features have been added. */
    Services services(
            BrokerRegistration registration,
            Reconciler reconciler,
            Executor previews,
            ProducerIds producerIds,
            MetadataReserve reserve) {
        MetadataLog log = broker.log();
        int self = broker.self().brokerId();
        ConsumerGroups groups = features.service(ConsumerGroups.class);
        return new Services(
                broker.records(),
                features.service(Replication.class).sessions(),
                broker.clientTopics(),
                new MetadataPlacement(
                        log,
                        broker.quorum(),
                        reconciler,
                        new DamagedLeads(broker.self(), log, broker.hosted(), broker.timer()),
                        previews),
                features.service(BalanceService.class),
                groups.service(),
                new RemoteCommittedOffsets(log, broker.client()),
                features.service(TransactionService.class),
                new LocalBroker(
                        broker.live(),
                        self,
                        log,
                        registration.clusterMembers(),
                        new LeadersQuorum(broker.quorum(), log, broker.client()),
                        producerIds,
                        given.ports(),
                        broker.directory().diskSpace(),
                        features.service(SelfCheck.class),
                        features),
                new StoredConfigs(
                        reserve,
                        self,
                        log,
                        reconciler::actedOn,
                        new BrokerConfigs(self, broker.live(), given.ports().bound()),
                        groups::configTable,
                        new ShareGroupTopics(broker, groups.service())::of),
                access,
                features.service(SchemaService.class),
                features.service(HistoryService.class),
                features.service(RestoreService.class),
                features.service(ShareService.Source.class),
                broker.workers(),
                features.service(KeptData.class));
    }
}
