package io.mlog.links.sync;

import io.mlog.features.FeatureContext;
import io.mlog.features.client.Lane;
import io.mlog.features.client.PeerRequest;
import io.mlog.features.client.Route;
import io.mlog.kafka.api.PeerFrame;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.records.Room;
import io.mlog.services.memory.WorkMemory;
import io.mlog.services.records.CommittedReader;
import io.mlog.services.records.ErrorMessage;
import io.mlog.services.records.Isolation;
import io.mlog.services.records.OffsetWanted;
import io.mlog.services.records.PartitionFetched;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.OptionalInt;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;

/**
 * The partition leaders of this cluster. This broker's own partitions are read directly, because a
 * single broker has no credentials for its own listener.
 */
public record LocalLeaders(FeatureContext context) implements Leaders {
    static final String CLIENT_ID = "mlog-link";
    static final int TIMEOUT_MS = 10_000;
    private static final Lane LANE =
            Lane.kafka("link-reads", "mlog-link-peers", 32 << 20).withRetries();

    @Override
    public <R extends AbstractResponse> R send(
            TopicPartition partition, AbstractRequest.Builder<?> request, Class<R> type) {
        return type.cast(
                exchange(
                        context,
                        LANE,
                        Route.toLeader(context.log()::image, partition),
                        request.build()));
    }

    static AbstractResponse exchange(
            FeatureContext context, Lane lane, Route route, AbstractRequest request) {
        ByteBuffer frame =
                CommittedReader.await(
                        context.client()
                                .send(
                                        lane,
                                        route,
                                        PeerRequest.undecoded(
                                                request.apiKey().name,
                                                OptionalInt.empty(),
                                                TIMEOUT_MS,
                                                id ->
                                                        PeerFrame.request(
                                                                CLIENT_ID,
                                                                id,
                                                                request.data(),
                                                                request.version()))),
                        3 * TIMEOUT_MS);
        return AbstractResponse.parseResponse(
                frame,
                new RequestHeader(request.apiKey(), request.version(), CLIENT_ID, frame.getInt(0)));
    }

    @Override
    public PartitionData fetch(
            TopicPartition partition, long offset, IsolationLevel isolation, Room room) {
        if (!leads(partition)) {
            return Leaders.super.fetch(partition, offset, isolation, room);
        }
        PartitionFetched fetched =
                new CommittedReader(
                                context.records(),
                                new WorkMemory(context.memory(), 0),
                                0,
                                () -> TIMEOUT_MS)
                        .fetch(
                                partition,
                                TopicId.ZERO,
                                offset,
                                Isolation.valueOf(isolation.name()),
                                FETCH_BYTES);
        try {
            if (fetched.error() != ErrorCode.NONE) {
                throw new MlogException(
                        fetched.error(), ErrorMessage.of(fetched.error(), fetched.message()));
            }
            room.take(fetched.records().sizeBytes());
            ByteBuffer bytes = ByteBuffer.allocate(fetched.records().sizeBytes());
            fetched.records().read(0, bytes);
            return new PartitionData()
                    .setHighWatermark(fetched.highWatermark())
                    .setLastStableOffset(fetched.lastStableOffset())
                    .setLogStartOffset(fetched.logStartOffset())
                    .setAbortedTransactions(
                            fetched.aborted().stream()
                                    .map(each ->
                                            new FetchResponseData.AbortedTransaction()
                                                    .setProducerId(each.producerId())
                                                    .setFirstOffset(each.firstOffset()))
                                    .toList())
                    .setRecords(MemoryRecords.readableRecords(bytes.flip()));
        } catch (IOException e) {
            throw new MlogException(
                    ErrorCode.STORAGE_ERROR,
                    "records of %s cannot be read from disk: %s".formatted(partition, e));
        } finally {
            fetched.records().release();
        }
    }

    @Override
    public long logStartOffset(TopicPartition partition) {
        return leads(partition)
                ? find(partition, new OffsetWanted.Earliest())
                : Leaders.super.logStartOffset(partition);
    }

    @Override
    public long highWatermark(TopicPartition partition) {
        return leads(partition)
                ? find(partition, new OffsetWanted.Latest())
                : Leaders.super.highWatermark(partition);
    }

    @Override
    public long lastStableOffset(TopicPartition partition) {
        return leads(partition)
                ? find(partition, new OffsetWanted.Stable(new OffsetWanted.Latest()))
                : Leaders.super.lastStableOffset(partition);
    }

    private long find(TopicPartition partition, OffsetWanted wanted) {
        return CommittedReader.await(context.records().findOffset(partition, wanted), TIMEOUT_MS)
                .offset();
    }

    private boolean leads(TopicPartition partition) {
        return context.log()
                .image()
                .partition(partition)
                .filter(found -> found.leader() == context.self().brokerId())
                .isPresent();
    }

    @Override
    public String toString() {
        return "this cluster";
    }
}
