package io.mlog.schemas.log;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Operation;
import io.mlog.protocol.Bytes;
import io.mlog.records.BatchHeader;
import io.mlog.records.LogRecord;
import io.mlog.records.RecordReader;
import io.mlog.schemas.api.Permissions;
import io.mlog.schemas.state.RecordEffects;
import io.mlog.schemas.state.RegistryState;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.WorkMemory;
import io.mlog.services.runtime.Retry;
import io.mlog.services.schemas.RegistryWrites;
import io.mlog.services.security.Caller;
import io.mlog.services.topics.RegistryAccess;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Authorizes produced batches, one at a time. As in {@link ChangeQueue}, a batch is checked against
 * the whole log, and is appended only if the log has not grown since. The produce path limits the
 * batches that wait. Owned by the registry's thread.
 */
public final class DirectWrites implements RegistryWrites {
    private static final long PATIENCE_MS = 10_000;
    private static final long MAX_WORK_MS = 5000;
    private static final Retry RETRY = Retry.every(5);
    private static final long MEMORY_WAIT_MS = 1000;

    /** After decompression. More would hold up the registry's thread for too long. */
    private static final int MAX_BATCH_BYTES = 32 << 20;

    /** Other brokers read a record in one JSON response, in which its headers grow most. */
    private static final int MAX_RECORD_BYTES = 8 << 20;

    private static final int MAX_HEADERS = 100;
    private static final int ESCAPED_CHAR_BYTES = 6;

    /** What {@link RecordEffects} keeps of a record, without its key. */
    private static final int RECORD_BYTES = 160;

    private final RegistryLog log;
    private final LogFollower follower;
    private final RegistryState state;
    private final Worker worker;
    private final MemoryBudget memory;
    private final Queue<Write> waiting = new ArrayDeque<>();

    private record Write(
            Caller caller,
            ByteBuffer batches,
            LongSupplier logEndOffset,
            long deadlineMs,
            CompletableFuture<Long> result) {}

    public DirectWrites(
            RegistryLog log,
            LogFollower follower,
            RegistryState state,
            Worker worker,
            MemoryBudget memory) {
        this.log = log;
        this.follower = follower;
        this.state = state;
        this.worker = worker;
        this.memory = memory;
    }

    @Override
    public CompletableFuture<Long> authorize(
            Caller caller, ByteBuffer batches, LongSupplier logEndOffset) {
        Write write =
                new Write(
                        caller,
                        batches,
                        logEndOffset,
                        worker.nowMs() + PATIENCE_MS,
                        new CompletableFuture<>());
        return worker.submit(() -> {
            waiting.add(write);
            if (waiting.size() == 1) {
                attempt();
            }
            return write.result;
        });
    }

    private void attempt() {
        worker.whenDone(
                follower.catchUpUnlessFailing(),
                (_, failure) -> {
                    Write write = waiting.element();
                    if (failure == null
                            && follower.isLoaded()
                            && follower.nextOffset() == write.logEndOffset.getAsLong()) {
                        var _ = write.result.completeAsync(() -> check(write), Runnable::run);
                    } else if (failure == null && worker.nowMs() < write.deadlineMs) {
                        worker.after(RETRY.delayMs(1), this::attempt);
                        return;
                    } else {
                        write.result.completeExceptionally(
                                new MlogException(
                                        ErrorCode.NOT_ENOUGH_REPLICAS,
                                        "the schema registry cannot check the records now: "
                                                + (failure == null
                                                        ? "its topic has uncommitted records; retry"
                                                        : failure.getMessage())));
                    }
                    waiting.remove();
                    if (!waiting.isEmpty()) {
                        attempt();
                    }
                });
    }

    private long check(Write write) {
        RecordEffects effects = new RecordEffects(state, follower.lostIds());
        Permissions permissions = new Permissions(state, write.caller);
        ByteBuffer batches = write.batches;
        long endMs = worker.nowMs() + MAX_WORK_MS;
        for (int at = batches.position();
                at < batches.limit();
                at += BatchHeader.sizeBytes(batches, at)) {
            try (WorkMemory room = new WorkMemory(memory, MEMORY_WAIT_MS);
                    RecordReader records = RecordReader.open(batches, at, MAX_BATCH_BYTES, room)) {
                while (records.hasNext()) {
                    if (worker.nowMs() > endMs) {
                        throw new MlogException(
                                ErrorCode.MESSAGE_TOO_LARGE,
                                "checking the batch takes more than %d ms: send smaller batches"
                                        .formatted(MAX_WORK_MS));
                    }
                    LogRecord record = records.next();
                    if (isOversized(record)) {
                        RegistryAccess.requireControl(
                                write.caller,
                                log.topic(),
                                "write a record with more than %d bytes or %d headers"
                                        .formatted(MAX_RECORD_BYTES, MAX_HEADERS));
                    }
                    Bytes key = copy(record.key());
                    room.take(RECORD_BYTES + size(record.key()));
                    denied(effects.of(key, copy(record.value())), permissions)
                            .ifPresent(action ->
                                    RegistryAccess.requireControl(
                                            write.caller, log.topic(), action));
                }
            }
        }
        return follower.nextOffset();
    }

    /** The action, unless the caller has the permission that the REST API requires for it. */
    private Optional<String> denied(RecordEffects.Effect effect, Permissions permissions) {
        return switch (effect) {
            case RecordEffects.None _ -> Optional.empty();
            case RecordEffects.Rewrite it -> Optional.of(it.action());
            case RecordEffects.Change it ->
                    Optional.of(it.action())
                            .filter(_ -> !permissions.isGranted(it.operation(), it.subject()));
            case RecordEffects.Addition it ->
                    permissions.isGrantedNewVersion(it.subject(), log::hasTopic)
                            ? it.references().stream()
                                    .filter(each ->
                                            !permissions.isGranted(Operation.DESCRIBE, each))
                                    .findFirst()
                                    .map("reference the subject '%s'"::formatted)
                            : Optional.of("add a version to the subject '" + it.subject() + "'");
        };
    }

    private static boolean isOversized(LogRecord record) {
        long headerBytes =
                record.headers().stream()
                        .mapToLong(each ->
                                (long) ESCAPED_CHAR_BYTES * each.key().length()
                                        + size(each.value()))
                        .sum();
        return record.headers().size() > MAX_HEADERS
                || size(record.key()) + size(record.value()) + headerBytes > MAX_RECORD_BYTES;
    }

    private static long size(@Nullable ByteBuffer bytes) {
        return bytes == null ? 0 : bytes.remaining();
    }

    private static @Nullable Bytes copy(@Nullable ByteBuffer bytes) {
        if (bytes == null) {
            return null;
        }
        byte[] copy = new byte[bytes.remaining()];
        bytes.get(bytes.position(), copy);
        return Bytes.of(copy);
    }
}
