package io.mlog.console;

import io.mlog.client.Inspector;
import io.mlog.client.LagEstimate;
import io.mlog.client.why.GroupLag;
import io.mlog.protocol.Finding;
import io.mlog.services.GroupListing;
import io.mlog.services.Pages.FindingKind;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Counts the findings about groups for the broker's metrics, a few groups at a time. Blocks. */
final class GroupFindingCounts {
    private static final int MAX_EXAMINED = 1000;
    private static final int AT_ONCE = 50;

    private GroupFindingCounts() {}

    /** The groups that were not examined count as notes with the cause GROUPS_UNKNOWN. */
    static Map<FindingKind, Integer> of(Inspector inspector) {
        List<LagEstimate> all = inspector.estimateLags(Optional.empty(), true);
        // Describing an unloaded group would load it.
        List<String> chosen =
                all.stream()
                        .filter(each -> !each.group().state().equals(GroupListing.UNLOADED))
                        .sorted(LagEstimate.mostSuspiciousFirst())
                        .limit(MAX_EXAMINED)
                        .map(each -> each.group().group())
                        .toList();
        Map<FindingKind, Integer> counts = new HashMap<>();
        int unexamined = all.size();
        for (int from = 0; from < chosen.size(); from += AT_ONCE) {
            Set<String> some =
                    Set.copyOf(chosen.subList(from, Math.min(chosen.size(), from + AT_ONCE)));
            for (GroupLag lag : inspector.lags(group -> some.contains(group.group()))) {
                unexamined--;
                lag.findings()
                        .forEach(each ->
                                counts.merge(
                                        new FindingKind(each.cause(), each.level()),
                                        1,
                                        Integer::sum));
            }
        }
        counts.put(new FindingKind("GROUPS_UNKNOWN", Finding.NOTE), unexamined);
        return counts;
    }
}
