package io.mlog.schemas.feature;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.quorum.QuorumView;
import io.mlog.features.FeatureContext;
import io.mlog.features.FencingRecordService;
import io.mlog.features.client.Lane;
import io.mlog.features.client.Route;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.partitions.Partition;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.FetchBatch;
import io.mlog.protocol.FetchedRecord;
import io.mlog.protocol.ListOffsets;
import io.mlog.records.LogRecord;
import io.mlog.records.RecordsCheck;
import io.mlog.records.RecordsSlice;
import io.mlog.records.Room;
import io.mlog.schemas.log.RegistryLog.Page;
import io.mlog.schemas.state.LogRecords;
import io.mlog.services.memory.WorkMemory;
import io.mlog.services.records.CommittedReader;
import io.mlog.services.records.Isolation;
import io.mlog.services.records.OffsetFound;
import io.mlog.services.records.OffsetWanted;
import io.mlog.services.records.PartitionFetched;
import io.mlog.services.topics.TopicService;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads the registry's topic in pages: locally while this broker leads it, and otherwise from its
 * leader. It has no mutable state.
 */
final class SchemasReader {
    private static final int PAGE_BYTES = 512 << 10;
    private static final int PAGE_RECORDS = 2000;
    private static final long MEMORY_WAIT_MS = 1000;
    static final int READ_TIMEOUT_MS = 2000;
    static final int MAX_RESPONSE_BYTES = 16 << 20;
    static final Lane READS = Lane.json("registry-reads", MAX_RESPONSE_BYTES).withRetries();

    private final FeatureContext broker;
    private final TopicService topics;
    private final TopicPartition partition;
    private final Route leader;
    private final Executor thread;

    /**
     * @param thread may wait for the disk
     */
    SchemasReader(
            FeatureContext broker,
            TopicService topics,
            TopicPartition partition,
            Route leader,
            Executor thread) {
        this.broker = broker;
        this.topics = topics;
        this.partition = partition;
        this.leader = leader;
        this.thread = thread;
    }

    CompletableFuture<Page> read(long offset) {
        return currentMetadata()
                .thenComposeAsync(
                        image ->
                                image.topic(partition.topic())
                                        .map(topic ->
                                                readPage(() -> fetch(offset), offset, topic.id()))
                                        .orElseGet(() ->
                                                CompletableFuture.completedFuture(Page.NO_TOPIC)),
                        thread);
    }

