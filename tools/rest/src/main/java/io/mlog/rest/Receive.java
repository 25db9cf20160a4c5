package io.mlog.rest;

import io.mlog.client.AdminClient;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.FetchedRecord;
import io.mlog.protocol.Refusal;
import io.mlog.protocol.ShareAcknowledge;
import io.mlog.protocol.ShareFetch;
import io.mlog.services.http.Http.Response;
import io.mlog.services.http.HttpSender;
import io.mlog.services.memory.MemoryQueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * One request that receives records for a share group. It never waits inside a fetch, because such
 * a fetch could lock a record after the client has gone. Owned by the request's thread.
 */
final class Receive {
    /** Nothing signals a record that was released or whose lock has expired. */
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** How long even a request without a wait retries, as while a new group is initialized. */
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(15);

    private static final long MIN_RETRY_MS = 50;
    private static final long MAX_RETRY_MS = 1000;

    /** How long a request waits for its turn before it checks that its client is still there. */
    private static final long TURN_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** The lease grows with the response after this many records. */
    private static final int DECODE_RECORDS = 50;

    private final Clients clients;
    private final RestMemory memory;
    private final Membership membership;
    private final HttpSender caller;
    private final ReceiveOptions options;
    private final String holderId;
    private final long startedNanos = System.nanoTime();
    private final RecordLines out;

    /** Why the last attempt could not read a partition. */
    private Optional<Problem> problem = Optional.empty();

    private record Locked(Receipt receipt, ShareFetch.Acquired acquired) {}

