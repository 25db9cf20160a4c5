package io.mlog.groups.coordinator;

import io.mlog.groups.OffsetsTopic;
import io.mlog.groups.embed.KeptOffsets;
import io.mlog.groups.memory.GroupMemory;
import io.mlog.groups.memory.Growth;
import io.mlog.groups.memory.HeapCosts;
import io.mlog.groups.memory.PartitionLedger;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import io.mlog.services.memory.UserParts;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a request's new state fits into memory, and reserves it until the coordinator has
 * answered; by then the ledger has counted the request's records. Any thread.
 */
final class GroupAdmission {
    private static final Logger LOG = LoggerFactory.getLogger(GroupAdmission.class);
    private static final long LOG_INTERVAL_MS = 10_000;
    private static final int LONGEST_NAME_SHOWN = 200;

    private final GroupMemory memory;
    private final KeptOffsets kept;
    private final IntConsumer reload;
    private final LongSupplier nowMs;
    private final int maxMetadataLength;
    private final AtomicLong nextLogMs = new AtomicLong(Long.MIN_VALUE);

    /**
     * Admits against {@code memory}.
     *
     * @param reload loads a partition of the offsets topic again
     * @param nowMs a monotonic clock
     */
    GroupAdmission(
            GroupMemory memory,
            KeptOffsets kept,
            IntConsumer reload,
            LongSupplier nowMs,
            int maxMetadataLength) {
        this.kept = kept;
        this.maxMetadataLength = maxMetadataLength;
        this.memory = memory;
        this.reload = reload;
        this.nowMs = nowMs;
    }

    /**
     * The ledger of a group that the coordinator may be asked about. The coordinator would take an
     * unloaded group for a new one without offsets, so it must never get a request for one.
     *
     * @throws ApiException a retriable error; an unloaded group is loaded for the retry if it fits
     */
    PartitionLedger ledgerOf(String group) {
        PartitionLedger ledger = memory.ledgerOf(group);
        if (!ledger.isUnloaded(group)) {
            return ledger;
        }
        if (!ledger.isLoadable(group)) {
            log(notLoaded(group));
        } else if (memory.wants(group)) {
            reload.accept(OffsetsTopic.partitionFor(group));
        }
        throw Errors.COORDINATOR_LOAD_IN_PROGRESS.exception();
    }

    /**
     * Precedes every use of the group's offsets. Throws as {@link #ledgerOf} does, and also while
     * the offsets are {@linkplain KeptOffsets#isUnsettled unsettled}.
     *
     * @return the deleted topics that the response must leave out
     */
    Set<String> useOffsets(String group) {
        ledgerOf(group);
        if (kept.isUnsettled(group)) {
            throw Errors.COORDINATOR_LOAD_IN_PROGRESS.exception();
        }
        return kept.hiddenTopics(group);
    }

    /** Begins to admit a commit; throws as {@link #useOffsets} does. */
    CommitAdmission commit(String principal, String group, boolean transactional) {
        useOffsets(group);
        return new CommitAdmission(this, principal, group, transactional, maxMetadataLength);
    }

    /** The message for a request that an unloaded group cannot answer. */
    static String notLoaded(String group) {
        return "group '%s' is not loaded because the memory for %s is used up: %s on every broker"
                .formatted(
                        shown(group), MemoryKind.GROUPS.description(), MemoryKind.GROUPS.remedy());
    }

    /**
     * Passes on a request after which the group's members take so many bytes more.
     *
     * @param rejected makes the response from the error message
     */
    <R> CompletableFuture<R> members(
            PartitionLedger ledger,
            String principal,
            String group,
            long bytes,
            Supplier<CompletableFuture<R>> request,
            Function<String, R> rejected) {
        if (bytes <= 0) {
            return request.get();
        }
        Growth growth;
        Runnable release;
        synchronized (ledger) {
            growth = ledger.growthOfMembers(group, bytes);
            long needed = bytes + (growth == Growth.NEW_GROUP ? HeapCosts.group(group) : 0);
            release = ledger.reserveForMembers(principal, group, growth, needed);
        }
        return release == null
                ? CompletableFuture.completedFuture(
                        rejected.apply(
                                reject(
                                        ledger,
                                        principal,
                                        group,
                                        growth,
                                        "a new or larger member of group")))
                : holding(release, request);
    }

    /**
     * Passes on a request after which a share group has state of so many bytes more. That state
     * stays after the members leave, so it may not use their reserve.
     */
    <R> CompletableFuture<R> shareState(
            PartitionLedger ledger,
            String principal,
            String group,
            long bytes,
            Supplier<CompletableFuture<R>> request,
            Function<String, R> rejected) {
        if (bytes <= 0) {
            return request.get();
        }
        Growth growth;
        Runnable release;
        synchronized (ledger) {
            growth = ledger.exists(group) ? Growth.LARGER_GROUP : Growth.NEW_GROUP;
            long needed = bytes + (growth == Growth.NEW_GROUP ? HeapCosts.group(group) : 0);
            release = ledger.reserve(principal, group, growth, needed);
        }
        return release == null
                ? CompletableFuture.completedFuture(
                        rejected.apply(
                                reject(
                                        ledger,
                                        principal,
                                        group,
                                        growth,
                                        "a new partition of share group")))
                : holding(release, request);
    }

    /** Releases a reservation when the request is answered. */
    static <R> CompletableFuture<R> holding(
            Runnable release, Supplier<CompletableFuture<R>> request) {
        return CompletableFuture.completedFuture(request)
                .thenCompose(Supplier::get)
                .whenComplete((_, _) -> release.run());
    }

    /** Returns the error message, and logs it since most responses have no field for one. */
    String reject(
            PartitionLedger ledger, String principal, String group, Growth growth, String what) {
        String message =
                MemoryBudget.rejection(
                        MemoryKind.GROUPS,
                        "%s '%s' in %s-%d"
                                .formatted(
                                        growth == Growth.NEW_GROUP ? "the new group" : what,
                                        shown(group),
                                        OffsetsTopic.NAME,
                                        OffsetsTopic.partitionFor(group)),
                        growth.of(ledger.limitBytes()));
        message = UserParts.rejection(principal, message);
        log(message);
        return message;
    }

    private void log(String message) {
        long now = nowMs.getAsLong();
        long next = nextLogMs.get();
        if (now >= next && nextLogMs.compareAndSet(next, now + LOG_INTERVAL_MS)) {
            LOG.warn("{} (logged at most every {} s)", message, LOG_INTERVAL_MS / 1_000);
        }
    }

    private static String shown(String group) {
        return group.length() > LONGEST_NAME_SHOWN
                ? group.substring(0, LONGEST_NAME_SHOWN) + "…"
                : group;
    }
}
