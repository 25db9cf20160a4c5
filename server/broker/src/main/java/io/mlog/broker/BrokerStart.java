package io.mlog.broker;

import io.mlog.broker.disk.UnpromisedFlushes;
import io.mlog.broker.config.TopicDefaultConfigs;
import io.mlog.broker.config.StoredConfigs;
import io.mlog.broker.disk.DiskHealth;
import io.mlog.broker.threads.ScheduledTimer;
import io.mlog.broker.disk.RestingLogs;
import io.mlog.broker.replica.Replication;
import io.mlog.broker.disk.RecoveryProgress;
import io.mlog.broker.disk.LogMetrics;
import io.mlog.broker.disk.LogMaintenance;
import io.mlog.broker.groups.GroupLagMetrics;
import io.mlog.broker.disk.FlushChoice;
import io.mlog.broker.disk.FileCacheMetrics;
import io.mlog.broker.disk.DiskPartitionStore;
import io.mlog.broker.groups.ConsumerGroups;
import io.mlog.broker.transactions.BrokerTransactions;
import io.mlog.broker.threads.BrokerThreads;
import io.mlog.broker.config.BrokerConfigs;
import io.mlog.partitions.compaction.CompactionLimits;
import io.mlog.partitions.compaction.CompactionMetrics;
import io.mlog.partitions.compaction.Compactor;
import io.mlog.broker.config.BrokerConfig;
import io.mlog.broker.config.LiveConfig;
import io.mlog.broker.config.StorageConfig;
import io.mlog.broker.config.TopicDefaults;
import io.mlog.partitions.flush.FlushMeter;
import io.mlog.partitions.flush.Flusher;
import io.mlog.broker.http.Readiness;
import io.mlog.broker.life.ClusterServices;
import io.mlog.broker.life.FencingRecordService;
import io.mlog.broker.life.LeadersQuorum;
import io.mlog.broker.life.MetadataPropagation;
import io.mlog.broker.life.PeerCalls;
import io.mlog.broker.life.RemoteCommittedOffsets;
import io.mlog.metrics.Metrics;
import io.mlog.broker.net.FileDescriptors;
import io.mlog.broker.net.PeerSecurity;
import io.mlog.broker.net.Sockets;
import io.mlog.partitions.HostedPartitions;
import io.mlog.partitions.LocalRecords;
import io.mlog.partitions.Partition;
import io.mlog.partitions.PartitionContext;
import io.mlog.partitions.ProducerBudget;
import io.mlog.partitions.ReplicaMetrics;
import io.mlog.broker.security.Security;
import io.mlog.broker.security.StoredAccess;
import io.mlog.broker.topics.ClientTopics;
import io.mlog.broker.topics.DamagedLeads;
import io.mlog.broker.topics.IsrProposalSender;
import io.mlog.broker.topics.LogReports;
import io.mlog.broker.topics.MetadataPlacement;
import io.mlog.broker.topics.MetadataTopics;
import io.mlog.broker.topics.PartitionAdmission;
import io.mlog.broker.topics.PartitionMemory;
import io.mlog.broker.topics.ProducerIds;
import io.mlog.broker.topics.Reconciler;
import io.mlog.core.metadata.command.MetadataLog;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.replication.IsrLimits;
import io.mlog.core.replication.IsrMember;
import io.mlog.model.ErrorCode;
import io.mlog.model.Principals;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.services.GroupService;
import io.mlog.services.MemoryBudget;
import io.mlog.services.RegisteredBudgets;
import io.mlog.storage.DataDirectory;
import io.mlog.storage.file.FileCache;
import io.mlog.storage.file.FileStore;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import java.util.function.IntSupplier;

/**
 * Starts the parts of a broker behind its port, step by step. They are closed in reverse order,
 * when a step fails and when the broker stops. One use, one thread; blocks.
 */
final class BrokerStart {
    /** Time between two checks of followers by their leaders. */
    private static final long TICK_MS = 500;

    /** Time between two attempts to open logs that could not be opened. */
    private static final long OPEN_AGAIN_MS = 1000;

