package io.mlog.simulation;

import java.util.List;

/** The mutants of cluster links. */
final class LinkMutants {
    private static final String RULES = "server/core/src/main/java/io/mlog/core/links/";
    private static final String COPY = RULES + "CopyRules.java";
    private static final String CUTOVER = RULES + "CutoverRules.java";
    private static final String LEADER =
            "server/partitions/src/main/java/io/mlog/partitions/LinkedLeader.java";

    private LinkMutants() {}

    static List<Mutant> all() {
        return List.of(
                new Mutant(
                        "the gap of a failover ends no transaction",
                        "server/partitions/src/main/java/io/mlog/partitions/ReplayedProducers.java",
                        "else if (GapBatch.is(header, at)",
                        "else if (false",
                        LinkScenarios.DELETED,
                        Mutant.NEVER),
                new Mutant(
                        "a hole gets one guessed epoch",
                        COPY,
                        "while (epoch > preceding &&",
                        "while (epoch < 0 &&",
                        LinkScenarios.HOLE,
                        20),
                new Mutant(
                        "only the epoch is compared with the source",
                        COPY,
                        "epochEnd.offset() >= local.offset()",
                        "true",
                        LinkScenarios.DIVERGED,
                        500),
                new Mutant(
                        "an overtaken copy continues",
                        COPY,
                        "return logEnd > 0 &&",
                        "return logEnd < 0 &&",
                        LinkScenarios.OVERTAKEN,
                        Mutant.NEVER),
                new Mutant(
                        "a cutover does not wait for a quiet source",
                        CUTOVER,
                        "fromMs - changedAtMs < quietMs",
                        "false",
                        LinkScenarios.CUTOVER,
                        1000),
                new Mutant(
                        "a cutover ignores open transactions",
                        CUTOVER,
                        "Math.min(ends.sourceStable, ends.stable)",
                        "ends.sourceEnd",
                        LinkScenarios.CUTOVER,
                        1000),
                new Mutant(
                        "a failover aborts no transaction",
                        LEADER,
                        "SavedProducer producer : open",
                        "SavedProducer producer : open.subList(0, 0)",
                        LinkScenarios.FAILOVER,
                        100),
                new Mutant(
                        "a failover ends before its gap is committed",
                        LEADER,
                        "hasFailoverGap() && replica.readableEnd() == end",
                        "hasFailoverGap() || replica.readableEnd() < 0",
                        LinkScenarios.FAILOVER,
                        100));
    }
}
