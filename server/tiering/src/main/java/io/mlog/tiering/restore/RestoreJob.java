package io.mlog.tiering.restore;

import io.mlog.core.metadata.MetadataMachine;
import io.mlog.core.metadata.codec.CommandCodec;
import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.command.RestoreStep;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import io.mlog.model.TopicPartition;
import io.mlog.storage.remote.ObjectStore;
import io.mlog.tiering.objects.Loans;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out a {@link RestorePlan}, or the rest of it. It may be interrupted anywhere, and may run
 * on two brokers at once: objects count only when a command refers to them, and the metadata
 * ignores repeated steps. One use; blocks.
 */
final class RestoreJob {
    private static final Logger LOG = LoggerFactory.getLogger(RestoreJob.class);

    /** Small topics share a command, and so have their partitions written in parallel. */
    private static final int TOPICS_AT_ONCE = 50;

    private static final int COMMAND_BYTES = 64 << 10;
    private static final int MAX_TOPIC_BYTES = 800 << 10;
    private static final int ATTEMPTS = 3;

    private final RestoreContext context;
    private final RestorePlan plan;
    private final AtomicInteger completed = new AtomicInteger();
    private final PartialTransactions partial = new PartialTransactions();

    RestoreJob(RestoreContext context, RestorePlan plan) {
        this.context = context;
        this.plan = plan;
    }

    RestorePlan plan() {
        return plan;
    }

    /** What the restored logs show about transactions. Any thread. */
    List<String> warnings() {
        return partial.warnings();
    }

    /** The number of partitions whose remote log is written. Any thread. */
    int completed() {
        return completed.get();
    }

    /**
     * Fails as the commands would, without changing anything: if the cluster is not empty, or if
     * these topics exceed its limits or its memory.
     */
    void rehearse(List<TopicImage> topics) {
        MetadataImage image = context.log().image();
        List<RestoreStep> steps = new ArrayList<>(List.of(begin(image)));
        topics.forEach(topic -> steps.add(withoutLogs(topic)));
        accept(MetadataMachine.preview(image, plan.command(steps), context.log().admission()));
    }

    void run() {
        rehearse(plan.topics());
        submit(plan.command(List.of(begin(context.log().image()))));
        LOG.info("restoring the cluster from the backup {}", plan.backup().key());
        copyLoans();
        MetadataImage image = context.log().image();
        submit(plan.raiseSchemaIds());
        if (plan.backsUpAllTopics() && image.level() >= MetadataLevel.TOPIC_BACKUPS) {
            submit(new MetadataCommand.BackUpAllTopics());
        }
        RestoredSettings.access(plan.access(), image.access()).forEach(this::submit);
        RestoredSettings.configs(plan.configs(), image).forEach(this::submit);
        List<TopicImage> group = new ArrayList<>();
        int bytes = 0;
        for (TopicImage topic : plan.topics()) {
            int more = CommandCodec.encode(plan.command(List.of(withoutLogs(topic)))).length;
            if (group.size() == TOPICS_AT_ONCE
                    || (!group.isEmpty() && bytes + more > COMMAND_BYTES)) {
                submit(plan.command(creations(group)));
                group.clear();
                bytes = 0;
            }
            group.add(topic);
            bytes += more;
        }
        // The last topic has the groups, which must not be usable before the end.
        List<RestoreStep> last = new ArrayList<>(creations(group));
        last.add(new RestoreStep.Finish());
        warnings().forEach(warning -> LOG.warn("{}", warning));
        submit(plan.command(last));
        LOG.info("all topics of cluster {} are restored", plan.backup().cluster());
    }

    /** The restored manifests list the same borrowed objects as the source's. */
    private void copyLoans() {
        Set<TopicId> ids = plan.topics().stream().map(TopicImage::id).collect(Collectors.toSet());
        try {
            ObjectStore store = context.objects().store();
            for (Loans.Loan loan : Loans.of(store, plan.backup().cluster()).all()) {
                if (ids.contains(loan.borrower())) {
                    loan.store(store, context.objects().cluster());
                }
            }
        } catch (IOException failure) {
            throw new MlogException(
                    ErrorCode.UNKNOWN_SERVER_ERROR,
                    "the remote store has failed (%s): run the command again when it works"
                            .formatted(failure.getMessage()));
        }
    }

    /** The registry creates its topic before it knows whether it will store a schema. */
    private RestoreStep begin(MetadataImage image) {
        List<TopicId> unused =
                image.topic(context.settings().schemasTopic()).stream()
                        .filter(topic ->
                                image.remote().restore().isEmpty()
                                        && context.leaders().isUnused(topic))
                        .map(TopicImage::id)
                        .toList();
        return plan.begin(unused);
    }

    private RestoreStep withoutLogs(TopicImage topic) {
        return plan.creation(topic, Collections.nCopies(topic.partitions().size(), RemoteLog.NONE));
    }

