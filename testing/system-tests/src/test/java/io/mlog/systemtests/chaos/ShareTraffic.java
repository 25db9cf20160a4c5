package io.mlog.systemtests.chaos;

import io.mlog.systemtests.harness.ClientTap;
import io.mlog.systemtests.history.QueueEvent.Acknowledgement;
import io.mlog.systemtests.history.QueueEvent.AcknowledgementType;
import io.mlog.systemtests.history.QueueEvent.Delivery;
import io.mlog.systemtests.history.QueueEvent.Outcome;
import io.mlog.systemtests.history.QueueEvent.Request;
import io.mlog.systemtests.history.QueueHistory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.apache.kafka.clients.ClientRequest;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ShareAcknowledgeRequest;
import org.apache.kafka.common.requests.ShareAcknowledgeResponse;
import org.apache.kafka.common.requests.ShareFetchRequest;
import org.apache.kafka.common.requests.ShareFetchResponse;
import org.jspecify.annotations.Nullable;

/**
 * Turns the ShareFetch and ShareAcknowledge requests of one worker into events of a {@link
 * QueueHistory}. The worker reads a single topic. Owned by the consumer's network thread.
 */
final class ShareTraffic implements ClientTap.Observer {
    private static final List<AcknowledgementType> TYPES_BY_ID =
            List.of(AcknowledgementType.values());

    private final String worker;
    private final QueueHistory history;
    private final LongSupplier clock;
    private final Map<Integer, Pending> pendingByCorrelationId = new HashMap<>();
    private final Map<Integer, Long> lostFetchNanosByNode = new HashMap<>();

    private record Pending(int node, long sentNanos, boolean isFetch, List<Batch> batches) {}

    /** Acknowledgements, with one type for all offsets or one for each. */
    private record Batch(int partition, long firstOffset, long lastOffset, List<Byte> types) {}

    ShareTraffic(String worker, QueueHistory history, LongSupplier clock) {
        this.worker = worker;
        this.history = history;
        this.clock = clock;
    }

    @Override
    public void sending(ClientRequest request) {
        if (request.requestBuilder() instanceof ShareFetchRequest.Builder fetch) {
            remember(request, true, batches(fetch.data()));
        } else if (request.requestBuilder() instanceof ShareAcknowledgeRequest.Builder builder) {
            remember(request, false, batches(builder.data()));
        }
    }

    private void remember(ClientRequest request, boolean isFetch, List<Batch> batches) {
        int node = Integer.parseInt(request.destination());
        pendingByCorrelationId.put(
                request.correlationId(), new Pending(node, clock.getAsLong(), isFetch, batches));
    }

    /** Also called for a request that timed out or lost its connection. */
    @Override
    public void received(ClientResponse response) {
        Pending pending = pendingByCorrelationId.remove(response.requestHeader().correlationId());
        if (pending == null) {
            return;
        }
        if (response.responseBody() instanceof ShareFetchResponse fetch) {
            fetched(pending, fetch.data());
        } else if (response.responseBody() instanceof ShareAcknowledgeResponse acknowledge) {
            acknowledged(pending, acknowledge.data());
        } else {
            lost(pending);
        }
    }

    /** The pending requests will get no response. */
    @Override
    public void closed() {
        pendingByCorrelationId.values().forEach(this::lost);
        pendingByCorrelationId.clear();
    }

    private void fetched(Pending pending, ShareFetchResponseData response) {
        Request request = end(pending);
        Map<Integer, Errors> errors = new HashMap<>();
        for (var topic : response.responses()) {
            for (var partition : topic.partitions()) {
                int index = partition.partitionIndex();
                errors.put(index, Errors.forCode(partition.acknowledgeErrorCode()));
                for (var acquired : partition.acquiredRecords()) {
                    Delivery delivery = new Delivery(request, acquired.deliveryCount());
                    history.add(index, acquired.firstOffset(), acquired.lastOffset(), delivery);
                }
            }
        }
        addAll(request, pending, Errors.forCode(response.errorCode()), errors);
    }

    private void acknowledged(Pending pending, ShareAcknowledgeResponseData response) {
        Map<Integer, Errors> errors = new HashMap<>();
        for (var topic : response.responses()) {
            for (var partition : topic.partitions()) {
                errors.put(partition.partitionIndex(), Errors.forCode(partition.errorCode()));
            }
        }
        addAll(end(pending), pending, Errors.forCode(response.errorCode()), errors);
    }

    private void lost(Pending pending) {
        Request request = end(pending);
        pending.batches().forEach(batch -> add(request, batch, null));
        if (pending.isFetch()) {
            lostFetchNanosByNode.put(pending.node(), request.endedNanos());
        }
    }

    private Request end(Pending pending) {
        long lostFetchNanos = lostFetchNanosByNode.getOrDefault(pending.node(), Request.NEVER);
        return new Request(
                worker, pending.node(), pending.sentNanos(), clock.getAsLong(), lostFetchNanos);
    }

    private void addAll(Request request, Pending pending, Errors top, Map<Integer, Errors> errors) {
        for (Batch batch : pending.batches()) {
            add(request, batch, top == Errors.NONE ? errors.get(batch.partition()) : top);
        }
    }

    private void add(Request request, Batch batch, @Nullable Errors error) {
        Outcome outcome = error == null ? Outcome.UNKNOWN : outcome(error);
        String response = error == null ? "no response" : error.name();
        for (int i = 0; i < batch.types().size(); i++) {
            long first = batch.firstOffset() + i;
            long last = batch.types().size() == 1 ? batch.lastOffset() : first;
            AcknowledgementType type = TYPES_BY_ID.get(batch.types().get(i));
            history.add(
                    batch.partition(),
                    first,
                    last,
                    new Acknowledgement(request, type, outcome, response));
        }
    }

    private static Outcome outcome(Errors error) {
        return switch (error) {
            case NONE -> Outcome.CONFIRMED;
            case INVALID_RECORD_STATE, SHARE_SESSION_NOT_FOUND, INVALID_SHARE_SESSION_EPOCH ->
                    Outcome.DENIED;
            default -> Outcome.UNKNOWN;
        };
    }

    private static List<Batch> batches(ShareFetchRequestData request) {
        List<Batch> batches = new ArrayList<>();
        for (var topic : request.topics()) {
            for (var partition : topic.partitions()) {
                for (var batch : partition.acknowledgementBatches()) {
                    batches.add(
                            new Batch(
                                    partition.partitionIndex(),
                                    batch.firstOffset(),
                                    batch.lastOffset(),
                                    batch.acknowledgeTypes()));
                }
            }
        }
        return batches;
    }

    private static List<Batch> batches(ShareAcknowledgeRequestData request) {
        List<Batch> batches = new ArrayList<>();
        for (var topic : request.topics()) {
            for (var partition : topic.partitions()) {
                for (var batch : partition.acknowledgementBatches()) {
                    batches.add(
                            new Batch(
                                    partition.partitionIndex(),
                                    batch.firstOffset(),
                                    batch.lastOffset(),
                                    batch.acknowledgeTypes()));
                }
            }
        }
        return batches;
    }
}