    private static final int SCAN_THREADS = 2;
    private static final int MAX_WAITING_SCANS = 1000;

    /** Twice the number of checks that one Kafka request may ask for. */
    private static final int MAX_WAITING_PREVIEWS = 2000;

    private final Surroundings given;
    private final LiveConfig live;
    private final TopicDefaultConfigs topicDefaults;

    /** What the broker was started with; what can be changed later is read from {@link #live}. */
    private final BrokerConfig config;

    private final StorageConfig storage;
    private final Consumer<Throwable> fatal;
    private final Metrics metrics;
    private final CloseStack closing = new CloseStack();
    private final Clock clock = Clock.systemUTC();
    private final SecureRandom random = new SecureRandom();
    private final HostedPartitions hosted = new HostedPartitions();
    private final FlushMeter flushes = new FlushMeter();

    /**
     * The environment of a broker's start.
     *
     * @param cluster connects it to the other nodes
     * @param boundPort the port for clients
     * @param retire takes no further requests and answers the accepted ones; run after other
     *     brokers have taken over this broker's leaderships, while it can still answer
     * @param fatal called with an error after which the broker cannot continue
     * @param whenLeft called once when this node was removed from the cluster
     */
    record Surroundings(
            LiveConfig live,
            FileStore files,
            ClusterServices cluster,
            Sockets sockets,
            Security security,
            PeerSecurity peers,
            IntSupplier boundPort,
            Runnable retire,
            Readiness readiness,
            Metrics metrics,
            MemoryBudget memory,
            Consumer<Throwable> fatal,
            Runnable whenLeft) {}

    /** This broker as a member of the cluster. */
    private record Member(BrokerRegistration registration, ClusterParticipation participation) {
        MetadataLog log() {
            return registration.log();
        }

        IsrMember identity() {
            return registration.identity().asIsrMember();
        }
    }

    /** The services that partitions use, and the users of partitions. */
    private record PartitionServices(
            Flusher flusher,
            ScheduledTimer timer,
            LogReports reports,
            Replication replication,
            PartitionContext context,
            ExecutorService scans,
            FencingRecordService records,
            ProducerIds producerIds,
            BrokerTransactions transactions) {}

    private BrokerStart(Surroundings given) {
        this.given = given;
        this.live = given.live();
        this.topicDefaults = new TopicDefaultConfigs(live);
        this.config = live.now();
        this.storage = config.storage();
        this.fatal = given.fatal();
        this.metrics = given.metrics();
    }

    /** Opens the directory, joins the metadata log, recovers the partitions. */
    static RunningBroker of(Surroundings given) throws IOException {
        BrokerStart start = new BrokerStart(given);
        try {
            return start.run();
        } catch (InterruptedException e) {
            start.closing.all();
            Thread.currentThread().interrupt();
            throw new IOException("startup was interrupted", e);
        } catch (IOException | RuntimeException e) {
            start.closing.all();
            throw e;
        }
    }

    private RunningBroker run() throws IOException, InterruptedException {
        DataDirectory directory =
                closing.begun(
                        DataDirectory.open(
                                cachedFiles(),
                                storage.dataDir(),
                                () ->
                                        given.cluster()
                                                .identityOf(
                                                        config.node().nodeId(),
                                                        storage.dataDir().resolve("raft")),
                                storage.diskReserveBytes(),
                                clock,
                                random));
        closing.onEnd(() -> closeCleanly(directory, hosted));
        ExecutorService recovery = closing.begun(BrokerThreads.forRecovery(storage));
        directory.readAhead(recovery);
        Member member = join(directory);
        ConsumerGroups groups = new ConsumerGroups(config, hosted, given.memory(), fatal);
        PartitionServices services = partitionServices(member, groups);
        limitPartitions(directory, member, services.timer());
        Reconciler reconciler = recover(directory, member, services, groups, recovery);
        SelfCheck selfCheck = maintain(directory, member, services, groups, reconciler);
        closing.begun(groups);
        metrics.add(groups);
        metrics.add(new LogMetrics(hosted, flushes));
        metrics.add(new ReplicaMetrics(hosted));
        return serve(directory, member, services, groups, reconciler, selfCheck);
    }

