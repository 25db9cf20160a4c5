package io.mlog.simulation;

import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.replication.IsrMember;
import io.mlog.core.replication.IsrProposal;
import io.mlog.model.Acks;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicIdPartition;
import io.mlog.partitions.LeaderStatus;
import io.mlog.partitions.Partition;
import io.mlog.records.BatchHeader;
import io.mlog.services.records.OffsetFound;
import io.mlog.services.records.OffsetWanted;
import io.mlog.services.records.PartitionProduced;
import io.mlog.services.records.ProduceCommand;
import io.mlog.storage.memory.MemoryFileStore.Crash;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A cluster of three in a story's words; broker 1 leads at first, and all are in sync. */
final class Scene {
    private static final int SOON_MS = 5000;
    static final int PRODUCE_TIMEOUT_MS = 5000;

    private final Settings settings;
    private final Cluster cluster;
    private int appended;

    Scene() {
        this(Settings.PLAIN);
    }

    Scene(Settings settings) {
        this(settings, image -> {});
    }

    Scene(Settings settings, Consumer<MetadataImage> decided) {
        this.settings = settings;
        this.cluster = new Cluster(settings, new SplittableRandom(7), new Trace(false));
        cluster.quorum().listen(decided);
        cluster.start();
        until("all are in sync", cluster::isSettled);
    }

    Cluster cluster() {
        return cluster;
    }

    Network network() {
        return cluster.network();
    }

    Quorum quorum() {
        return cluster.quorum();
    }

    SimulatedBroker broker(int id) {
        return cluster.broker(id);
    }

    // ---- time

    void run(long ms) {
        cluster.run(ms);
    }

    void until(String what, BooleanSupplier holds) {
        cluster.until(what, SOON_MS, holds);
    }

    void settle() {
        network().heal();
        for (SimulatedBroker each : cluster.machines().all()) {
            each.disk().release();
            each.start();
        }
        until("all is settled", cluster::isSettled);
        if (settings.hasTransactions()) {
            new TransactionsAtRest(cluster).check();
        }
        cluster.invariants().checkAtRest();
    }

    // ---- brokers

    void crash(int id, Crash kind) {
        broker(id).crash(kind);
    }

    void crashAll(Crash kind) {
        cluster.machines().all().forEach(each -> each.crash(kind));
    }

    /** What a broker wrote last is damaged, and its next life takes it for a torn tail. */
    void damageTail(int id) {
        broker(id).damageTails(new SplittableRandom(id));
    }

    void crashUntilFenced(int id, Crash kind) {
        crash(id, kind);
        until("broker " + id + " is out of sync", () -> !isr().contains(id));
    }

    void start(int id) {
        broker(id).start();
    }

    void startUntilServing(int id) {
        start(id);
        until("broker " + id + " serves", () -> broker(id).running().serves());
    }

    // ---- network

    void cutBothWays(int one, int other) {
        network().cut(one, other);
        network().cut(other, one);
    }

    // ---- metadata

    PartitionImage decided() {
        return cluster.decided(0);
    }

    List<Integer> isr() {
        return decided().isr();
    }

    void fence(int id) {
        quorum().apply(new MetadataCommand.FenceBroker(id, broker(id).running().bootEpoch()));
    }

    /** A leader's wish reaches the metadata, whenever it was made. */
    CommandResult propose(int leader, int leaderEpoch, int partitionEpoch, int... isr) {
        List<IsrMember> members =
                Arrays.stream(isr)
                        .mapToObj(id -> new IsrMember(id, broker(id).running().bootEpoch()))
                        .toList();
        return quorum().apply(
                        new MetadataCommand.ChangePartitions(
                                leader,
                                broker(leader).running().bootEpoch(),
                                List.of(
                                        new MetadataCommand.IsrChange(
                                                new TopicIdPartition(Settings.TOPIC_ID, 0),
                                                new IsrProposal(
                                                        leaderEpoch, partitionEpoch, members)))));
    }

    /** Whether the leader has asked for these to be in sync, on the present partition epoch. */
    boolean hasProposed(int member) {
        PartitionImage now = decided();
        return cluster
                .machines()
                .proposals()
                .membersOf(settings.partition(0), now.leaderEpoch(), now.partitionEpoch())
                .stream()
                .anyMatch(each -> each.brokerId() == member);
    }

