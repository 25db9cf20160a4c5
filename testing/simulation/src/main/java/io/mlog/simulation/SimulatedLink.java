package io.mlog.simulation;

import io.mlog.core.links.CutoverRules;
import io.mlog.core.metadata.command.LinkStep;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.Link;
import io.mlog.core.metadata.image.LinkState;
import io.mlog.core.metadata.image.LinkedTopic;
import io.mlog.model.HostPort;
import io.mlog.partitions.LinkPosition;
import io.mlog.partitions.Partition;
import io.mlog.records.BatchHeader;
import io.mlog.storage.log.PartitionLog;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * A link that copies the clients' topic, with its source and its operator. In addition to {@link
 * CopiedRecords}, it checks that a cutover loses nothing, that a failover reuses no offset of the
 * source, and that neither leaves a transaction open.
 */
final class SimulatedLink {
    static final Link LINK =
            new Link(
                    "old",
                    "source",
                    false,
                    List.of(new HostPort("source", 9092)),
                    Map.of(),
                    Link.Secrets.NONE,
                    List.of(),
                    List.of(),
                    Link.UNLIMITED,
                    false);

    private static final long FIRST_SOURCE_PRODUCER = 1000;
    private static final int POLL_MICROS = 100_000;

    private final Cluster cluster;
    private final RandomGenerator random;
    private final List<SourceLog> sources = new ArrayList<>();
    private CutoverRules attempt = new CutoverRules(CutoverRules.QUIET_MS);
    private long fencedFromMs = Long.MAX_VALUE;
    private int interruptions;
    private boolean promoted;

    SimulatedLink(Cluster cluster, RandomGenerator random) {
        this.cluster = cluster;
        this.random = random;
        for (int index = 0; index < cluster.machines().settings().partitions(); index++) {
            sources.add(new SourceLog());
            CommittedRecords records = cluster.invariants().records(index);
            cluster.invariants()
                    .link(new CopiedRecords(source(index), records, cluster.quorum(), index));
        }
        cluster.startLinked();
        cluster.quorum().listen(_ -> checkPromotion());
    }

    /** Lets the seed decide what the source and the operator do. */
    void begin() {
        boolean disaster = random.nextBoolean();
        interruptions = random.nextInt(20);
        for (SourceLog source : sources) {
            for (int i = random.nextInt(60); i > 0; i--) {
                change(source, false, true);
            }
        }
        boolean deletes = random.nextBoolean();
        repeat(
                30_000,
                "source",
                () -> change(source(random.nextInt(sources.size())), disaster, deletes));
        beginCopying();
        cluster.clients()
                .after(random.nextInt(5_000_000), "operator", () -> beginPromotion(disaster));
    }

    void beginCopying() {
        repeat(
                60_000,
                "link fetches",
                () -> {
                    for (SimulatedBroker broker : cluster.machines().all()) {
                        fetch(broker, random.nextInt(sources.size()));
                    }
                });
    }

    /** The operator also fails over if a stopped partition prevents the cutover. */
    void beginPromotion(boolean failover) {
        repeat(
                POLL_MICROS,
                "operator",
                () -> {
                    if (linked().state() == LinkState.PROMOTING) {
                        finishFailover();
                    } else if (failover || !linked().stopped().isEmpty()) {
                        submit(new LinkStep.BeginFailover(Settings.TOPIC_ID));
                    } else {
                        cutOver();
                    }
                });
    }

    private void repeat(int maxDelayMicros, String what, Runnable action) {
        cluster.clients()
                .after(
                        random.nextInt(maxDelayMicros),
                        what,
                        () -> {
                            if (!promoted) {
                                action.run();
                                repeat(maxDelayMicros, what, action);
                            }
                        });
    }

    private void change(SourceLog source, boolean losesRecords, boolean deletes) {
        long producerId = FIRST_SOURCE_PRODUCER + random.nextInt(2);
        long recent = Math.max(0, source.end() - random.nextInt(30));
        boolean fenced = cluster.scheduler().nowMs() >= fencedFromMs;
        int choice = random.nextInt(100);
        if (choice < 25) {
            source.compact(recent, recent + random.nextInt(20));
        } else if (choice < 35) {
            source.elect(losesRecords && random.nextInt(15) == 0 ? recent : source.end());
        } else if (choice < 38) {
            source.deleteBefore(deletes ? random.nextLong(source.end() + 1) : 0);
        } else if (choice < 45) {
            source.endTransaction(producerId, random.nextBoolean());
        } else if (choice < 52 && !fenced) {
            source.writeInTransaction(producerId);
        } else if (!fenced) {
            source.write(1 + random.nextInt(3));
        }
    }

    private void fetch(SimulatedBroker broker, int index) {
        if (position(broker, index).filter(LinkPosition::copying).isPresent()
                && !linked().stopped().containsKey(index)) {
            SimulatedCopy copy =
                    new SimulatedCopy(
                            broker.running(), index, source(index), 1 + random.nextInt(20));
            broker.running()
                    .lifetime()
                    .afterMicros(
                            random.nextInt(random.nextInt(8) == 0 ? 500_000 : 5_000),
                            "source responds",
                            () -> {
                                copy.receive(cluster.counts());
                                interrupt(index);
                            });
        }
    }

