package io.mlog.cli.queue;

import io.mlog.admin.Inspector;
import io.mlog.admin.why.GroupLag;
import io.mlog.admin.why.ShareProgress;
import io.mlog.client.AdminClient;
import io.mlog.protocol.ListGroups;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** A share group with its progress. */
record Queue(GroupLag lag, ShareProgress share) {
    /** The queues that the client may see, sorted by group. */
    static List<Queue> all(AdminClient admin) {
        return of(new Inspector(admin).lags(Queue::isShareGroup));
    }

    static Optional<Queue> named(AdminClient admin, String group) {
        return of(
                        new Inspector(admin)
                                .lags(each -> isShareGroup(each) && each.group().equals(group)))
                .stream()
                .findFirst();
    }

    static boolean isShareGroup(ListGroups.Group group) {
        return group.groupType().equals("share");
    }

    private static List<Queue> of(List<GroupLag> lags) {
        return lags.stream()
                .flatMap(lag -> lag.share().map(share -> new Queue(lag, share)).stream())
                .sorted(Comparator.comparing(Queue::group))
                .toList();
    }

    String group() {
        return lag.group().group();
    }

    List<String> topics() {
        return share.partitions().stream()
                .map(each -> each.partition().topic())
                .distinct()
                .toList();
    }
}
