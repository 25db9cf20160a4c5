package io.mlog.shares.state;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.groups.embed.KafkaErrors;
import io.mlog.groups.embed.LoadEpochs;
import io.mlog.services.CoordinatorLog;
import io.mlog.shares.cluster.ShareContext;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.IntConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.coordinator.common.runtime.CoordinatorLoader;
import org.apache.kafka.coordinator.common.runtime.CoordinatorPlayback;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.share.ShareCoordinatorRecordSerde;

/**
 * Reads a partition of the state topic into the share coordinator, including the uncommitted tail.
 * It skips the state of deleted topics, because no coordinator may have run when they were deleted.
 */
final class StateLogLoader implements CoordinatorLoader<CoordinatorRecord> {
    private static final int READ_BYTES = 1 << 20;
    private static final int BEGIN_WAIT_SECONDS = 10;

    private final ShareContext broker;
    private final LoadEpochs loads;
    private final StateLedger ledger;
    private final Executor executor;
    private final IntConsumer failed;
    private final Semaphore begun = new Semaphore(0);

    /**
     * Starts no load yet.
     *
     * @param executor runs the loads, one at a time
     * @param failed is given a partition whose load has failed
     */
    StateLogLoader(
            ShareContext broker,
            LoadEpochs loads,
            StateLedger ledger,
            Executor executor,
            IntConsumer failed) {
        this.broker = broker;
        this.loads = loads;
        this.ledger = ledger;
        this.executor = executor;
        this.failed = failed;
    }

    @Override
    public CompletableFuture<LoadSummary> load(
            TopicPartition partition, CoordinatorPlayback<CoordinatorRecord> playback) {
        return new CompletableFuture<>() {
            // A load that ended before the coordinator listens would be reported out of order.
            @Override
            public CompletableFuture<LoadSummary> whenComplete(
                    BiConsumer<? super LoadSummary, ? super Throwable> action) {
                CompletableFuture<LoadSummary> result = super.whenComplete(action);
                try {
                    begin(partition, playback, this);
                } finally {
                    begun.release();
                }
                return result;
            }
        };
    }

    /**
     * Runs the election, and waits until its load has begun, so that a resignation supersedes that
     * load. The coordinator would apply the result of an older load to the newer state.
     */
    void elect(Runnable election) {
        begun.drainPermits();
        election.run();
        try {
            var _ = begun.tryAcquire(BEGIN_WAIT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void begin(
            TopicPartition partition,
            CoordinatorPlayback<CoordinatorRecord> playback,
            CompletableFuture<LoadSummary> done) {
        int number = partition.partition();
        CoordinatorLog log = broker.stateLogs().log(number).orElse(null);
        int epoch = log == null ? -1 : log.leaderEpoch();
        if (log == null || epoch < 0) {
            done.completeExceptionally(
                    KafkaErrors.notLeader("this broker does not lead " + partition));
            return;
        }
        LoadEpochs.Tenure load = loads.begin(number, epoch);
        executor.execute(() -> {
            try {
                ledger.unload(number);
                LoadSummary summary = new Replay(log, load, playback).run();
                load.unlessSuperseded(() -> done.complete(summary));
            } catch (RuntimeException e) {
                ledger.unload(number);
                load.unlessSuperseded(() -> done.completeExceptionally(e));
                failed.accept(number);
            }
        });
    }

    @Override
    public void close() {
        loads.endAll();
    }

    /**
     * One reading. The coordinator can later commit only at offsets that were reported to it: the
     * high watermark, and the end of every later batch.
     */
    private final class Replay {
        private final CoordinatorLog log;
        private final LoadEpochs.Tenure load;
        private final CoordinatorPlayback<CoordinatorRecord> playback;
        private final ShareCoordinatorRecordSerde serde = new ShareCoordinatorRecordSerde();
        private final MetadataImage image = broker.image();
        private final long highWatermark;
        private long position;
        private long reported;
        private long records;

        Replay(
                CoordinatorLog log,
                LoadEpochs.Tenure load,
                CoordinatorPlayback<CoordinatorRecord> playback) {
            this.log = log;
            this.load = load;
            this.playback = playback;
            this.position = log.startOffset();
            this.highWatermark = log.highWatermark();
        }

        LoadSummary run() {
            long startMs = Time.SYSTEM.milliseconds();
            long bytes = 0;
            report();
            while (position < log.endOffset() && !load.superseded()) {
                ByteBuffer read = log.read(position, READ_BYTES);
                long before = position;
                bytes += read.remaining();
                MemoryRecords.readableRecords(read).batches().forEach(this::replay);
                if (position == before) {
                    throw new IllegalStateException("there is no batch at offset " + position);
                }
                report();
            }
            if (log.leaderEpoch() != load.epoch()) {
                throw KafkaErrors.notLeader("this broker lost the leadership while loading");
            }
            return new LoadSummary(startMs, Time.SYSTEM.milliseconds(), 0, records, bytes);
        }

        private void replay(RecordBatch batch) {
            batch.ensureValid();
            for (Record record : batch) {
                CoordinatorRecord decoded = serde.deserialize(record.key(), record.value());
                StateKey key = StateLedger.keyOf(decoded);
                if (image.topic(key.topic()).isPresent()) {
                    playback.replay(
                            record.offset(), batch.producerId(), batch.producerEpoch(), decoded);
                    ledger.apply(key, decoded);
                    records++;
                }
            }
            position = batch.nextOffset();
            if (position >= highWatermark) {
                report();
            }
        }

        private void report() {
            if (position > reported) {
                playback.updateLastWrittenOffset(position);
                if (position <= highWatermark) {
                    playback.updateLastCommittedOffset(position);
                }
                reported = position;
            }
        }
    }
}