    private FileCache cachedFiles() {
        ExecutorService evictions =
                BrokerThreads.onDemand("mlog-evict-", FileCache.EVICTORS, FileCache.EVICTORS);
        closing.onEnd(evictions::shutdown);
        int limit = FileDescriptors.ofProcess().forSegments(config.network().maxConnections());
        FileCache cache = new FileCache(given.files(), limit, evictions);
        metrics.add(new FileCacheMetrics(cache));
        return cache;
    }

    private Member join(DataDirectory directory) throws IOException, InterruptedException {
        BrokerRegistration registration =
                BrokerRegistration.of(
                        new BrokerRegistration.Start(
                                config,
                                directory,
                                given.cluster(),
                                new PeerCalls(given.peers()),
                                given.boundPort(),
                                given.memory().totalBytes(),
                                random,
                                given.readiness(),
                                fatal),
                        closing);
        MetadataLog log = registration.log();
        given.security().follow(() -> log.image().access());
        hosted.othersHave(name -> log.image().partition(name).isPresent());
        registration
                .quorum()
                .listen(new MetadataLoss(log::barrier, directory.root().resolve("raft"), fatal));
        ClusterParticipation participation =
                ClusterParticipation.begin(
                        registration,
                        config.replication().electionWaitMs(),
                        config.groups().offsetsReplicas(),
                        fatal,
                        given.whenLeft(),
                        closing);
        registration.awaitExpectedNodes(given.readiness());
        return new Member(registration, participation);
    }

    private PartitionServices partitionServices(Member member, ConsumerGroups groups)
            throws IOException {
        Flusher flusher = closing.begun(FlushChoice.begin(storage, flushes, fatal));
        ScheduledTimer timer = closing.begun(new ScheduledTimer("mlog-timer", fatal));
        MetadataLog log = member.log();
        IsrMember identity = member.identity();
        LogReports reports = new LogReports(identity, log, timer);
        Replication replication =
                closing.begun(
                        new Replication(
                                config,
                                given.sockets(),
                                given.peers(),
                                identity,
                                hosted,
                                log::image,
                                timer,
                                random,
                                member.participation()::hint,
                                fatal));
        live.listen(now ->
                replication.limitReassignments(now.replication().reassignmentBytesPerSecond()));
        metrics.add(replication);
        ProducerIds producerIds = new ProducerIds(log);
        BrokerTransactions transactions =
                closing.begun(
                        new BrokerTransactions(
                                given, identity.brokerId(), hosted, groups, producerIds));
        PartitionContext context =
                new PartitionContext(
                        identity,
                        flusher,
                        timer,
                        clock,
                        new IsrLimits(
                                config.replication().isrLagRecords(),
                                config.replication().isrLagMs()),
                        new IsrProposalSender(identity, log, timer),
                        replication.followers(),
                        transactions.enlister());
        ExecutorService scans =
                BrokerThreads.onDemand("mlog-scan-", SCAN_THREADS, MAX_WAITING_SCANS);
        closing.onEnd(scans::shutdownNow);
        FencingRecordService records =
                new FencingRecordService(
                        new LocalRecords(hosted, timer, scans, clock, given.memory()));
        return new PartitionServices(
                flusher,
                timer,
                reports,
                replication,
                context,
                scans,
                records,
                producerIds,
                transactions);
    }

    /**
     * Counts the memory of partitions, and checks metadata changes while this is the controller.
     */
    private void limitPartitions(DataDirectory directory, Member member, ScheduledTimer timer) {
        int self = member.identity().brokerId();
        MetadataLog log = member.log();
        PartitionMemory memory = new PartitionMemory(self, log::image, directory, given.memory());
        log.admitBy(new PartitionAdmission(self, memory::segmentBytes));
        timer.every(TICK_MS, memory::measure);
    }

