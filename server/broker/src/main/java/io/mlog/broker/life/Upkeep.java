package io.mlog.broker.life;

import io.mlog.core.controller.ElectionWait;
import io.mlog.core.controller.MissingCopies;
import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.command.MetadataCommand.ElectLeaders;
import io.mlog.core.metadata.command.MetadataCommand.Election;
import io.mlog.core.metadata.command.MetadataCommand.Reassignment;
import io.mlog.core.metadata.command.MetadataLog;
import io.mlog.core.metadata.image.FromImage;
import io.mlog.core.metadata.image.LoweredMinIsr;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.MetadataLimits;
import io.mlog.core.metadata.image.PreferredLeaders;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.Plural;
import io.mlog.model.TopicPartition;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The periodic tasks of the node that leads the metadata:
 *
 * <ul>
 *   <li>the level of the metadata rises once every broker knows a newer one,
 *   <li>a leaderless partition that has waited long enough for the rest of its last in-sync set
 *       gets the longest available log as leader,
 *   <li>the brokers' internal topics get missing replicas when the cluster has grown,
 *   <li>a {@code min.insync.replicas} that mlog has lowered is restored,
 *   <li>preferred leaders return.
 * </ul>
 *
 * At most one command of each kind is pending. Owned by the controller's thread.
 */
final class Upkeep {
    private static final Logger LOG = LoggerFactory.getLogger(Upkeep.class);
    private static final long LOOK_MS = 1000;
    private static final long PREFERRED_MS = 5000;
    private static final long NEXT_ELECTIONS_MS = 500;
    private static final int ELECTIONS_AT_ONCE = 100;

    private final MetadataLog log;
    private final Function<MetadataImage, Optional<MetadataCommand>> upgradeStep;
    private final Executor thread;
    private final ElectionWait wait;
    private final MissingCopies copies;
    private final Set<Duty> underWay = EnumSet.noneOf(Duty.class);
    private final FromImage<List<TopicPartition>> awaiting =
            new FromImage<>(MetadataImage::awaitingTheRest);
    private final FromImage<Boolean> canReturn = new FromImage<>(PreferredLeaders::anyCanReturn);
    private final FromImage<List<TopicImage>> restorable =
            new FromImage<>(LoweredMinIsr::restorable);
    private long lookedMs;
    private long preferredMs;

    private enum Duty {
        LEVEL,
        LONGEST_LOG,
        COPIES,
        MIN_ISR,
        PREFERRED
    }

    /**
     * Starts when this node begins to lead the metadata.
     *
     * @param ownTopicReplicas wanted replicas of partitions of the brokers' internal topics
     * @param upgradeStep see {@link UpgradeHold#nextStep}
     * @param thread runs tasks on the controller's thread
     */
    Upkeep(
            MetadataLog log,
            long electionWaitMs,
            int ownTopicReplicas,
            String schemasTopic,
            Function<MetadataImage, Optional<MetadataCommand>> upgradeStep,
            Executor thread,
            long nowMs) {
        this.log = log;
        this.upgradeStep = upgradeStep;
        this.thread = thread;
        this.wait = new ElectionWait(electionWaitMs);
        this.copies = new MissingCopies(ownTopicReplicas, schemasTopic);
        this.lookedMs = nowMs - LOOK_MS;
        this.preferredMs = nowMs;
    }

    /** Does the due tasks; to be called at least once a second. */
    void look(MetadataImage image, long nowMs) {
        if (image.level() < MetadataLevel.OLDEST) {
            return; // The brokers are starting; see MinimumVersion.
        }
        if (nowMs - lookedMs >= LOOK_MS) {
            lookedMs = nowMs;
            raiseLevel(image);
            electLongestLogs(image, nowMs);
            addCopies(image, nowMs);
            restoreMinIsr(image);
        }
        if (nowMs - preferredMs >= PREFERRED_MS) {
            preferredMs = nowMs;
            if (canReturn.of(image)) {
                submit(
                        Duty.PREFERRED,
                        new ElectLeaders(Election.PREFERRED, List.of(), ELECTIONS_AT_ONCE));
            }
        }
    }

    private void raiseLevel(MetadataImage image) {
        upgradeStep
                .apply(image)
                .ifPresent(step -> {
                    LOG.info(
                            "upgrading the cluster from metadata version {}: {}",
                            image.level(),
                            step);
                    submit(Duty.LEVEL, step);
                });
    }

    private void electLongestLogs(MetadataImage image, long nowMs) {
        List<TopicPartition> over = wait.over(awaiting.of(image), nowMs);
        if (!over.isEmpty() && !underWay.contains(Duty.LONGEST_LOG)) {
            LOG.warn(
                    "electing the replica with the longest available log for {}, because some members of the last ISR did not return within election-wait-ms: {}",
                    Plural.of(over.size(), "partition"),
                    over.stream().limit(10).toList());
            List<TopicPartition> next =
                    over.stream().limit(MetadataLimits.CHANGES_AT_ONCE).toList();
            submit(Duty.LONGEST_LOG, new ElectLeaders(Election.LONGEST_LOG, next, next.size()));
        }
    }

    private void addCopies(MetadataImage image, long nowMs) {
        List<Reassignment> missing = copies.due(image, nowMs);
        if (!missing.isEmpty()) {
            LOG.info(
                    "adding replicas to internal topic partitions: {}",
                    missing.stream().map(Reassignment::partition).toList());
            submit(Duty.COPIES, new MetadataCommand.ResizePartitions(missing));
        }
    }

    private void restoreMinIsr(MetadataImage image) {
        List<TopicImage> topics = restorable.of(image);
        if (!topics.isEmpty() && !underWay.contains(Duty.MIN_ISR)) {
            LOG.info(
                    "restoring the lowered min.insync.replicas of {}, because enough replicas are in sync: {}",
                    Plural.of(topics.size(), "topic"),
                    topics.stream().limit(10).map(TopicImage::name).toList());
            submit(Duty.MIN_ISR, new MetadataCommand.RestoreMinIsr());
        }
    }

    private void submit(Duty duty, MetadataCommand command) {
        if (underWay.add(duty)) {
            log.submit(command)
                    .whenComplete((result, failure) ->
                            thread.execute(() -> answered(duty, result, failure)));
        }
    }

    private void answered(Duty duty, @Nullable CommandResult result, @Nullable Throwable failure) {
        underWay.remove(duty);
        if (failure != null) {
            LOG.debug("controller task {} will be retried: {}", duty, failure.toString());
        } else if (result instanceof CommandResult.Refused refused) {
            LOG.info("controller task {} will be retried: {}", duty, refused.message());
        } else if (duty == Duty.PREFERRED
                && result
                        instanceof
                        CommandResult.Done(_, CommandResult.Outcome.PartitionResults elected)
                && elected.results().size() == ELECTIONS_AT_ONCE) {
            // A broker with thousands of leaderships would otherwise wait for them for minutes.
            preferredMs -= PREFERRED_MS - NEXT_ELECTIONS_MS;
        }
    }
}
