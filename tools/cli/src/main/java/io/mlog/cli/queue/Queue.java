package io.mlog.cli.queue;

import io.mlog.admin.GroupList;
import io.mlog.admin.Inspector;
import io.mlog.admin.why.GroupLag;
import io.mlog.admin.why.ShareProgress;
import io.mlog.client.AdminClient;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.protocol.ListGroups;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** A share group with its progress. */
record Queue(GroupLag lag, ShareProgress share) {
    /** The queues that the client may see, sorted by group. */
    static GroupList<Queue> all(AdminClient admin) {
        GroupList<GroupLag> list = new Inspector(admin).listLags(Queue::isShareGroup);
        return new GroupList<>(of(list.groups()), list.gaps());
    }

    /** Empty only if the queue is known not to exist. */
    static Optional<Queue> named(AdminClient admin, String group) {
        GroupList<GroupLag> list =
                new Inspector(admin)
                        .listLags(each -> isShareGroup(each) && each.group().equals(group));
        if (list.groups().isEmpty() && !list.gaps().isEmpty()) {
            // Unlike a list, a request for one group needs only that group's coordinator.
            try {
                return of(List.of(new Inspector(admin).lag(group))).stream().findFirst();
            } catch (MlogException e) {
                if (e.code() != ErrorCode.GROUP_ID_NOT_FOUND) {
                    throw e;
                }
            }
        }
        return of(list.groups()).stream().findFirst();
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