    /**
     * Completes with metadata that is at least as new as the call, so that the leader in it has
     * every schema that was stored before. Recent contact with the controller does not prove that:
     * a broker that resumes after a pause first receives old heartbeats.
     */
    private CompletableFuture<MetadataImage> currentMetadata() {
        if (broker.records().isFenced(FencingRecordService.Cause.METADATA)) {
            return CompletableFuture.failedFuture(lostContact());
        }
        return broker.log()
                .barrier()
                .orTimeout(READ_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                .handle((_, failure) -> {
                    if (failure == null) {
                        return topics.metadata();
                    }
                    if (!(MlogException.causeOf(failure) instanceof MlogException refusal)) {
                        throw lostContact();
                    }
                    // The metadata cannot change while the only voter cannot write its log.
                    if ((refusal.code() == ErrorCode.DISK_FULL
                                    || refusal.code() == ErrorCode.STORAGE_ERROR)
                            && isOnlyVoter()) {
                        return topics.metadata();
                    }
                    throw refusal;
                });
    }

    private boolean isOnlyVoter() {
        QuorumView view = broker.quorum().view();
        return view.voters().size() == 1 && view.isVoter(broker.quorum().self());
    }

    private CompletableFuture<FetchBatch.Response> fetch(long offset) {
        return leads()
                ? fetchLocally(offset, PAGE_BYTES)
                        .thenApplyAsync(some -> records(some, offset, PAGE_RECORDS), thread)
                : fetchRemotely(offset, PAGE_RECORDS, PAGE_BYTES);
    }

    /**
     * A fetch that does not advance below the high watermark is repeated once. The leader reads its
     * high watermark after the records, so a new leader may have learned it in between.
     */
    static CompletableFuture<Page> readPage(
            Supplier<CompletableFuture<FetchBatch.Response>> fetch, long offset, TopicId topicId) {
        return fetch.get()
                .thenCompose(first ->
                        first.nextOffset() == offset && first.highWatermark() > offset
                                ? fetch.get()
                                : CompletableFuture.completedFuture(first))
                .thenApply(fetched -> page(fetched, offset, topicId));
    }

    Optional<Bytes> valueInReplica(long offset) {
        Partition hosted = broker.hosted().find(partition);
        if (hosted == null || offset >= hosted.log().logEndOffset()) {
            return Optional.empty();
        }
        try {
            // A fetch would be rejected while this replica is not in the ISR.
            RecordsSlice batch = hosted.log().read(offset, 1, hosted.log().logEndOffset(), true);
            return valueAt(
                    offset,
                    records(PartitionFetched.found(partition, -1, -1, -1, batch), offset, 1));
        } catch (MlogException unreadable) {
            return Optional.empty();
        }
    }

    Optional<Bytes> valueAtLeader(long offset) {
        try {
            FetchBatch.Response fetched =
                    leads()
                            ? records(
                                    reader().fetch(
                                                    partition,
                                                    TopicId.ZERO,
                                                    offset,
                                                    Isolation.READ_COMMITTED,
                                                    1),
                                    offset,
                                    1)
                            : CommittedReader.await(fetchRemotely(offset, 1, 1), READ_TIMEOUT_MS);
            if (fetched.nextOffset() <= offset) {
                throw new MlogException(
                        ErrorCode.OFFSET_NOT_AVAILABLE,
                        "the leader does not serve offset " + offset + " yet");
            }
            return valueAt(offset, fetched);
        } catch (MlogException failure) {
            if (failure.code() == ErrorCode.OFFSET_OUT_OF_RANGE) {
                return Optional.empty();
            }
            throw failure;
        }
    }

    private static Optional<Bytes> valueAt(long offset, FetchBatch.Response fetched) {
        return fetched.entries().stream()
                .filter(each -> each.offset() == offset)
                .findFirst()
                .map(FetchedRecord::value);
    }

    private CompletableFuture<FetchBatch.Response> fetchRemotely(
            long offset, int maxRecords, int maxBytes) {
        return broker.client()
                .call(
                        READS,
                        leader,
                        new FetchBatch.Request(
                                partition.topic(), 0, offset, maxRecords, maxBytes, 0, false),
                        READ_TIMEOUT_MS);
    }

    private CompletableFuture<PartitionFetched> fetchLocally(long offset, int maxBytes) {
        return reader().fetchAsync(
                        partition, TopicId.ZERO, offset, Isolation.READ_COMMITTED, maxBytes);
    }

    private CommittedReader reader() {
        return new CommittedReader(
                broker.records(),
                new WorkMemory(broker.memory(), MEMORY_WAIT_MS),
                RecordsCheck.MAX_DECOMPRESSED_BYTES,
                () -> READ_TIMEOUT_MS);
    }

    private FetchBatch.Response records(PartitionFetched fetched, long offset, int maxRecords) {
        PageBuilder page = new PageBuilder(offset, maxRecords);
        reader().visit(fetched, page);
        return new FetchBatch.Response(
                page.records,
                page.nextOffset,
                fetched.highWatermark(),
                fetched.logStartOffset(),
                Optional.empty());
    }

    /** Copies keys and values until a page is full. */
    private static final class PageBuilder implements CommittedReader.Visitor {
        private final List<FetchedRecord> records = new ArrayList<>();
        private final int maxRecords;
        private long nextOffset;
        private long bytes;

        PageBuilder(long offset, int maxRecords) {
            this.maxRecords = maxRecords;
            nextOffset = offset;
        }

        @Override
        public boolean visit(CommittedReader.Batch batch) {
            while (records.size() < maxRecords && bytes < PAGE_BYTES) {
                LogRecord record = batch.nextFrom(nextOffset);
                if (record == null) {
                    nextOffset = Math.max(nextOffset, batch.endOffset());
                    return true;
                }
                records.add(
                        new FetchedRecord(
                                record.offset(),
                                record.timestampMs(),
                                copy(record.key(), batch.memory()),
                                copy(record.value(), batch.memory()),
                                List.of()));
                nextOffset = record.offset() + 1;
            }
            return false;
        }

        /** The records before a failure are returned. The next page then fails at its start. */
        @Override
        public boolean failed(long endOffset, MlogException failure) {
            if (records.isEmpty()) {
                throw failure;
            }
            return false;
        }

        private @Nullable Bytes copy(@Nullable ByteBuffer view, Room memory) {
            if (view == null) {
                return null;
            }
            // One byte beyond the limit is enough for the registry to skip the record.
            int length = Math.min(view.remaining(), LogRecords.MAX_RECORD_BYTES + 1);
            memory.take(length);
            byte[] copy = new byte[length];
            view.get(view.position(), copy);
            bytes += copy.length;
            return Bytes.of(copy);
        }
    }

    static MlogException lostContact() {
        return new MlogException(
                ErrorCode.NOT_LEADER, "this broker has lost contact with the controller");
    }

    /** A page that does not advance has reached an open transaction. */
    private static Page page(FetchBatch.Response fetched, long offset, TopicId topicId) {
        if (fetched.highWatermark() < offset) {
            throw new MlogException(
                    ErrorCode.OFFSET_NOT_AVAILABLE,
                    "the new leader does not know its high watermark yet");
        }
        return new Page(
                fetched.topicId().orElse(topicId),
                fetched.entries(),
                fetched.nextOffset(),
                fetched.nextOffset() >= fetched.highWatermark() || fetched.nextOffset() == offset);
    }

    CompletableFuture<Long> startOffset() {
        return CompletableFuture.completedFuture(partition)
                .thenCompose(_ ->
                        leads()
                                ? broker.records()
                                        .findOffset(partition, new OffsetWanted.Earliest())
                                        .thenApply(OffsetFound::offset)
                                : broker.client()
                                        .call(
                                                READS,
                                                leader,
                                                new ListOffsets.Request(
                                                        partition.topic(),
                                                        0,
                                                        new ListOffsets.At.Earliest(),
                                                        false),
                                                READ_TIMEOUT_MS)
                                        .thenApply(found -> found.offset().orElse(0)));
    }

    boolean leads() {
        return leaderId() == broker.self().brokerId();
    }

    private int leaderId() {
        return topics.metadata().partition(partition).map(PartitionImage::leader).orElse(-1);
    }
}
