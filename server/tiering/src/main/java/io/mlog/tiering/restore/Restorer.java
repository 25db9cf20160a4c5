package io.mlog.tiering.restore;

import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.command.RestoreStep;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.RestoreState;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.services.remote.RestoreService;
import io.mlog.services.remote.RestoreService.Order;
import io.mlog.services.remote.RestoreService.Phase;
import io.mlog.services.remote.RestoreService.Status;
import io.mlog.tiering.backup.ClaimFiles;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Responds to the requests of a restore, and keeps at most one {@link RestoreJob} running on this
 * broker. The metadata says how far a restore has come, so any broker can continue it. One thread
 * at a time; blocks.
 */
public final class Restorer {
    /** Placing more topics takes too long for one request. The job checks them all. */
    private static final int MOST_REHEARSED = 500;

    private final RestoreContext context;
    private final StoredBackups backups;
    private @Nullable Running running;
    private @Nullable ObjectCheck unfinishedCheck;

    /** Of the last job. They are repeated, because a response can be lost. */
    private List<String> jobWarnings = List.of();

    private record Running(RestoreJob job, CompletableFuture<Void> done) {}

    public Restorer(RestoreContext context) {
        this.context = context;
        this.backups = new StoredBackups(context);
    }

    /** See {@link RestoreService#plan}. */
    public Status plan(Order order) throws IOException {
        if (running != null && running.done.isDone()) {
            jobWarnings = running.job.warnings();
            running = null; // Its failure belongs to an earlier command.
        }
        Optional<RestoreState> state = state(order);
        List<String> warnings = new ArrayList<>();
        if (order.takeOver() && state.isPresent() && !state.get().takenOver()) {
            backups.newerThan(state.get())
                    .ifPresent(newer ->
                            warnings.add(
                                    "cluster %s wrote a newer backup at %s, so it may still be running and may have newer records: its objects stay until you release it"
                                            .formatted(
                                                    newer.cluster(), StoredBackups.timeOf(newer))));
        }
        if (state.isPresent() && state.get().finished()) {
            warnings.addAll(jobWarnings);
            return loading(state.get(), warnings);
        }
        StoredBackups.Found found = find(order, state);
        RestorePlan plan = new RestorePlan(found, order, context);
        List<TopicImage> topics = plan.topics();
        new RestoreJob(context, plan)
                .rehearse(topics.subList(0, Math.min(topics.size(), MOST_REHEARSED)));
        warnings.addAll(plan.warnings(context.log().image()));
        warnings.addAll(new RestoreClaim(context, found, plan).warnings());
        long nowMs = context.clock().millis();
        Status status =
                status(
                        plan,
                        state.isPresent() ? Phase.CREATING : Phase.PLANNED,
                        topics.stream()
                                .flatMap(topic -> context.log().image().topic(topic.id()).stream())
                                .mapToInt(topic -> topic.partitions().size())
                                .sum(),
                        topics.stream().map(topic -> plan.describe(topic, nowMs)).toList(),
                        warnings);
        // A running job occupies the workers.
        return running == null
                ? checked(status, plan, order)
                : status.checked(plan.partitions(), 0, List.of());
    }

    private Status checked(Status status, RestorePlan plan, Order order) {
        ObjectCheck check =
                unfinishedCheck != null && unfinishedCheck.isContinuedBy(plan, order)
                        ? unfinishedCheck
                        : new ObjectCheck(context, plan, order);
        unfinishedCheck = null;
        check.advance();
        if (check.unchecked() > 0) {
            unfinishedCheck = check;
        }
        return status.checked(check.unchecked(), check.incomplete(), check.problems());
    }

    /** See {@link RestoreService#advance}. A job's failure is reported once, and ends the job. */
    public Status advance(Order order) throws IOException {
        Running present = running;
        if (present != null && present.done.isDone()) {
            running = null;
            jobWarnings = present.job.warnings();
            present.done.join();
        }
        Optional<RestoreState> state = state(order);
        if (state.isPresent() && state.get().finished()) {
            return loading(
                    order.takeOver() ? takeOver(state.get()) : state.get(),
                    present == null ? jobWarnings : present.job.warnings());
        }
        if (running == null) {
            unfinishedCheck = null;
            StoredBackups.Found found = find(order, state);
            RestorePlan plan = new RestorePlan(found, order, context);
            RestoreJob job = new RestoreJob(context, plan);
            job.rehearse(List.of()); // A cluster that is not empty must leave no claim.
            new RestoreClaim(context, found, plan).store();
            running =
                    new Running(
                            job,
                            CompletableFuture.runAsync(job::run, context.workers())
                                    .thenRun(this::finishClaim));
        }
        RestoreJob job = running.job;
        requireSame(order, job.plan().backup().cluster(), job.plan().backup().index());
        return status(job.plan(), Phase.CREATING, job.completed(), List.of(), List.of());
    }

    private Optional<RestoreState> state(Order order) {
        context.log().barrier().join();
        Optional<RestoreState> state = context.log().image().remote().restore();
        state.ifPresent(begun -> requireSame(order, begun.source(), begun.backupIndex()));
        return state;
    }

    private void requireSame(Order order, String source, long backupIndex) {
        if (!StoredBackups.namedCluster(order.from(), context.storeUrl())
                        .orElse(source)
                        .equals(source)
                || order.backupIndex().orElse(backupIndex) != backupIndex) {
            throw new MlogException(
                    ErrorCode.POLICY_VIOLATION,
                    "this cluster is restored from backup %d of cluster %s: to restore another backup, start a new cluster with empty data directories"
                            .formatted(backupIndex, source));
        }
    }

    private StoredBackups.Found find(Order order, Optional<RestoreState> state) throws IOException {
        return state.isPresent()
                ? backups.again(state.get())
                : backups.find(order.from(), order.backupIndex());
    }

    private void finishClaim() {
        try {
            new ClaimFiles(context.objects().store(), context.objects().cluster()).finish();
        } catch (IOException failure) {
            // The collector repeats it. Until then, the source also keeps the restored backup.
        }
    }

    private RestoreState takeOver(RestoreState state) {
        if (!state.takenOver()) {
            MetadataCommand command =
                    new MetadataCommand.Restore(
                            state.source(),
                            state.backupIndex(),
                            List.of(new RestoreStep.TakeOver()));
            RestoreJob.accept(context.log().submit(command).join());
        }
        return state.asTakenOver();
    }

    private Status status(
            RestorePlan plan,
            Phase phase,
            int completed,
            List<RestoreService.Topic> topics,
            List<String> warnings) {
        return new Status(
                plan.backup().cluster(),
                plan.backup().index(),
                ageMs(plan.backup().timeMs()),
                phase,
                plan.partitions(),
                completed,
                false,
                topics,
                warnings,
                0,
                0);
    }

    private Status loading(RestoreState state, List<String> warnings) {
        MetadataImage image = context.log().image();
        int partitions =
                image.topicsByName().values().stream()
                        .mapToInt(topic -> topic.partitions().size())
                        .sum();
        RestoreService.Served served = context.leaders().served();
        List<String> all = new ArrayList<>(warnings);
        all.addAll(served.problems());
        return new Status(
                state.source(),
                state.backupIndex(),
                ageMs(state.backupTimeMs()),
                served.partitions() >= partitions ? Phase.DONE : Phase.LOADING,
                partitions,
                Math.min(partitions, served.partitions()),
                state.takenOver(),
                List.of(),
                all,
                0,
                0);
    }

    private long ageMs(long timeMs) {
        return Math.max(0, context.clock().millis() - timeMs);
    }
}
