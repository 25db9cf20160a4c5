package io.mlog.core.metadata;

import io.mlog.core.metadata.command.MetadataCommand.ElectLeaders;
import io.mlog.core.metadata.command.MetadataCommand.Election;
import io.mlog.core.metadata.image.KeySettings;
import io.mlog.core.metadata.image.LiveBrokers;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Decides elections that an operator asked for. */
final class ElectionDecider {
    private ElectionDecider() {}

    static Decision elect(MetadataImage image, ElectLeaders command) {
        if (command.election() == Election.LONGEST_LOG) {
            LevelDecider.require(image, MetadataLevel.LONGEST_LOG_LEADS);
        }
        return command.partitions().isEmpty()
                ? electAny(image, command)
                : electGiven(image, command);
    }

    private static Decision electGiven(MetadataImage image, ElectLeaders command) {
        PartitionBatch.checkSize(command.partitions().size());
        LiveBrokers live = new LiveBrokers(image);
        Set<TopicPartition> seen = new HashSet<>();
        PartitionResultsDraft results = new PartitionResultsDraft();
        for (TopicPartition name : command.partitions()) {
            results.add(() -> {
                TopicImage topic = TopicDecider.existing(image, name.topic());
                PartitionImage partition = PartitionBatch.partitionOf(topic, name.partition());
                if (!seen.add(name)) {
                    throw PartitionBatch.namedTwice(topic, name.partition());
                }
                PartitionDraft draft = new PartitionDraft(image, topic, partition);
                elect(image, command.election(), draft, live);
                return draft;
            });
        }
        return results.decision();
    }

    private static Decision electAny(MetadataImage image, ElectLeaders command) {
        PartitionBatch.checkSize(command.atMost());
        LiveBrokers live = new LiveBrokers(image);
        PartitionResultsDraft results = new PartitionResultsDraft();
        int changed = 0;
        for (TopicImage topic : image.topicsInOrder()) {
            if (command.election() == Election.UNCLEAN
                    && KeySettings.of(image, topic).forbidsUncleanElections()) {
                continue;
            }
            for (PartitionImage partition : topic.partitions()) {
                if (changed < command.atMost()
                        && isDue(image, command.election(), partition, live)) {
                    PartitionDraft draft = new PartitionDraft(image, topic, partition);
                    elect(image, command.election(), draft, live);
                    results.add(draft);
                    changed++;
                }
            }
        }
        return results.decision();
    }

    private static boolean isDue(
            MetadataImage image, Election election, PartitionImage partition, LiveBrokers live) {
        return switch (election) {
            case PREFERRED -> {
                int preferred = partition.replicas().getFirst();
                yield partition.hasLeader()
                        && partition.leader() != preferred
                        && partition.isr().contains(preferred)
                        && live.isActive(preferred);
            }
            case UNCLEAN ->
                    !partition.hasLeader()
                            && (image.level() < MetadataLevel.LONGEST_LOG_LEADS
                                    ? partition.replicas().stream().anyMatch(live::isActive)
                                    : partition.logs().stream().anyMatch(log -> log.canLead(live)));
            case LONGEST_LOG -> partition.hasCandidate(live);
        };
    }

    private static void elect(
            MetadataImage image, Election election, PartitionDraft draft, LiveBrokers live) {
        boolean due = isDue(image, election, draft.before(), live);
        switch (election) {
            case PREFERRED -> electPreferred(draft, due, live);
            case UNCLEAN -> {
                KeyRules.checkUncleanElection(
                        image, TopicDecider.existing(image, draft.name().topic()));
                checkNobodyLeads(draft);
                checkSomebodyCan(draft, due, draft.before().replicas());
                draft.electUncleanly(live);
            }
            case LONGEST_LOG -> {
                checkNobodyLeads(draft);
                checkSomebodyCan(draft, due, draft.before().lastSet());
                draft.electLongestLog(live);
            }
        }
    }

    private static void electPreferred(PartitionDraft draft, boolean due, LiveBrokers live) {
        PartitionImage partition = draft.before();
        int preferred = partition.replicas().getFirst();
        if (partition.leader() == preferred) {
            throw new MlogException(
                    ErrorCode.ELECTION_NOT_NEEDED,
                    "%s is already led by its preferred leader, broker %d"
                            .formatted(draft.name(), preferred));
        }
        if (!due) {
            throw new MlogException(
                    ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE,
                    "the preferred leader of %s, broker %d, is %s; the ISR is %s"
                            .formatted(
                                    draft.name(),
                                    preferred,
                                    live.isActive(preferred)
                                            ? "not in sync"
                                            : "fenced or shutting down",
                                    partition.isr()));
        }
        draft.lead(preferred);
    }

    private static void checkNobodyLeads(PartitionDraft draft) {
        if (draft.before().hasLeader()) {
            throw new MlogException(
                    ErrorCode.ELECTION_NOT_NEEDED,
                    "%s is already led by broker %d"
                            .formatted(draft.name(), draft.before().leader()));
        }
    }

    private static void checkSomebodyCan(
            PartitionDraft draft, boolean due, List<Integer> candidates) {
        if (!due) {
            throw new MlogException(
                    ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE,
                    "none of the replicas %s of %s is online with a usable log"
                            .formatted(candidates, draft.name()));
        }
    }
}
