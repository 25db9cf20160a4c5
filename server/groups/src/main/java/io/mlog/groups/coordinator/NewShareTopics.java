package io.mlog.groups.coordinator;

import io.mlog.groups.embed.ShareStorage;
import io.mlog.groups.journal.GroupJournal;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;

/** Checks the topics that a subscription or an offset reset adds to a share group. Any thread. */
record NewShareTopics(ShareStorage storage, GroupAdmission admission, GroupJournal journal) {
    /**
     * Why the caller may not add one of these topics; empty if allowed. A topic that does not exist
     * yet counts too. Throws Kafka's exception if the group is not loaded here.
     */
    Optional<String> denial(CallerContext caller, String group, Collection<String> topics) {
        Set<String> present =
                Set.copyOf(admission.ledgerOf(group).sharePartitions(group).topics().values());
        Optional<String> denial =
                topics.stream()
                        .filter(topic -> !present.contains(topic))
                        .flatMap(topic ->
                                storage.denialOfNewTopic(caller.access(), group, topic).stream())
                        .findFirst();
        denial.ifPresent(reason -> journal.topicDenied(group, reason));
        return denial;
    }
}
