package io.mlog.console;

import io.mlog.admin.Inspector;
import io.mlog.admin.LagEstimate;
import io.mlog.admin.PendingDeadLetters;
import io.mlog.admin.why.GroupLag;
import io.mlog.protocol.Diagnosis;
import io.mlog.protocol.Finding;
import io.mlog.services.groups.GroupListing;
import io.mlog.services.http.Pages.FindingKind;
import io.mlog.services.http.Pages.GroupCounts;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Counts the findings about groups for the broker's metrics, a few groups at a time. Blocks. */
final class GroupFindingCounts {
    private static final int MAX_EXAMINED = 1000;
    private static final int AT_ONCE = 50;

    private GroupFindingCounts() {}

    /** The groups that were not examined count as notes with the cause GROUPS_UNKNOWN. */
    static GroupCounts of(Inspector inspector) {
        List<LagEstimate> all = inspector.estimateLags(Optional.empty(), true).groups();
        // Describing an unloaded group would load it.
        List<String> chosen =
                all.stream()
                        .filter(each -> !each.group().state().equals(GroupListing.UNLOADED))
                        .sorted(LagEstimate.mostSuspiciousFirst())
                        .limit(MAX_EXAMINED)
                        .map(each -> each.group().group())
                        .toList();
        Map<FindingKind, Integer> counts = new HashMap<>();
        Map<String, Long> pending = new TreeMap<>();
        int unexamined = all.size();
        for (int from = 0; from < chosen.size(); from += AT_ONCE) {
            Set<String> some =
                    Set.copyOf(chosen.subList(from, Math.min(chosen.size(), from + AT_ONCE)));
            List<GroupLag> lags = inspector.lags(group -> some.contains(group.group()));
            Map<String, PendingDeadLetters> deadLetters = inspector.deadLetters(lags);
            for (GroupLag lag : lags) {
                unexamined--;
                List<Finding> findings = new ArrayList<>(lag.findings());
                PendingDeadLetters own = deadLetters.get(lag.group().group());
                if (own != null) {
                    findings.addAll(Diagnosis.findings(own.diagnoses(lag)));
                    if (own.accuracy() != PendingDeadLetters.Accuracy.UNKNOWN) {
                        pending.put(lag.group().group(), own.count());
                    }
                }
                findings.forEach(each ->
                        counts.merge(new FindingKind(each.cause(), each.level()), 1, Integer::sum));
            }
        }
        counts.put(new FindingKind("GROUPS_UNKNOWN", Finding.NOTE), unexamined);
        return new GroupCounts(counts, pending);
    }
}