    Receive(
            Clients clients,
            RestMemory memory,
            Membership membership,
            HttpSender caller,
            ReceiveOptions options) {
        this.clients = clients;
        this.memory = memory;
        this.membership = membership;
        this.caller = caller;
        this.options = options;
        this.out =
                new RecordLines(
                        false,
                        options.decode() ? memory.readFrameBytes() : memory.maxFrameBytes(),
                        options.limit());
        // The random part keeps an old receipt from applying to a later delivery of the record.
        this.holderId =
                "http:%s:%s"
                        .formatted(
                                options.worker().orElse(caller.host()),
                                HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong()));
    }

    Response respond() {
        memory.forRequest(
                caller,
                () -> {
                    membership.awaitJoined(caller, options.fromStart());
                    attempt();
                    return out;
                });
        if (!isDone()) {
            try (FollowerMemory.Lease _ = memory.forWorker(caller.principal())) {
                await();
            } catch (InterruptedException e) {
                throw Problem.interrupted(e);
            }
        }
        if (out.records() == 0 && problem.isPresent()) {
            throw problem.get();
        }
        return new Response(200, "application/x-ndjson", Map.of(), out.bytes(), Optional.empty());
    }

    private boolean isDone() {
        return out.records() > 0
                || remainingNanos() <= 0
                || problem.filter(Receive::isFinal).isPresent();
    }

    /** Unreadable records stay locked, so another attempt would only hide their error. */
    private static boolean isFinal(Problem problem) {
        return problem.status() != 503 || problem.code() == ErrorCode.STORAGE_ERROR;
    }

    private long remainingNanos() {
        long waitNanos = options.maxWait().toNanos();
        return (problem.isPresent() ? Math.max(waitNanos, RETRY_NANOS) : waitNanos)
                - (System.nanoTime() - startedNanos);
    }

    private void await() throws InterruptedException {
        var _ = caller.finished().thenRun(membership::wake);
        while (!isDone()) {
            checkCaller();
            if (problem.isPresent()) {
                long waitedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startedNanos);
                RestMemory.pause(Math.clamp(waitedMs / 8, MIN_RETRY_MS, MAX_RETRY_MS));
                attempt();
            } else if (membership.awaitTurn(Math.min(remainingNanos(), TURN_NANOS))) {
                try {
                    poll();
                } finally {
                    membership.endTurn();
                }
            }
        }
    }

    /** Begins with an attempt, because the previous request may have left records. */
    private void poll() throws InterruptedException {
        attempt();
        while (!isDone() && problem.isEmpty()) {
            membership.awaitRecords(Math.min(remainingNanos(), POLL_NANOS));
            attempt();
        }
    }

    private void attempt() {
        RestMemory.awaitRoomForRecords(caller);
        clients.with(
                caller,
                session -> {
                    List<Locked> locked = new ArrayList<>();
                    int delivered = 0;
                    try {
                        RecordLines lines =
                                memory.forRead(
                                        caller,
                                        memory.readFrameBytes(),
                                        lease -> acquire(session, locked, lease));
                        delivered = lines.records();
                        return lines;
                    } finally {
                        // After a failure the records stay locked, so that the next request gets
                        // the records after them.
                        boolean gone = caller.finished().isDone();
                        reportUndelivered(
                                session,
                                locked.subList(gone ? 0 : delivered, locked.size()),
                                gone || out.isFull()
                                        ? ShareAcknowledge.Action.RELEASE
                                        : ShareAcknowledge.Action.RENEW);
                    }
                });
    }

    private RecordLines acquire(
            Clients.Session session, List<Locked> locked, MemoryQueue.Lease lease) {
        checkCaller();
        ShareFetch.Response fetched =
                membership
                        .member()
                        .acquire(
                                session.reader(),
                                holderId,
                                options.limit(),
                                OptionalInt.of(memory.readFrameBytes() / 4 * 3),
                                Duration.ZERO);
        for (ShareFetch.Partition partition : fetched.partitions()) {
            partition
                    .records()
                    .forEach(each ->
                            locked.add(
                                    new Locked(
                                            new Receipt(
                                                    partition.topicId(),
                                                    partition.partition(),
                                                    each.record().offset(),
                                                    holderId),
                                            each)));
        }
        problem =
                fetched.partitions().stream()
                        .flatMap(each -> each.error().map(error -> problem(each, error)).stream())
                        .min(Comparator.comparingInt(Problem::status));
        if (problem.isEmpty()) {
            membership.servedTo(caller);
        }
        lease.grow(4 * locked.stream().mapToLong(each -> each.acquired.encodedBytes()).sum());
        try {
            for (int start = 0; start < locked.size() && !out.isFull(); start += DECODE_RECORDS) {
                add(
                        session,
                        locked.subList(start, Math.min(locked.size(), start + DECODE_RECORDS)),
                        fetched.lockDurationMs());
                lease.grow(2L * out.sizeBytes());
            }
        } catch (Problem | MlogException failure) {
            // The records that are already in the response are still delivered.
            if (out.records() == 0) {
                throw failure;
            }
        }
        checkCaller();
        return out;
    }

    /** The leaders check the ACLs at each attempt, but only this broker knows the credentials. */
    private void checkCaller() {
        Problem.checkConnected(caller);
        if (!caller.isAuthenticated().getAsBoolean()) {
            throw new Problem(
                    401,
                    ErrorCode.SASL_AUTHENTICATION_FAILED,
                    "the credentials are no longer valid");
        }
    }

    private boolean hasLostAccess() {
        try {
            caller.require(HttpSender.Permission.READ_GROUP, options.group());
            caller.require(HttpSender.Permission.READ_TOPIC, options.topic());
            return !caller.isAuthenticated().getAsBoolean();
        } catch (MlogException denied) {
            return true;
        }
    }

    /**
     * The topic exists, so an unknown partition is one that the group is still initializing. The
     * memory limit of share groups is temporary too.
     */
    static Problem problem(ShareFetch.Partition partition, Refusal error) {
        String detail =
                "cannot receive from %s-%d: %s"
                        .formatted(partition.topic(), partition.partition(), error.message());
        return error.code() == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
                        || error.code() == ErrorCode.POLICY_VIOLATION
                ? new Problem(503, error.code(), detail)
                : Problem.of(new MlogException(error.code(), detail));
    }

    private void add(Clients.Session session, List<Locked> some, int lockDurationMs) {
        List<FetchedRecord> records =
                some.stream()
                        .map(each ->
                                each.acquired.omitted()
                                        ? readLarge(session, each.receipt)
                                        : each.acquired.record())
                        .toList();
        Decoding.Sink sink =
                (i, decoded) -> {
                    Locked each = some.get(i);
                    out.addLocked(
                            each.receipt.partition(),
                            records.get(i),
                            decoded,
                            new RecordLines.Lock(
                                    each.receipt.text(options.group()),
                                    each.acquired.deliveryCount(),
                                    lockDurationMs));
                    return !out.isFull();
                };
        new Decoding(session, options.topic(), records, sink).run(options.decode());
    }

    /** A record above the reader's frame limit is read by its offset, with more memory. */
    private FetchedRecord readLarge(Clients.Session session, Receipt receipt) {
        TopicPartition partition = new TopicPartition(options.topic(), receipt.partition());
        return session.fetchingLarge(client ->
                        Problem.await(client.records().fetchOmitted(partition, receipt.offset())))
                .orElseThrow(() ->
                        Problem.busy(
                                "the large record at offset %d of %s no longer exists"
                                        .formatted(receipt.offset(), partition)));
    }

    private void reportUndelivered(
            Clients.Session session, List<Locked> locked, ShareAcknowledge.Action action) {
        if (locked.isEmpty()) {
            return;
        }
        if (hasLostAccess()) {
            // The caller cannot release the records, and an expired lock would count as a delivery.
            try (AdminClient broker = clients.connectAsBroker()) {
                acknowledge(broker, locked, ShareAcknowledge.Action.RELEASE);
            }
        } else {
            acknowledge(session.admin(), locked, action);
        }
    }

    /** After a failure the locks expire. */
    private void acknowledge(
            AdminClient client, List<Locked> locked, ShareAcknowledge.Action action) {
        new Acknowledgements(
                        client.records()::acknowledge,
                        options.group(),
                        options.topic(),
                        new CompletableFuture<>())
                .applyUndelivered(locked.stream().map(Locked::receipt).toList(), action);
    }
}
