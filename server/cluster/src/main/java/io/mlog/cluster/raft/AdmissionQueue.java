package io.mlog.cluster.raft;

import io.mlog.core.metadata.MetadataMachine;
import io.mlog.core.metadata.command.CommandAdmission;
import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.model.ErrorCode;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks administrative commands on the controller, one at a time and in their order, before they
 * are appended. Each is checked against the image that the admitted commands before it will
 * produce, so concurrent requests to any brokers cannot exceed a limit together.
 *
 * <p>Any thread adds. A virtual thread checks while there is work; {@link Proposals} bounds the
 * queue.
 */
final class AdmissionQueue {
    private static final Logger LOG = LoggerFactory.getLogger(AdmissionQueue.class);

    /** Longest wait for the outcome of admitted commands. */
    private static final long SETTLE_SECONDS = 10;

    /** Least time between two log lines about rejections. */
    private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(60);

    private record Waiting(MetadataCommand command, Proposal proposal, Runnable append) {}

    private final CommandAdmission admission;
    private final Supplier<MetadataImage> applied;
    private final Deque<Waiting> queue = new ArrayDeque<>(); // guarded by this
    private boolean checking; // guarded by this

    // The remaining fields belong to the thread that checks.
    private CompletableFuture<?> admitted = CompletableFuture.completedFuture(null);
    private @Nullable MetadataImage expected;
    private long loggedNanos = System.nanoTime() - SILENCE_NANOS;

    AdmissionQueue(CommandAdmission admission, Supplier<MetadataImage> applied) {
        this.admission = admission;
        this.applied = applied;
    }

    /** Later either runs {@code append} or rejects the proposal. */
    synchronized void add(MetadataCommand command, Proposal proposal, Runnable append) {
        queue.add(new Waiting(command, proposal, append));
        if (!checking) {
            checking = true;
            Thread.ofVirtual().name("raft-admit").start(this::checkAll);
        }
    }

    private void checkAll() {
        for (Waiting next = next(); next != null; next = next()) {
            try {
                check(next);
            } catch (RuntimeException bug) {
                LOG.error("a metadata change could not be validated", bug);
                next.proposal.rejected(
                        ErrorCode.UNKNOWN_SERVER_ERROR,
                        "the change could not be validated: " + bug);
            }
        }
    }

    private synchronized @Nullable Waiting next() {
        Waiting next = queue.poll();
        checking = next != null;
        return next;
    }

    private void check(Waiting next) {
        MetadataImage before = admitted.isDone() ? null : expected;
        if (before != null && before.brokers().equals(applied.get().brokers())) {
            MetadataMachine.Step step = step(before, next.command);
            if (step.result() instanceof CommandResult.Done
                    && admission.rejection(next.command, before, step.image()).isEmpty()) {
                append(next, step.image());
                return;
            }
        }
        // An admitted command may still fail, so only the applied image justifies a rejection.
        admitted.copy().completeOnTimeout(null, SETTLE_SECONDS, TimeUnit.SECONDS).join();
        admitted = CompletableFuture.completedFuture(null);
        before = applied.get();
        MetadataImage after = step(before, next.command).image();
        Optional<CommandResult.Refused> rejection =
                admission.rejection(next.command, before, after);
        if (rejection.isPresent()) {
            reject(next.proposal, rejection.get());
        } else {
            append(next, after);
        }
    }

    private static MetadataMachine.Step step(MetadataImage image, MetadataCommand command) {
        return MetadataMachine.step(image, image.appliedIndex() + 1, command);
    }

    private void append(Waiting next, MetadataImage after) {
        if (!next.proposal.settled().isDone()) {
            expected = after;
            admitted = CompletableFuture.allOf(admitted, next.proposal.settled());
            next.append.run();
        }
    }

    /** Logs too, because Kafka's Metadata response has no message for a failed auto-creation. */
    private void reject(Proposal proposal, CommandResult.Refused rejection) {
        if (System.nanoTime() - loggedNanos >= SILENCE_NANOS) {
            loggedNanos = System.nanoTime();
            LOG.warn("{}", rejection.message());
        }
        proposal.rejected(rejection.code(), rejection.message());
    }
}
