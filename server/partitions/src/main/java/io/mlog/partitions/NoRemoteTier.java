package io.mlog.partitions;

import io.mlog.core.metadata.command.MetadataCommand.RemoteChange;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.metadata.image.TopicSettings;
import io.mlog.core.tiering.TierPolicy;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import io.mlog.storage.remote.Extent;
import io.mlog.storage.remote.Footer;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** A tier in which every remote log is empty, so that no partition ever reads from it. */
final class NoRemoteTier implements RemoteTier {
    @Override
    public RemoteLog log(TopicId topic, int partition) {
        return RemoteLog.NONE;
    }

    @Override
    public TierPolicy policy(String topic, TopicSettings settings) {
        return TierPolicy.of(topic, settings, false, "", 0);
    }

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
        throw unused();
    }

    @Override
    public Read read(Range range, Runnable wake) {
        throw unused();
    }

    @Override
    public CompletableFuture<Void> catchUp() {
        throw unused();
    }

    @Override
    public Executor lookups() {
        throw unused();
    }

    @Override
    public Executor background() {
        throw unused();
    }

    @Override
    public Optional<Footer.Chunk> findChunk(
            TopicIdPartition partition, RemoteLog log, long offset, long timestampMs) {
        throw unused();
    }

    @Override
    public Optional<Extent> findObject(
            TopicIdPartition partition, RemoteLog log, long offset, long timestampMs) {
        throw unused();
    }

    @Override
    public long maxTimestamp(TopicIdPartition partition, RemoteLog log, long offset) {
        throw unused();
    }

    @Override
    public long storedEnd(TieredLog replica, RemoteLog log, long from, long to) {
        throw unused();
    }

    @Override
    public long verifiedEnd(TieredLog replica, RemoteLog log, long from, long to) {
        throw unused();
    }

    @Override
    public int epochAt(TopicIdPartition partition, RemoteLog log, long offset) {
        throw unused();
    }

    @Override
    public ByteBuffer producers(TopicIdPartition partition, RemoteLog log) {
        throw unused();
    }

    @Override
    public void download(TopicIdPartition partition, RemoteLog log, Consumer<ByteBuffer> sink) {
        throw unused();
    }

    @Override
    public Repaired repair(TieredLog replica, long offset, Repair request) {
        throw unused();
    }

    private static IllegalStateException unused() {
        return new IllegalStateException(
                "a partition without a remote log has used the remote store");
    }
}
