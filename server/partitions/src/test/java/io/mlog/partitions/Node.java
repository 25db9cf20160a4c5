package io.mlog.partitions;

import io.mlog.core.clock.DeletionClock;
import io.mlog.core.metadata.image.TopicSettings;
import io.mlog.core.metadata.image.TopicSettings.Compaction;
import io.mlog.core.producer.ProducerStates;
import io.mlog.core.replication.HighWatermark.Durability;
import io.mlog.core.replication.IsrLimits;
import io.mlog.core.replication.IsrMember;
import io.mlog.core.replication.IsrProposal;
import io.mlog.core.replication.PartitionView;
import io.mlog.fixtures.ManualTimer;
import io.mlog.fixtures.TestSettings;
import io.mlog.model.Acks;
import io.mlog.model.ErrorCode;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import io.mlog.model.TopicPartition;
import io.mlog.partitions.flush.FlushTarget;
import io.mlog.partitions.keys.KeyIndexes;
import io.mlog.records.BatchHeader;
import io.mlog.records.LogRecord;
import io.mlog.records.RecordReader;
import io.mlog.records.RecordsSlice;
import io.mlog.records.Room;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.records.FetchCommand;
import io.mlog.services.records.Isolation;
import io.mlog.services.records.PartitionFetch;
import io.mlog.services.records.PartitionFetched;
import io.mlog.services.records.PartitionProduced;
import io.mlog.services.records.ProduceCommand;
import io.mlog.services.replication.ReplicaFetchPartition;
import io.mlog.services.replication.ReplicaIdentity;
import io.mlog.storage.DataDirectory;
import io.mlog.storage.LogToOpen;
import io.mlog.storage.OpenedLog;
import io.mlog.storage.compaction.CompactionMemory;
import io.mlog.storage.compaction.CompactionReport;
import io.mlog.storage.file.AppendBuffer;
import io.mlog.storage.file.CheckedFile;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.StoreFile;
import io.mlog.storage.journal.Journal;
import io.mlog.storage.journal.JournalCheckpointer;
import io.mlog.storage.log.LogRepair.Loss;
import io.mlog.storage.log.PartitionLog;
import io.mlog.storage.memory.MemoryFileStore;
import io.mlog.storage.segment.LogConfig;
import io.mlog.storage.segment.SegmentFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A broker with one replica of {@link #ORDERS}, on a disk in memory, whose flushes, fetches and
 * time happen when a test says so. Its boot is ten times its id, one more with every restart.
 */
final class Node implements AutoCloseable {
    static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    static final TopicId ORDERS_ID = new TopicId(1, 2);
    private static final Compaction EAGER = new Compaction(0, 0, Long.MAX_VALUE, 0);

    final int id;
    final ManualTimer time;
    final HostedPartitions hosted = new HostedPartitions();
    final LocalRecords records;
    final List<PartitionProduced> produced = new ArrayList<>();
    final List<PartitionFetched> fetched = new ArrayList<>();
    final List<IsrProposal> proposals = new ArrayList<>();
    final Set<FlushTarget> wantFlush = new LinkedHashSet<>();

    /** What this leader has asked coordinators; the test answers. */
    final List<CompletableFuture<Void>> questions = new ArrayList<>();

    /** Records expire by no later time than this. */
    long confirmedMs = Long.MAX_VALUE;

    /** How far the latest clock of another broker is ahead of this broker's clock. */
    long peerAheadMs;

    /** Whether a shortened retention can be undone. */
    boolean holds;

    Executor scans = Runnable::run;
    Executor truncations = Runnable::run;
    int fetchable;
    long boot;
    Durability durability = Durability.GROUP;
    LogConfig config = LogConfig.DEFAULT;
    MemoryFileStore disk;
    Partition partition;

    /** The result of the check whether this broker still leads. */
    CompletableFuture<Void> leadership = CompletableFuture.completedFuture(null);

    final MemoryBudget memory = MemoryBudget.ofWholeHeap();
    final KeyIndexes keyIndexes;

    private final Deque<Runnable> indexWork = new ArrayDeque<>();
    private @Nullable TopicSettings configured;
    private final Random random;
    private final RemoteTier tier;
    private boolean compacted;
    private DataDirectory directory;

    Node(int id, ManualTimer time) {
        this(id, time, RemoteTier.NONE);
    }

    Node(int id, ManualTimer time, RemoteTier tier) {
        this.tier = tier;
        this.id = id;
        this.time = time;
        this.boot = id * 10L;
        this.random = new Random(id);
        this.records = new LocalRecords(hosted, time, read -> scans.execute(read), time, memory);
        this.keyIndexes =
                new KeyIndexes(
                        indexWork::add,
                        indexWork::add,
                        time,
                        memory,
                        new Random(id)::nextLong,
                        (_, _, _) -> leadership);
        this.disk = new MemoryFileStore(time::millis);
        this.directory = openDirectory();
        ProducerStates producers = new ProducerStates(100, 86_400_000);
        this.partition = host(created(producers), producers);
    }

    private DataDirectory openDirectory() {
        try {
            Clock clock = Clock.fixed(time.instant(), ZoneOffset.UTC);
            DataDirectory opened = DataDirectory.open(disk, Path.of("/data"), 0, clock, random);
            opened.keepSegmentsOf(_ -> holds);
            return opened;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private PartitionLog created(ProducerStates producers) {
        try {
            return directory.createLog(
                    ORDERS, ORDERS_ID, config, new ReplayedProducers(producers, time));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Partition host(PartitionLog log, ProducerStates producers) {
        Partition opened =
                new Partition(
                        ORDERS,
                        ORDERS_ID,
                        log,
                        producers,
                        settings(),
                        directory.highWatermark(log),
                        new PartitionContext(
                                new IsrMember(id, boot),
                                wantFlush::add,
                                time,
                                time,
                                new IsrLimits(100, 3000),
                                (name, topicId, proposal) -> proposals.add(proposal),
                                new FollowerListener() {
                                    @Override
                                    public void fetchable(FetchTarget followed) {
                                        fetchable++;
                                    }

                                    @Override
                                    public void truncate(Runnable truncation) {
                                        truncations.execute(truncation);
                                    }
                                },
                                (question, epoch) -> {
                                    questions.add(new CompletableFuture<>());
                                    return questions.getLast();
                                },
                                tier,
                                new DeletionClock() {
                                    @Override
                                    public long limit(long nowMs) {
                                        return Math.min(nowMs, confirmedMs);
                                    }

                                    @Override
                                    public long stampMs(long nowMs) {
                                        return nowMs + peerAheadMs;
                                    }

                                    @Override
                                    public OptionalLong laterMs() {
                                        return peerAheadMs == 0
                                                ? OptionalLong.empty()
                                                : OptionalLong.of(stampMs(time.millis()));
                                    }
                                },
                                keyIndexes));
        hosted.add(opened);
        return opened;
    }

    /** Replaces the topic's configs, also for later restarts. */
    void configure(TopicSettings topic) {
        configured = topic;
        partition.update(settings(), config);
    }

    /** Runs the waiting background work of the key index, and returns whether there was any. */
    boolean index() {
        boolean waiting = !indexWork.isEmpty();
        while (!indexWork.isEmpty()) {
            indexWork.remove().run();
        }
        return waiting;
    }

    private PartitionSettings settings() {
        if (configured != null) {
            return new PartitionSettings(configured);
        }
        return new PartitionSettings(
                compacted
                        ? TestSettings.compacted(durability, EAGER)
                        : TestSettings.of(durability));
    }

    void compacted(boolean next) {
        compacted = next;
        partition.update(settings(), config);
    }

    /** Lets go of every closed record but the last of its key; those without a key all go. */
    void compact() {
        partition.log().roll();
        partition.log().flush();
        compacted(true);
        CompactionReport report =
                partition
                        .maintenance()
                        .compaction()
                        .orElseThrow()
                        .run(new CompactionMemory(1 << 20, Room.UNSHARED), bytes -> true);
        if (report.end() != CompactionReport.End.DONE) {
            throw new AssertionError(report.toString());
        }
        compacted(false);
    }

    void durability(Durability next) {
        durability = next;
        partition.update(settings(), config);
    }

    // ---- metadata

    /** An image in which {@code leader} leads with these in-sync replicas; all boots live. */
    Node image(int leader, int epoch, int partitionEpoch, int minIsr, Integer... isr) {
        partition.apply(view(leader, epoch, partitionEpoch, minIsr, isr));
        return this;
    }

    static PartitionView view(
            int leader, int epoch, int partitionEpoch, int minIsr, Integer... isr) {
        return new PartitionView(
                leader,
                epoch,
                partitionEpoch,
                List.of(1, 2, 3),
                List.of(isr),
                minIsr,
                Map.of(1, 10L, 2, 20L, 3, 30L));
    }

    // ---- clients

    void produce(Acks acks, ByteBuffer batch) {
        records.produce(
                new ProduceCommand(
                        acks, 5000, List.of(new ProduceCommand.PartitionBatches(ORDERS, batch, 1))),
                produced::addAll);
    }

    void produce(Acks acks, String... values) {
        produce(acks, PartitionFixture.batch(values));
    }

    CompletableFuture<Long> deleteBefore(long offset) {
        return records.deleteRecords(ORDERS, offset, 5000);
    }

    /** The one answer to a producer since the last. */
    PartitionProduced answer() {
        if (produced.size() != 1) {
            throw new AssertionError("answers: " + produced);
        }
        return produced.removeFirst();
    }

    /** Reads without waiting. */
    PartitionFetched consume(long offset, boolean allowFollower) {
        consumeLater(offset, allowFollower, 0);
        return fetched.removeLast();
    }

    void consumeLater(long offset, boolean allowFollower, int maxWaitMs) {
        consumeLater(Isolation.READ_UNCOMMITTED, offset, allowFollower, maxWaitMs);
    }

    void consumeLater(Isolation isolation, long offset, boolean allowFollower, int maxWaitMs) {
        records.fetch(
                new FetchCommand(
                        isolation,
                        allowFollower,
                        maxWaitMs,
                        1,
                        1 << 20,
                        List.of(
                                PartitionFetch.ofConsumer(
                                        ORDERS, offset, 1 << 20, PartitionFetch.NO_EPOCH))),
                fetched::addAll);
    }

    // ---- disk

    ByteBuffer content(Path path) throws IOException {
        try (StoreFile file = disk.open(path, FileStore.Open.READ)) {
            ByteBuffer bytes = ByteBuffer.allocate((int) file.size());
            file.read(bytes, 0);
            return bytes.clear();
        }
    }

    /** The contents of the files {@code OFFSET-cut-N.log}. */
    List<ByteBuffer> savedFiles() throws IOException {
        List<ByteBuffer> saved = new ArrayList<>();
        for (Path path : disk.list(partition.log().directory())) {
            if (SegmentFiles.isCutFile(path)) {
                saved.add(content(path));
            }
        }
        return saved;
    }

    /** Creates the journal, so that small appends stay in memory until {@link #flush}. */
    void bufferAppends() {
        directory.journal().begin(1);
        new JournalCheckpointer(
                        directory.journal(),
                        Journal.MIN_BYTES,
                        AppendBuffer.Memory.UNLIMITED,
                        () -> {})
                .step(0);
    }

    /** Runs the flush that was asked for; false when none was. */
    boolean flush() {
        List<FlushTarget> wanted = List.copyOf(wantFlush);
        wantFlush.clear();
        wanted.forEach(FlushTarget::flush);
        return !wanted.isEmpty();
    }

    /** Corrupts the first batch, and lets a repair fail when it writes the segment. */
    void damage() {
        partition.log().roll();
        ByteBuffer intact;
        try {
            intact = content(Path.of("/data", ORDERS.toString(), "0".repeat(20) + ".log"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        corruptFirstBatch();
        disk.faults().failWrites(file -> file.toString().endsWith(CheckedFile.TEMPORARY), 0);
        var peer = new ReplicaRepair.Peer("intact", true, _ -> intact.duplicate());
        var _ = partition.repair().attempt(List.of(peer), Loss.REPORT);
        disk.faults().failWrites(_ -> false, 0);
    }

    /** Attempts a repair from these replicas. */
    void repairFrom(Node... others) {
        List<ReplicaRepair.Peer> peers = new ArrayList<>();
        for (Node other : others) {
            peers.add(
                    new ReplicaRepair.Peer(
                            "n" + other.id,
                            true,
                            read -> other.partition.repair().read(read, Room.UNSHARED)));
        }
        var _ = partition.repair().attempt(peers, Loss.REPORT);
    }

    /** Flips a bit in the first batch on disk, and lets the scrubber find it. */
    void corruptFirstBatch() {
        partition.log().roll();
        try {
            Path folder = Path.of("/data", ORDERS.toString());
            disk.flipBit(folder.resolve("0".repeat(20) + ".log"), 40, 2);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        partition.log().scrub(1 << 20);
        if (!partition.log().isCorrupt()) {
            throw new AssertionError("the scrubber found nothing");
        }
    }

    void checkpoint() {
        try {
            directory.writeCheckpoints(Map.of(ORDERS, partition.highWatermark()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The process or the power goes, and the broker comes back with the next boot and no role. */
    void crash(MemoryFileStore.Crash kind) {
        hosted.remove(partition);
        disk = disk.crash(kind, random);
        boot++;
        produced.clear();
        proposals.clear();
        wantFlush.clear();
        fetchable = 0;
        directory = openDirectory();
        ProducerStates producers = new ProducerStates(100, 86_400_000);
        try {
            List<OpenedLog> opened =
                    directory.openLogs(
                            List.of(
                                    new LogToOpen(
                                            directory.found().getFirst(),
                                            config,
                                            new ReplayedProducers(producers, time))),
                            Runnable::run,
                            (done, total, log) -> {});
            if (!(opened.getFirst() instanceof OpenedLog.Ready ready)) {
                throw new AssertionError(opened.toString());
            }
            partition = host(ready.log(), producers);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    long promised() {
        return directory.guaranteedOffset(ORDERS, ORDERS_ID);
    }

    // ---- replication

    ReplicaIdentity identity() {
        return new ReplicaIdentity(id, boot);
    }

    static ReplicaFetchPartition ask(FetchPosition position) {
        return new ReplicaFetchPartition(
                new TopicIdPartition(ORDERS_ID, 0),
                position.leaderEpoch(),
                position.fetchOffset(),
                position.lastFetchedEpoch(),
                position.logStartOffset(),
                1 << 20);
    }

    FetchPosition position() {
        Optional<FetchPosition> position = partition.position();
        return position.orElseThrow(() -> new AssertionError(id + " has nothing to fetch"));
    }

    /** What {@code leader} answers to an ask of this node. */
    ReplicaData answerOf(Node leader, FetchPosition position) {
        PartitionFetched refusal = leader.partition.reader().acknowledge(identity(), ask(position));
        PartitionFetched answer =
                refusal == null
                        ? leader.partition
                                .reader()
                                .readForReplica(ask(position), 5000, 1 << 20, true)
                        : refusal;
        return new ReplicaData(
                answer.error(),
                answer.highWatermark(),
                answer.logStartOffset(),
                answer.divergence(),
                bytes(answer.records()));
    }

    /** One fetch: asks, and takes the answer. */
    ErrorCode fetchFrom(Node leader) {
        FetchPosition position = position();
        ReplicaData data = answerOf(leader, position);
        partition.received(position, data);
        return data.error();
    }

    /** Fetches and flushes until there is nothing more to copy. */
    void catchUpWith(Node leader) {
        for (int rounds = 0; rounds < 20; rounds++) {
            fetchFrom(leader);
            flush();
        }
    }

    // ---- state

    long logEnd() {
        return partition.log().logEndOffset();
    }

    long hw() {
        return partition.highWatermark();
    }

    /** {@code offset=value} of everything in the log. */
    List<String> log() {
        List<String> all = new ArrayList<>();
        for (long next = partition.log().logStartOffset(); next < logEnd(); ) {
            ByteBuffer batch = bytes(partition.log().read(next, 1, logEnd(), true));
            try (RecordReader reader = RecordReader.open(batch, 0, 1 << 20)) {
                while (reader.hasNext()) {
                    LogRecord record = reader.next();
                    ByteBuffer value = record.value();
                    all.add(record.offset() + "=" + text(value));
                }
            }
            next = BatchHeader.lastOffset(batch, 0) + 1;
        }
        return all;
    }

    private static String text(@Nullable ByteBuffer value) {
        return value == null ? "" : StandardCharsets.UTF_8.decode(value).toString();
    }

    static ByteBuffer bytes(RecordsSlice slice) {
        try {
            ByteBuffer bytes = ByteBuffer.allocate(slice.sizeBytes());
            slice.read(0, bytes);
            return bytes.flip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            slice.release();
        }
    }

    @Override
    public void close() {
        fetched.forEach(each -> each.records().release());
        directory.close();
    }
}
