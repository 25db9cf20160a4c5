package io.mlog.client;

import io.mlog.model.ErrorCode;
import io.mlog.model.HostPort;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.AwaitRecords;
import io.mlog.protocol.ErrorResponse;
import io.mlog.protocol.PartitionOffset;
import io.mlog.protocol.RpcResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A client's readers that have read everything at one broker. One {@link AwaitRecords} request
 * waits for all of them. After any failure they are all woken, so that their own fetches find a new
 * leader or report the error. Owned by the event loop.
 */
final class IdleReaders {
    /** The request that waits, and the one that ends its wait to add partitions. */
    private static final int MAX_IN_FLIGHT = 2;

    private static final int MAX_ADDED = 1000;
    private static final int WAIT_MS = 500;

    /** Limits the rate of requests if the broker has no memory to let them wait. */
    private static final long PAUSE_MS = 10;

    /** A broker without memory for a session is polled this long. */
    private static final long POLL_MS = 30_000;

    private final HostPort broker;
    private final boolean allowFollower;
    private final boolean uncommitted;
    private final ClusterCaller caller;
    private final Map<TopicPartition, Reader> readers = new HashMap<>();

    /** The offsets of the readers that no request has added yet. */
    private final Map<TopicPartition, Long> unsent = new LinkedHashMap<>();

    /** Counts the failed sessions, whose late responses are ignored. */
    private int session;

    private boolean begun;
    private boolean closed;
    private boolean scheduled;
    private int inFlight;
    private int failures;
    private @Nullable Deadline pollUntil;

    /** Waits for the records of one partition. */
    interface Reader {
        /** Called once, when a fetch is worthwhile. */
        void wake();
    }

    IdleReaders(HostPort broker, boolean allowFollower, boolean uncommitted, ClusterCaller caller) {
        this.broker = broker;
        this.allowFollower = allowFollower;
        this.uncommitted = uncommitted;
        this.caller = caller;
    }

    /** False while the readers have to poll. */
    boolean canWait() {
        return !closed && (pollUntil == null || pollUntil.hasPassed());
    }

    /** Waits for a record at that offset, and wakes the partition's previous reader. */
    void add(TopicPartition partition, long offset, Reader reader) {
        Reader previous = readers.put(partition, reader);
        unsent.put(partition, offset);
        sendAfter(0);
        if (previous != null) {
            previous.wake();
        }
    }

    /** The broker forgets the partition with its next record. */
    void remove(TopicPartition partition, Reader reader) {
        if (readers.remove(partition, reader)) {
            unsent.remove(partition);
        }
    }

    /** Even without a delay, the readers of one round of the event loop share a request. */
    private void sendAfter(long delayMs) {
        if (!scheduled) {
            scheduled = true;
            caller.loop().schedule(this::send, delayMs, TimeUnit.MILLISECONDS);
        }
    }

    private void send() {
        scheduled = false;
        if (readers.isEmpty() || inFlight >= (unsent.isEmpty() ? 1 : MAX_IN_FLIGHT)) {
            return;
        }
        List<PartitionOffset> added = new ArrayList<>();
        for (var each = unsent.entrySet().iterator();
                each.hasNext() && added.size() < MAX_ADDED; ) {
            Map.Entry<TopicPartition, Long> entry = each.next();
            TopicPartition partition = entry.getKey();
            added.add(
                    new PartitionOffset(
                            partition.topic(), partition.partition(), entry.getValue()));
            each.remove();
        }
        int waitMs = unsent.isEmpty() ? WAIT_MS : 0;
        var request = new AwaitRecords.Request(!begun, added, waitMs, allowFollower, uncommitted);
        begun = true;
        inFlight++;
        int sentIn = session;
        Deadline early = Deadline.in(PAUSE_MS, caller.clock());
        caller.once(broker, request, waitMs + caller.requestDeadline().allowedMs())
                .whenComplete((response, failure) -> {
                    if (sentIn == session) {
                        onResponse(response, early.hasPassed());
                    }
                });
    }

    private void onResponse(@Nullable RpcResponse response, boolean waited) {
        if (!(response instanceof AwaitRecords.Response found)) {
            failed(response);
            return;
        }
        inFlight--;
        failures = 0;
        for (TopicPartition partition : found.ready()) {
            unsent.remove(partition);
            Reader reader = readers.remove(partition);
            if (reader != null) {
                reader.wake();
            }
        }
        if (inFlight == 0 || !unsent.isEmpty()) {
            sendAfter(waited || !found.ready().isEmpty() || !unsent.isEmpty() ? 0 : PAUSE_MS);
        }
    }

    private void failed(@Nullable RpcResponse response) {
        session++;
        begun = false;
        inFlight = 0;
        if (response instanceof ErrorResponse error && error.code() == ErrorCode.POLICY_VIOLATION) {
            pollUntil = Deadline.in(POLL_MS, caller.clock());
        }
        sendAfter(caller.backoff().delayMs(++failures));
        wakeAll();
    }

    /** Ends all waits, because the client is closed. */
    void close() {
        closed = true;
        session++;
        wakeAll();
    }

    private void wakeAll() {
        List<Reader> all = List.copyOf(readers.values());
        readers.clear();
        unsent.clear();
        all.forEach(Reader::wake);
    }
}