    /** Opens the logs on the disk, follows the metadata from there on, and enters service. */
    private Reconciler recover(
            DataDirectory directory,
            Member member,
            PartitionServices services,
            ConsumerGroups groups,
            ExecutorService recovery)
            throws IOException {
        BrokerRegistration registration = member.registration();
        ClusterParticipation participation = member.participation();
        Replication replication = services.replication();
        MetadataMetrics metadata = new MetadataMetrics(registration.quorum()::quorumLeadership);
        metrics.add(metadata);
        ProducerBudget producers =
                new ProducerBudget(
                        given.memory(), member.log()::image, storage.producerIdExpirationMs());
        services.timer()
                .every(ProducerBudget.SWEEP_MS, () -> producers.sweep(hosted, clock.millis()));
        try (recovery) {
            DiskPartitionStore store =
                    new DiskPartitionStore(
                            directory,
                            new DiskPartitionStore.Tuning(producers, topicDefaults),
                            services.context(),
                            recovery,
                            new RecoveryProgress(given.readiness()));
            Reconciler reconciler =
                    closing.begun(
                            new Reconciler(
                                    member.identity(),
                                    hosted,
                                    store,
                                    services.reports(),
                                    image -> {
                                        replication.acted(image);
                                        metadata.acted(image);
                                        groups.acted(image);
                                        services.transactions().acted(image);
                                    },
                                    closing.begun(BrokerThreads.forReconciler()),
                                    fatal));
            registration
                    .images()
                    .follow(image -> published(image, member, replication, reconciler));
            published(member.log().image(), member, replication, reconciler);
            StartupFutures.forResult(reconciler.actedOn(registration.index()));
            long inService =
                    StartupFutures.forResult(
                            participation.enterService(
                                    StartupFutures.forResult(reconciler.suspects()),
                                    services.records(),
                                    services.timer(),
                                    fatal,
                                    closing));
            StartupFutures.forResult(reconciler.actedOn(inService));
            closing.onEnd(() -> hosted.all().forEach(BrokerStart::stop));
            return reconciler;
        }
    }

    /** Starts the background work: checks of followers, retention, compaction, disk checks. */
    private SelfCheck maintain(
            DataDirectory directory,
            Member member,
            PartitionServices services,
            ConsumerGroups groups,
            Reconciler reconciler) {
        MetadataLog log = member.log();
        IsrMember identity = member.identity();
        ScheduledTimer timer = services.timer();
        timer.every(
                TICK_MS, () -> hosted.tick(identity.brokerId(), services.context().proposals()));
        timer.every(
                TICK_MS,
                () -> {
                    if (directory.hadUnsoundLog()) {
                        services.reports().lookAtUnsound(log.image(), hosted);
                    }
                });
        timer.every(OPEN_AGAIN_MS, reconciler::openAgain);
        Compactor compactor =
                closing.begun(
                        new Compactor(
                                hosted,
                                directory,
                                new CompactionLimits(
                                        storage.compaction().memoryBytes(),
                                        storage.compaction().bytesPerSecond()),
                                given.memory(),
                                fatal));
        live.listen(now -> compactor.limit(now.storage().compaction().bytesPerSecond()));
        closing.begun(
                new LogMaintenance(directory, flushes.writes(), hosted, compactor, storage, fatal));
        DiskHealth disk =
                closing.begun(
                        new DiskHealth(
                                directory,
                                flushes.writes(),
                                hosted,
                                services.replication(),
                                services.records(),
                                identity,
                                log,
                                member.registration().quorum(),
                                fatal));
        SelfCheck selfCheck =
                new SelfCheck(
                        identity.brokerId(),
                        directory,
                        disk::verdict,
                        hosted,
                        services.records(),
                        log::image,
                        member.registration().clusterMembers()::otherCluster,
                        new MemoryReport(given.memory(), () -> groups.usage().fullness()));
        metrics.add(selfCheck);
        timer.every(
                storage.flushIntervalMs(),
                new UnpromisedFlushes(
                        hosted, new RestingLogs(directory, hosted), services.flusher()));
        metrics.add(new CompactionMetrics(compactor, hosted));
        return selfCheck;
    }

