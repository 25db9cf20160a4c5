package io.mlog.simulation;

import java.util.List;
import java.util.stream.Stream;

/**
 * A mistake planted in the product: in a copy of one of its sources one text, which is there
 * exactly once, is replaced by another.
 *
 * @param name what is wrong then
 * @param source path below the project's root
 * @param story the one of {@link Scenarios} that must catch it
 * @param mostSeeds of how many random runs one must catch it
 */
record Mutant(
        String name, String source, String text, String replacement, String story, int mostSeeds) {
    private static final String CORE = "server/core/src/main/java/io/mlog/core/";
    private static final String PARTITION = "server/partitions/src/main/java/io/mlog/partitions/";
    private static final String TRANSACTIONS =
            "server/transactions/src/main/java/io/mlog/transactions/";
    private static final String STORAGE = "server/storage/src/main/java/io/mlog/storage/";

    /** Other rules hold too, no run of a seed waits so long, or too much must meet. */
    static final int NEVER = 0;

    private static final List<Mutant> WITHOUT_TIERING =
            List.of(
                    new Mutant(
                            "ack before fsync",
                            PARTITION + "LeaderReplica.java",
                            "replica.highWatermark().value() >= endOffset);",
                            "true);",
                            "nothing is committed before the leader's disk has it",
                            20),
                    new Mutant(
                            "high watermark from the committed ISR only",
                            CORE + "replication/FollowerProgress.java",
                            "return committed || proposed || eligible;",
                            "return committed || eligible;",
                            "a member that the leader does not know of yet counts",
                            3000),
                    new Mutant(
                            "no compare-and-set",
                            CORE + "metadata/IsrDecider.java",
                            "if (proposal.partitionEpoch() != now.partitionEpoch()) {",
                            "if (proposal.partitionEpoch() < 0) {",
                            "a proposal overtaken by another changes nothing",
                            3000),
                    new Mutant(
                            "truncate to the high watermark",
                            PARTITION + "FollowerReplica.java",
                            "        return FollowerRules.truncationPoint(",
                            "        if (leaderEnd.offset() >= 0) return replica.highWatermark().value();\n"
                                    + "        return FollowerRules.truncationPoint(",
                            "a follower is cut where the logs part",
                            3000),
                    new Mutant(
                            "stale fetch response accepted",
                            CORE + "replication/FollowerRules.java",
                            "return requestLeader == leaderId",
                            "return true || requestLeader == leaderId",
                            "an answer of a former leader comes late",
                            NEVER),
                    new Mutant(
                            "high watermark moves with too few in sync",
                            CORE + "replication/LeaderState.java",
                            "if (!enoughReplicas()) {",
                            "if (view.minIsr() < 0) {",
                            "one in sync commits nothing where two must be",
                            300),
                    new Mutant(
                            "epoch not checked",
                            PARTITION + "ReplicaReader.java",
                            "if (leaderEpoch != role.leaderEpoch()) {",
                            "if (leaderEpoch < -1) {",
                            "a fetch in a former leader epoch says nothing",
                            NEVER),
                    new Mutant(
                            "leader's appended offset counted as replicated",
                            CORE + "replication/HighWatermark.java",
                            "return this == GROUP ? flushedOffset : logEndOffset;",
                            "return logEndOffset;",
                            "a new leader's tail counts when its disk has it",
                            300),
                    new Mutant(
                            "follower fetches before its flush",
                            PARTITION + "FollowerReplica.java",
                            "return paused || restarting || corrupt || !replica.isDurable()",
                            "return paused || restarting",
                            "a follower asks on when its disk has what it got",
                            20),
                    new Mutant(
                            "leader epoch used again after a restart",
                            CORE + "metadata/FencingDecider.java",
                            "LiveBrokers live = new LiveBrokers(image, present);",
                            "LiveBrokers live = new LiveBrokers(image);",
                            "a leader that restarts has another leader epoch",
                            3000),
                    new Mutant(
                            "recovered tail counted as flushed unsynced",
                            STORAGE + "LogOpener.java",
                            "                recovered.fsync();",
                            "",
                            "a tail that was recovered is on disk",
                            3000),
                    new Mutant(
                            "journal space reused before the segment is flushed",
                            STORAGE + "journal/JournalCheckpointer.java",
                            "log.flushSegments();",
                            "log.entries();",
                            "records survive a power loss after the journal has wrapped around",
                            1000),
                    new Mutant(
                            "journal replayed across a truncation",
                            STORAGE + "journal/JournalReader.java",
                            "!state.discards(entry.name(), entry.roundAddress())",
                            "true",
                            "truncated records are not replayed over newer ones",
                            3000),
                    new Mutant(
                            "stale journal entry accepted",
                            STORAGE + "journal/JournalReader.java",
                            "round.address() == address ? round : null",
                            "round",
                            "records survive a power loss after the journal has wrapped around",
                            1000),
                    new Mutant(
                            "journal round acknowledged before its fsync",
                            STORAGE + "journal/JournalRound.java",
                            "ring.force();",
                            "if (isEmpty()) ring.force();",
                            "records survive a power loss after the journal has wrapped around",
                            1000),
                    new Mutant(
                            "a log that waits for disk space reported as unusable",
                            "server/broker/src/main/java/io/mlog/broker/disk/DiskPartitionStore.java",
                            "log != null && log.lacksSpace()",
                            "false",
                            "an election waits for a log whose replay needs disk space",
                            NEVER),
                    new Mutant(
                            "timed-out ISR proposal forgotten",
                            CORE + "replication/FollowerProgress.java",
                            "proposed |= isMember;",
                            "proposed = isMember;",
                            "a proposal that nobody answered counts on",
                            3000),
                    new Mutant(
                            "old image obeyed after a restart",
                            "server/broker/src/main/java/io/mlog/broker/topics/PartitionViewFactory.java",
                            "return registered != null && registered.bootEpoch() == self.bootEpoch();",
                            "return true;",
                            "metadata of before the restart is not obeyed",
                            300),
                    new Mutant(
                            "lower high watermark told after an election",
                            CORE + "replication/LeaderState.java",
                            "return highWatermark.value() >= epochStart;",
                            "return true;",
                            "a new leader tells no lower high watermark",
                            3000),
                    new Mutant(
                            "the last to come back leads, whatever its log holds",
                            CORE + "metadata/PartitionDraft.java",
                            "return (inherited || !before.hasLeader()) && !eligible.isEmpty();",
                            "return false;",
                            "after the death of all the longest log leads",
                            3000),
                    new Mutant(
                            "committed without one that may lead again",
                            CORE + "replication/FollowerProgress.java",
                            "return committed || proposed || eligible;",
                            "return committed || proposed;",
                            "who has left counts until the metadata lets it go",
                            3000),
                    new Mutant(
                            "a copy on another disk counts",
                            CORE + "metadata/PartitionDraft.java",
                            "if (!earlier.equals(present)) {",
                            "if (earlier.isEmpty()) {",
                            "an empty disk leads nothing",
                            3000),
                    new Mutant(
                            "whoever is missing is waited for",
                            CORE + "controller/ElectionWait.java",
                            ">= waitMs",
                            "< 0",
                            "one that stays dead is not waited for for ever",
                            NEVER),
                    new Mutant(
                            "deletion acknowledged without the followers",
                            CORE + "replication/LeaderState.java",
                            "lowest = Math.min(lowest, each.logStartOffset());",
                            "",
                            "deleted records stay deleted under the next leader",
                            300),
                    new Mutant(
                            "log start offset counted before it is on disk",
                            STORAGE + "log/LogLifecycle.java",
                            "return durableLogStartOffset;",
                            "return log.startOffset();",
                            "deleted records stay deleted after a power loss",
                            300),
                    new Mutant(
                            "ISR joined with deleted records",
                            CORE + "replication/FollowerProgress.java",
                            " && logStartOffset >= joinLogStart",
                            "",
                            "a replica joins the ISR without deleted records",
                            NEVER),
                    new Mutant(
                            "an emptied log reports no epoch",
                            "server/broker/src/main/java/io/mlog/broker/topics/LogReports.java",
                            " || epoch <= leaderEpoch",
                            "",
                            "a log whose records are all deleted is the longest",
                            3000),
                    new Mutant(
                            "reads are not verified",
                            STORAGE + "log/LogReader.java",
                            "mayBlock && !segment.needsCheck(from.position(), to.position())",
                            "to.position() > 0",
                            "replicas that are corrupt at different offsets repair each other",
                            100),
                    new Mutant(
                            "corrupt batches are not repaired",
                            STORAGE + "log/Copies.java",
                            "if (!batches.hasRemaining()) {",
                            "if (batches.limit() >= 0) {",
                            "replicas that are corrupt at different offsets repair each other",
                            100),
                    new Mutant(
                            "a marker forgotten at a cut",
                            STORAGE + "log/PartitionLog.java",
                            ".run(log.segments().list(), logStartOffset(), producers)",
                            ".run(log.segments().list(), logStartOffset(), ProducerState.NONE)",
                            "a marker that is cut ends nothing",
                            1000),
                    new Mutant(
                            "a guard that no marker breaks",
                            CORE + "producer/TransactionGuards.java",
                            "guards.remove(marker.producerId());",
                            "",
                            "a marker overtakes the answer about a first batch",
                            3000),
                    new Mutant(
                            "the high watermark as last stable offset",
                            PARTITION + "ReplicaState.java",
                            "long stable = producers.advance(value);",
                            "long stable = value;",
                            "an open transaction holds readers back until its time is over",
                            1000),
                    new Mutant(
                            "stable before the marker is committed",
                            CORE + "producer/UnstableOffsets.java",
                            "ended.getFirst().markerOffset < highWatermark",
                            "true",
                            "a marker that is cut ends nothing",
                            1000),
                    new Mutant(
                            "aborts sought in one segment only",
                            STORAGE + "log/AbortSearch.java",
                            "open = own.open(to);",
                            "",
                            "an abort in a later segment hides its batches",
                            1000),
                    new Mutant(
                            "COMPLETE before all markers",
                            TRANSACTIONS + "MarkerDelivery.java",
                            "missing.remove(marker);",
                            "missing.clear();",
                            "the next coordinator sends the marker that is missing",
                            1000),
                    new Mutant(
                            "a new coordinator sends no markers",
                            TRANSACTIONS + "TransactionRunner.java",
                            "machine.open().forEach(this::pursue);",
                            "machine.open().stream().filter(t -> !t.state().isPrepared()).forEach(this::pursue);",
                            "the next coordinator sends the marker that is missing",
                            1000),
                    new Mutant(
                            "an answer before the record is committed",
                            TRANSACTIONS + "StateLog.java",
                            "builder.build()), whenCommitted));",
                            "builder.build()) * 0, whenCommitted)); context.execute(() -> committed(0));",
                            "a commit that only its coordinator has is not told",
                            1000),
                    new Mutant(
                            "a late marker written again",
                            TRANSACTIONS + "MarkerWriter.java",
                            "known.covers(next.marker)",
                            "false",
                            "a late marker leaves the next transaction alone",
                            1000),
                    new Mutant(
                            "a former coordinator asked",
                            TRANSACTIONS + "CoordinatorQuestions.java",
                            ">= leastCoordinatorEpoch",
                            ">= 0",
                            "a former coordinator confirms no batch",
                            NEVER));

    /** All that must be caught. */
    static final List<Mutant> ALL =
            Stream.of(WITHOUT_TIERING, TierMutants.all(), LinkMutants.all())
                    .flatMap(List::stream)
                    .toList();

    /** The seed of its random run with that number. */
    long seed(long run) {
        if (LinkScenarios.all().containsKey(story)) {
            return Simulation.FIRST_LINK_SEED + run;
        }
        long distance =
                TierScenarios.all().containsKey(story) ? Simulation.FIRST_TIERING_SEED + run : run;
        boolean transactions =
                TransactionScenarios.all().containsKey(story)
                        || story.equals(TierScenarios.TRANSACTION);
        return transactions ? -distance : distance;
    }
}
