package io.mlog.admin.why;

import io.mlog.model.FindingCause;
import io.mlog.model.Remedy;
import io.mlog.protocol.Diagnosis;
import io.mlog.protocol.Finding;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * One cause of trouble in a share group, for all the partitions that it affects.
 *
 * @param reason a clause that does not start with a name and has no full stop
 * @param details further sentences, such as the remedy
 * @param remedies the commands of those sentences, unless they need a decision
 */
record ShareCause(
        String level,
        FindingCause code,
        int partitions,
        String reason,
        List<String> details,
        List<Remedy> remedies) {
    private static final List<String> LEVELS =
            List.of(Finding.PROBLEM, Finding.WARNING, Finding.NOTE);

    /** The causes, most severe first. */
    static List<ShareCause> of(GroupLag lag, ShareProgress share) {
        return Stream.concat(
                        ShareFailures.causes(lag.group(), share).stream(),
                        ShareBacklog.causes(lag, share).stream())
                .sorted(Comparator.comparingInt(cause -> LEVELS.indexOf(cause.level())))
                .toList();
    }

    Diagnosis diagnosis(String group) {
        // Records are being lost, so the overview shows the command too.
        String remedy = code == FindingCause.DEAD_LETTER_TOPIC ? " " + details.get(0) : "";
        return new Diagnosis(
                Finding.of(
                        level,
                        code,
                        "group",
                        group,
                        partitions,
                        "%s: %s.%s".formatted(group, reason, remedy)),
                remedies);
    }
}