    /** Creates the services that answer requests. */
    private RunningBroker serve(
            DataDirectory directory,
            Member member,
            PartitionServices services,
            ConsumerGroups groups,
            Reconciler reconciler,
            SelfCheck selfCheck) {
        MetadataLog log = member.log();
        IsrMember identity = member.identity();
        BrokerRegistration registration = member.registration();
        ExecutorService previews = BrokerThreads.onDemand("mlog-preview-", 1, MAX_WAITING_PREVIEWS);
        closing.onEnd(previews::shutdownNow);
        closing.onEnd(given.retire()::run);
        closing.onEnd(member.participation()::depart);
        PeerCalls peers = new PeerCalls(given.peers());
        MetadataPropagation others = new MetadataPropagation(identity.brokerId(), log, peers);
        StoredAccess access = new StoredAccess(log, config.security(), others::actedOn);
        access.createFirstUser(
                        given.security().caller(Principals.NODE, config.node().nodeId()),
                        again -> services.timer().after(TICK_MS, again))
                .join();
        MetadataTopics topics =
                new MetadataTopics(
                        log,
                        reconciler,
                        hosted,
                        () -> defaults(live.now().topics()),
                        () -> newTopicId(random),
                        previews,
                        others::actedOn);
        ClientTopics clientTopics =
                new ClientTopics(topics, () -> live.now().topics().keepUnknownConfigs());
        GroupService groupService =
                groups.service(
                        identity.brokerId(), topics, clientTopics, log::barrier, services.timer());
        metrics.add(
                new GroupLagMetrics(
                        groups::coordinates, groupService, hosted, services.scans(), clock));
        return new RunningBroker(
                closing,
                config,
                clock,
                services.records(),
                services.replication().sessions(),
                clientTopics,
                new MetadataPlacement(
                        log,
                        registration.quorum(),
                        reconciler,
                        new DamagedLeads(identity, log, hosted, services.timer()),
                        previews),
                groupService,
                services.transactions().service(topics, groupService),
                new RemoteCommittedOffsets(log, peers),
                new LocalBroker(
                        live,
                        identity.brokerId(),
                        log,
                        registration.clusterMembers(),
                        new LeadersQuorum(registration.quorum(), log, peers),
                        services.producerIds(),
                        topicDefaults,
                        given.boundPort(),
                        directory.diskSpace(),
                        selfCheck),
                new StoredConfigs(
                        identity.brokerId(),
                        log,
                        reconciler::actedOn,
                        new BrokerConfigs(identity.brokerId(), live),
                        groups::configTable),
                access,
                services.scans(),
                given.memory(),
                registration.founded());
    }

    private static MetadataTopics.Defaults defaults(TopicDefaults topics) {
        return new MetadataTopics.Defaults(topics.autoCreate(), topics.partitions());
    }

    /**
     * Settings are changed before anybody acts on the image, and fetchers learn a leader's address
     * before a partition is told to follow it.
     */
    private void published(
            MetadataImage image, Member member, Replication replication, Reconciler reconciler) {
        live.follow(image, member.identity().brokerId());
        given.memory().smallestInCluster(RegisteredBudgets.smallestBytes(image));
        given.security().published(image.access());
        replication.published(image);
        member.participation().published(image);
        reconciler.published(image);
    }

    private static TopicId newTopicId(SecureRandom random) {
        TopicId id = new TopicId(random.nextLong(), random.nextLong());
        return id.equals(TopicId.ZERO) ? newTopicId(random) : id;
    }

    private static void stop(Partition partition) {
        partition.stop(ErrorCode.NOT_READY, "the broker is stopping; retry in a moment");
    }

    private static void closeCleanly(DataDirectory directory, HostedPartitions hosted)
            throws IOException {
        Map<TopicPartition, Long> highWatermarks = new HashMap<>();
        for (Partition partition : hosted.all()) {
            highWatermarks.put(partition.name(), partition.highWatermark());
        }
        directory.closeCleanly(highWatermarks);
    }
}