    /** An operator makes another in-sync replica the leader; nobody is fenced. */
    void prefer(int first) {
        cluster.machines().prefer(first);
    }

    void knowsAll(int id) {
        broker(id).running().seat().learns(quorum().lastIndex());
    }

    // ---- records

    /** What a producer hears; empty for long when it has to wait. */
    static final class Answer {
        private final List<PartitionProduced> results = new ArrayList<>();

        boolean isGiven() {
            return !results.isEmpty();
        }

        boolean isGood() {
            return isGiven() && results.getFirst().error() == ErrorCode.NONE;
        }
    }

    /** One more record of nobody's, handed to a broker. */
    Answer append(int id, Acks acks) {
        return append(id, acks, 1);
    }

    /** The same for one batch of several records. */
    Answer append(int id, Acks acks, int records) {
        Answer answer = new Answer();
        broker(id)
                .running()
                .records()
                .produce(
                        new ProduceCommand(
                                acks,
                                PRODUCE_TIMEOUT_MS,
                                List.of(
                                        new ProduceCommand.PartitionBatches(
                                                settings.partition(0),
                                                Batches.of(
                                                        BatchHeader.NO_PRODUCER_ID,
                                                        appended++,
                                                        records),
                                                1))),
                        results -> heard(answer, acks, results.getFirst()));
        return answer;
    }

    private void heard(Answer answer, Acks acks, PartitionProduced result) {
        answer.results.add(result);
        if (acks == Acks.ALL && result.error() == ErrorCode.NONE) {
            cluster.invariants()
                    .records(0)
                    .acknowledged(
                            result.baseOffset(),
                            result.lastOffset(),
                            BatchHeader.NO_PRODUCER_ID,
                            -1);
        }
    }

    /** Sends DeleteRecords to a broker. */
    CompletableFuture<Void> deleteBefore(int id, long offset) {
        cluster.invariants().records(0).deletionRequested(offset);
        return broker(id)
                .running()
                .records()
                .deleteRecords(settings.partition(0), offset, PRODUCE_TIMEOUT_MS)
                .thenAccept(cluster.invariants().records(0)::deletedBefore);
    }

    /** Records that all have and that are committed everywhere. */
    void appendSettled(int count) {
        for (int i = 0; i < count; i++) {
            Answer answer = append(decided().leader(), Acks.ALL);
            until("it is acknowledged", answer::isGood);
        }
        until("everybody knows", cluster::isSettled);
    }

    // ---- state

    private Partition replica(int id) {
        Partition open = broker(id).running().partition(0);
        if (open == null) {
            throw new IllegalStateException("broker " + id + " has not opened its replica");
        }
        return open;
    }

    boolean isOpen(int id) {
        BrokerLife life = broker(id).life();
        return life != null && life.partition(0) != null;
    }

    long end(int id) {
        return replica(id).log().logEndOffset();
    }

    /** Moves a broker's buffered appends to its page cache, where they survive a kill. */
    void writeBuffered(int id) {
        replica(id).log().writeBuffered();
    }

    long flushed(int id) {
        return replica(id).log().flushedOffset();
    }

    long highWatermark(int id) {
        return replica(id).highWatermark();
    }

    /** The leader epoch in which a broker leads, -1 when it does not. */
    int leads(int id) {
        return isOpen(id) ? replica(id).leading().map(LeaderStatus::leaderEpoch).orElse(-1) : -1;
    }

    /**
     * What a consumer is told that asks a broker for the latest offset; null when it is refused.
     */
    @Nullable Long latest(int id) {
        CompletableFuture<OffsetFound> found =
                broker(id)
                        .running()
                        .records()
                        .findOffset(settings.partition(0), new OffsetWanted.Latest());
        until("broker " + id + " answers", found::isDone);
        if (found.isCompletedExceptionally()) {
            if (!(found.exceptionNow() instanceof MlogException)) {
                throw new Violation("no offset: " + found.exceptionNow());
            }
            return null;
        }
        long told = found.join().offset();
        cluster.invariants().records(0).told(broker(id).running().name(), leads(id), told);
        return told;
    }
}
