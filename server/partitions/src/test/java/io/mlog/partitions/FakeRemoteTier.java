package io.mlog.partitions;

import io.mlog.core.metadata.command.MetadataCommand.RemoteChange;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.metadata.image.TopicSettings;
import io.mlog.core.producer.ProducerStates;
import io.mlog.core.tiering.TierPolicy;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import io.mlog.records.AbortedTransaction;
import io.mlog.records.BatchHeader;
import io.mlog.records.RecordsSlice;
import io.mlog.storage.log.StableReader;
import io.mlog.storage.remote.CorruptObjectException;
import io.mlog.storage.remote.Extent;
import io.mlog.storage.remote.Footer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One remote log in memory. A batch can be read once {@link #work} has downloaded it. */
final class FakeRemoteTier implements RemoteTier {
    private final List<ByteBuffer> batches = new ArrayList<>();
    private final ProducerStates producers = new ProducerStates(100, 86_400_000);
    private final List<Runnable> background = new ArrayList<>();
    private final Set<AbortedTransaction> aborted = new HashSet<>();
    private RemoteLog remote = RemoteLog.NONE;

    /** The base offsets of the batches that were downloaded. */
    final Set<Long> cached = new HashSet<>();

    /** The store has lost the objects from this offset on. */
    long missingFrom = Long.MAX_VALUE;

    /** A download fails at this offset, although its object exists. */
    long corruptAt = -1;

    /** How many further downloads succeed before {@link #corruptAt} applies. */
    int intactDownloads;

    /** The metadata changes that leaders have requested. */
    final List<RemoteChange> changes = new ArrayList<>();

    /** Adds the leader's batches below {@code endOffset}. */
    void upload(Node leader, long endOffset) {
        for (long next = remote.end(); next < endOffset; next = remote.end()) {
            StableReader.Read read = leader.partition.tiered().readLocal(next, 1, endOffset);
            ByteBuffer batch = Node.bytes(read.records());
            aborted.addAll(read.aborted());
            batches.add(batch);
            new ReplayedProducers(producers, leader.time).replay(batch, 0);
            int epoch = BatchHeader.leaderEpoch(batch, 0);
            remote =
                    new RemoteLog(
                            remote.start(),
                            BatchHeader.lastOffset(batch, 0) + 1,
                            epoch,
                            remote.bytes() + batch.remaining(),
                            0,
                            0,
                            new RemoteLog.Version(batches.size(), epoch, 0),
                            RemoteLog.Oldest.NONE);
        }
    }

    void deleteBefore(long offset) {
        remote = remote.startingAt(offset);
        batches.removeIf(batch -> BatchHeader.lastOffset(batch, 0) < offset);
    }

    /** Runs the background work that is waiting. */
    void work() {
        while (!background.isEmpty()) {
            background.removeFirst().run();
        }
    }

    @Override
    public RemoteLog log(TopicId topic, int partition) {
        return remote;
    }

    @Override
    public TierPolicy policy(String topic, TopicSettings settings) {
        return TierPolicy.of(topic, settings, true, "", 1000);
    }

    /** Applies only gaps. The rest never completes: the test applies the next leader epoch. */
    @Override
    public boolean keepsExpired(TopicId topic) {
        return false;
    }

    @Override
    public boolean keepsBelow(TopicIdPartition partition, long offset) {
        return false;
    }

    @Override
    public CompletableFuture<Void> commit(RemoteChange change) {
        changes.add(change);
        if (change instanceof RemoteChange.Skipped skipped) {
            remote = remote.skipping(skipped.gap());
            return CompletableFuture.completedFuture(null);
        }
        return new CompletableFuture<>();
    }

    @Override
    public CompletableFuture<Void> catchUp() {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public Executor background() {
        return background::add;
    }

    @Override
    public long storedEnd(TieredLog replica, RemoteLog log, long from, long to) {
        return Math.min(to, missingFrom);
    }

    @Override
    public long verifiedEnd(TieredLog replica, RemoteLog log, long from, long to)
            throws IOException {
        long stored = storedEnd(replica, log, from, to);
        if (corruptAt >= from && corruptAt < stored) {
            throw new CorruptObjectException("the object is corrupt");
        }
        return stored;
    }

    @Override
    public int epochAt(TopicIdPartition partition, RemoteLog log, long offset) throws IOException {
        if (offset == corruptAt) {
            throw new CorruptObjectException("the object is corrupt");
        }
        return batches.stream()
                .filter(batch -> BatchHeader.lastOffset(batch, 0) >= offset)
                .map(batch -> BatchHeader.leaderEpoch(batch, 0))
                .findFirst()
                .orElseThrow();
    }

    @Override
    public ByteBuffer producers(TopicIdPartition partition, RemoteLog log) {
        return ByteBuffer.wrap(producers.snapshot());
    }

    @Override
    public void download(TopicIdPartition partition, RemoteLog log, Consumer<ByteBuffer> sink)
            throws IOException {
        boolean intact = intactDownloads-- > 0;
        for (ByteBuffer batch : batches) {
            if (!intact && BatchHeader.baseOffset(batch, batch.position()) == corruptAt) {
                throw new IOException("the object is corrupt");
            }
            sink.accept(batch.duplicate());
        }
    }

    @Override
    public Read read(Range range, Runnable wake) {
        ByteBuffer batch =
                batches.stream()
                        .filter(each -> BatchHeader.lastOffset(each, 0) >= range.offset())
                        .findFirst()
                        .orElseThrow();
        long baseOffset = BatchHeader.baseOffset(batch, 0);
        if (baseOffset >= missingFrom) {
            return new Read.Failed("the object is missing");
        }
        if (cached.contains(baseOffset)) {
            return new Read.Ready(new HeapSlice(batch), List.copyOf(aborted));
        }
        background.add(() -> {
            cached.add(baseOffset);
            wake.run();
        });
        return new Read.Pending();
    }

    private record HeapSlice(ByteBuffer bytes) implements RecordsSlice {
        @Override
        public int sizeBytes() {
            return bytes.limit();
        }

        @Override
        public @Nullable FileChannel fileChannel() {
            return null;
        }

        @Override
        public long filePosition() {
            return 0;
        }

        @Override
        public void read(int from, ByteBuffer target) {
            target.put(bytes.slice(from, Math.min(target.remaining(), sizeBytes() - from)));
        }

        @Override
        public void load() {}

        @Override
        public void release() {}
    }

    @Override
    public Executor lookups() {
        throw new UnsupportedOperationException();
    }

    @Override
    public Optional<Footer.Chunk> findChunk(
            TopicIdPartition partition, RemoteLog log, long offset, long timestampMs) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Optional<Extent> findObject(
            TopicIdPartition partition, RemoteLog log, long offset, long timestampMs) {
        throw new UnsupportedOperationException();
    }

    @Override
    public long maxTimestamp(TopicIdPartition partition, RemoteLog log, long offset) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Repaired repair(TieredLog replica, long offset, Repair request) {
        throw new UnsupportedOperationException();
    }
}
