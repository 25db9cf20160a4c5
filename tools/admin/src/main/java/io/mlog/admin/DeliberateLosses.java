package io.mlog.admin;

import io.mlog.admin.why.GroupLag;
import io.mlog.admin.why.ShareProgress;
import io.mlog.client.ClusterCaller;
import io.mlog.client.LiveNodes;
import io.mlog.model.FindingCause;
import io.mlog.model.MlogException;
import io.mlog.model.Operation;
import io.mlog.model.ReplayGroups;
import io.mlog.model.ResourceType;
import io.mlog.protocol.AcceptLoss;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Accepts the losses of share groups: deleted jobs, and deleted dead letters. Blocks; one use. */
final class DeliberateLosses {
    private final ClusterCaller caller;
    private final LiveNodes nodes;

    DeliberateLosses(ClusterCaller caller, LiveNodes nodes) {
        this.caller = caller;
        this.nodes = nodes;
    }

    /** Returns whether the group had such a finding. */
    boolean accept(String group, boolean unreadable) {
        boolean found = acceptAtBrokers(group, unreadable);
        Optional<String> topic =
                unreadable
                        ? Optional.empty()
                        : shareGroups(group::equals).stream()
                                .flatMap(lag -> deadLetterTopic(lag).stream())
                                .findFirst();
        return topic.filter(name -> acceptDeadLetters(group, name)).isPresent() || found;
    }

    <T> T around(String topic, Supplier<T> deletion) {
        List<Runnable> acceptances = List.of();
        try {
            acceptances = acceptances(topic);
        } catch (MlogException unknown) {
            // The deletion must stay possible, and its loss is then reported.
        }
        T result = deletion.get();
        for (Runnable acceptance : acceptances) {
            try {
                acceptance.run();
            } catch (MlogException rejected) {
                // The finding names the command that accepts the loss.
            }
        }
        return result;
    }

    private List<Runnable> acceptances(String topic) {
        List<Runnable> all = new ArrayList<>();
        for (GroupLag lag :
                shareGroups(group -> nodes.may(Operation.DESCRIBE, ResourceType.GROUP, group))) {
            String group = lag.group().group();
            boolean reads =
                    lag.lags().keySet().stream()
                            .anyMatch(partition -> partition.topic().equals(topic));
            if (reads
                    && nodes.may(Operation.DELETE, ResourceType.GROUP, group)
                    && !hasLostJobs(group)) {
                all.add(() -> {
                    // A description makes the leaders notice the deletion.
                    new GroupLags(caller, nodes).one(group);
                    acceptAtBrokers(group, false);
                });
            }
            if (deadLetterTopic(lag).equals(Optional.of(topic))
                    && new DeadLetterCounts(caller, nodes)
                            .of(List.of(lag)).values().stream()
                                    .allMatch(each ->
                                            each.deleted() == 0
                                                    && each.accuracy()
                                                            != PendingDeadLetters.Accuracy
                                                                    .UNKNOWN)) {
                all.add(() -> acceptDeadLetters(group, topic));
            }
        }
        return all;
    }

    private List<GroupLag> shareGroups(Predicate<String> wanted) {
        return new GroupLags(caller, nodes)
                .all(each -> each.groupType().equals("share") && wanted.test(each.group()));
    }

    private static Optional<String> deadLetterTopic(GroupLag lag) {
        return lag.share().flatMap(ShareProgress::deadLetterTopic).map(String::strip);
    }

    private boolean hasLostJobs(String group) {
        return ClusterFindings.ofGroup(nodes, group).stream()
                .anyMatch(each ->
                        each.finding().cause().equals(FindingCause.DELETED_BEFORE_DELIVERY.name()));
    }

    boolean acceptDeadLetters(String group, String topic) {
        return nodes.may(Operation.READ, ResourceType.GROUP, ReplayGroups.of(group))
                && new DeadLetterCounts(caller, nodes).acceptLoss(group, topic);
    }

    private boolean acceptAtBrokers(String group, boolean unreadable) {
        boolean found = false;
        for (var node : nodes.members()) {
            if (node.state().equals("up")) {
                found |= nodes.ask(node, new AcceptLoss.Request(group, unreadable)).found();
            }
        }
        return found;
    }
}