    private List<RestoreStep> creations(List<TopicImage> topics) {
        List<TopicImage> missing = new ArrayList<>();
        List<RemoteLog[]> logs = new ArrayList<>();
        Queue<Runnable> work = new ConcurrentLinkedQueue<>();
        for (TopicImage topic : topics) {
            if (context.log().image().topic(topic.id()).isPresent()) {
                completed.addAndGet(topic.partitions().size());
                topic.partitions()
                        .forEach(each -> work.add(() -> noteProducers(topic, each.partition())));
            } else {
                missing.add(topic);
                logs.add(planLogs(topic, work));
            }
        }
        runAll(work);
        List<RestoreStep> steps = new ArrayList<>();
        for (int i = 0; i < missing.size(); i++) {
            steps.add(creation(missing.get(i), List.of(logs.get(i))));
        }
        return steps;
    }

    /** An interrupted job has created the topic, but has not reported its transactions. */
    private void noteProducers(TopicImage topic, int index) {
        RemoteLog log = plan.logOf(topic, index);
        if (log.isEmpty()) {
            return;
        }
        try {
            TopicIdPartition id = new TopicIdPartition(topic.id(), index);
            partial.note(
                    new TopicPartition(topic.name(), index),
                    context.objects().manifest(plan.backup().cluster(), id, log.version()));
        } catch (IOException unreadable) {
            partial.noteUnreadable();
        }
    }

    /** Gaps that the command's size does not allow are recorded later. */
    private RestoreStep creation(TopicImage topic, List<RemoteLog> logs) {
        RestoreStep step = plan.creation(topic, logs);
        return CommandCodec.encode(plan.command(List.of(step))).length <= MAX_TOPIC_BYTES
                ? step
                : plan.creation(topic, logs.stream().map(log -> log.withGaps(List.of())).toList());
    }

    /** The array that the added work fills. */
    private RemoteLog[] planLogs(TopicImage topic, Queue<Runnable> work) {
        RemoteLog[] logs = new RemoteLog[topic.partitions().size()];
        boolean backedUp = plan.isBackedUp(topic);
        // The schema registry needs the record that its closing object adds.
        boolean late = plan.isUploadedLate(topic) && !plan.isSchemas(topic);
        long gapOffsets = late ? RestoredLog.LONG_GAP_OFFSETS : RemoteLog.GAP_OFFSETS;
        int leaderEpoch = plan.leaderEpochOf(topic);
        for (int i = 0; i < logs.length; i++) {
            int index = i;
            work.add(() -> {
                RemoteLog remote = plan.logOf(topic, index);
                // Before its first upload, a late partition can be at any offset.
                boolean endUnknown = !backedUp || (late && !remote.hasManifest());
                logs[index] =
                        endUnknown
                                ? RestoredLog.emptyAfter(remote)
                                : write(topic, index, leaderEpoch, gapOffsets);
                completed.incrementAndGet();
            });
        }
        return logs;
    }

    private RemoteLog write(TopicImage topic, int index, int leaderEpoch, long gapOffsets) {
        TopicPartition name = new TopicPartition(topic.name(), index);
        RestoredLog log =
                new RestoredLog(
                        context,
                        plan.backup().cluster(),
                        name,
                        new TopicIdPartition(topic.id(), index),
                        plan.logOf(topic, index));
        for (int attempt = 1; ; attempt++) {
            try {
                return log.write(leaderEpoch, gapOffsets, plan.isSchemas(topic), partial);
            } catch (IOException failure) {
                if (attempt == ATTEMPTS) {
                    throw new MlogException(
                            ErrorCode.UNKNOWN_SERVER_ERROR,
                            "%s cannot be restored (%s): run the command again when the remote store works, or add --without-records %s if the objects of this partition are lost"
                                    .formatted(
                                            name,
                                            failure.getMessage(),
                                            LeftOutPartitions.nameOf(name)));
                }
            }
        }
    }

    /** The first failure drops the rest of the work. */
    private void runAll(Queue<Runnable> work) {
        Runnable lane =
                () -> {
                    try {
                        for (Runnable next = work.poll(); next != null; next = work.poll()) {
                            next.run();
                        }
                    } finally {
                        work.clear();
                    }
                };
        CompletableFuture<?>[] lanes =
                new CompletableFuture<?>[Math.min(work.size(), RestoreContext.THREADS - 1)];
        Arrays.setAll(lanes, index -> CompletableFuture.runAsync(lane, context.workers()));
        CompletableFuture.allOf(lanes).join();
    }

    private void submit(MetadataCommand command) {
        accept(context.log().submit(command).join());
    }

    static void accept(CommandResult result) {
        if (result instanceof CommandResult.Refused refused) {
            throw refused.toException();
        }
    }
}