    /** The next leader copies offsets that other replicas have in another state of compaction. */
    private void interrupt(int index) {
        if (interruptions > 0 && random.nextInt(6) == 0) {
            interruptions--;
            SourceLog source = source(index);
            if (random.nextBoolean()) {
                source.elect(source.end());
            }
            source.compact(random.nextLong(source.end() + 1), source.end());
            cluster.machines().prefer(cluster.clients().any().id(), index, index + 1);
        }
    }

    private void cutOver() {
        if (linked().sourceFence().isEmpty()) {
            submit(
                    new LinkStep.RecordFence(
                            Settings.TOPIC_ID,
                            new LinkedTopic.Fence(LinkedTopic.FenceMethod.ACL, Optional.empty())));
            return;
        }
        long nowMs = cluster.scheduler().nowMs();
        if (fencedFromMs == Long.MAX_VALUE) {
            // An ACL takes some time to reach the source's brokers.
            fencedFromMs = nowMs + random.nextInt(900);
        }
        if (random.nextInt(100) == 0) {
            attempt = new CutoverRules(CutoverRules.QUIET_MS); // The controller has changed.
        }
        List<CutoverRules.Ends> ends = new ArrayList<>();
        for (LinkPosition local : positions()) {
            int index = ends.size();
            ends.add(
                    new CutoverRules.Ends(
                            cluster.machines().settings().partition(index),
                            source(index).end(),
                            source(index).stableOffset(),
                            local.highWatermark(),
                            local.lastStableOffset()));
        }
        if (!ends.isEmpty() && attempt.obstacle(ends, nowMs, nowMs).isEmpty()) {
            submit(
                    new LinkStep.CutOver(
                            Settings.TOPIC_ID,
                            ends.stream().map(CutoverRules.Ends::sourceEnd).toList(),
                            true));
        }
    }

    private void finishFailover() {
        List<Long> offsets = positions().stream().map(LinkPosition::promotionOffset).toList();
        if (!offsets.isEmpty() && !offsets.contains(LinkPosition.NOT_PROMOTED)) {
            submit(new LinkStep.FinishFailover(Settings.TOPIC_ID, offsets));
        }
    }

    /** What the leaders report, some of which may be deposed; empty if one does not respond. */
    private List<LinkPosition> positions() {
        List<LinkPosition> all = new ArrayList<>();
        for (int index = 0; index < sources.size(); index++) {
            position(cluster.clients().leaderOf(index), index).ifPresent(all::add);
        }
        return all.size() == sources.size() ? List.copyOf(all) : List.of();
    }

    private static Optional<LinkPosition> position(SimulatedBroker broker, int index) {
        return Optional.ofNullable(broker.life())
                .map(life -> life.partition(index))
                .flatMap(it -> it.linked().position());
    }

    private void submit(LinkStep step) {
        BrokerLife controller = cluster.broker(cluster.quorum().leader()).life();
        if (controller != null) {
            var _ = controller.seat().submit(new MetadataCommand.ChangeLink(step));
        }
    }

    private void checkPromotion() {
        if (promoted || linked().state() != LinkState.PROMOTED) {
            return;
        }
        promoted = true;
        boolean failover = linked().failedOver();
        cluster.counts().one(failover ? Counts.Kind.FAILOVERS : Counts.Kind.CUTOVERS);
        for (int index = 0; index < sources.size(); index++) {
            long offset = linked().cutoverOffset(index);
            long committed = cluster.invariants().records(index).end();
            SourceLog source = source(index);
            boolean complete =
                    offset == source.end()
                            && offset == source.stableOffset()
                            && cluster.scheduler().nowMs() >= fencedFromMs;
            if (committed != offset || !(failover ? offset > source.end() : complete)) {
                throw new Violation(
                        "partition %d is promoted too early at offset %d: %d is committed, and the source is stable up to %d of %d"
                                .formatted(
                                        index,
                                        offset,
                                        committed,
                                        source.stableOffset(),
                                        source.end()));
            }
        }
    }

    void checkAtRest() {
        for (int index = 0; index < sources.size(); index++) {
            for (SimulatedBroker broker : cluster.machines().replicasOf(index)) {
                Partition replica = Objects.requireNonNull(broker.running().partition(index));
                if (replica.lastStableOffset() != replica.highWatermark()
                        || lacksMarker(replica.log())) {
                    throw new Violation(
                            "a transaction is open after the promotion: " + cluster.state());
                }
            }
        }
    }

    private static boolean lacksMarker(PartitionLog log) {
        Set<Long> open = new HashSet<>();
        for (long next = log.logStartOffset(); next < log.logEndOffset(); ) {
            ByteBuffer batch = ReplicaWatch.bytes(log.read(next, 1, log.logEndOffset(), true));
            if (BatchHeader.control(batch, 0)) {
                open.remove(BatchHeader.producerId(batch, 0));
            } else if (BatchHeader.transactional(batch, 0)) {
                open.add(BatchHeader.producerId(batch, 0));
            }
            next = BatchHeader.lastOffset(batch, 0) + 1;
        }
        return !open.isEmpty();
    }

    boolean isPromoted() {
        return promoted;
    }

    SourceLog source(int partition) {
        return sources.get(partition);
    }

    LinkedTopic linked() {
        return cluster.quorum().image().links().topic(Settings.TOPIC_ID).orElseThrow();
    }
}
