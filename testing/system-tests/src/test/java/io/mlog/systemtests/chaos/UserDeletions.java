package io.mlog.systemtests.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.TopicId;
import io.mlog.protocol.DiscardDeletedTopics;
import io.mlog.protocol.ListDeletedTopics;
import io.mlog.protocol.UndeleteTopic;
import io.mlog.systemtests.chaos.Ledger.Read;
import io.mlog.systemtests.chaos.Ledger.Removal;
import io.mlog.systemtests.chaos.UserState.WrongResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.TopicListing;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.errors.UnknownTopicIdException;

/** The user deletes topics, and undoes deletions and shortened retentions. */
record UserDeletions(UserState state, UserWrites writes, UserReads reads, UserChanges changes) {
    void delete(UserTopic topic) {
        state.log("deleting %s".formatted(topic));
        topic.deletedAt = state.diskFaults.get();
        deleteById(topic.id);
        topic.expire(state);
        topic.formerName = Optional.empty();
        state.live.remove(topic);
        state.deleted.add(topic);
    }

    private void deleteById(TopicId id) {
        var ids = TopicCollection.ofTopicIds(List.of(UserState.uuidOf(id)));
        state.retry(
                "the deletion of " + id,
                () ->
                        UserChanges.awaitUnless(
                                state.kafka.deleteTopics(ids).all(),
                                UnknownTopicIdException.class));
    }

    void discard(UserTopic topic) {
        state.log("discarding %s".formatted(topic));
        var entry = new DiscardDeletedTopics.Entry(topic.name, topic.id, false);
        state.retry("the discard of " + topic, () -> state.mlog.deletedTopics().discard(entry));
        state.deleted.remove(topic);
    }

    /** Everything must come back, unless a disk fault explains a loss and the plan names it. */
    void undelete(UserTopic topic) {
        long before = state.diskFaults.get();
        var listed =
                state.retry(
                        "the entry of " + topic, () -> entry(it -> it.topicId().equals(topic.id)));
        UndeleteTopic.Response result = bringBack(listed, Optional.empty());
        if (!result.newName().equals(topic.name)) {
            // Kafka's producer fails while it knows two names for one topic ID.
            writes.restart();
            topic.formerName = Optional.of(topic.name);
            topic.name = result.newName();
        }
        state.deleted.remove(topic);
        state.live.add(topic);
        if (namesLoss(result) && state.hadDiskFault(topic.deletedAt)) {
            if (!state.hadDiskFault(before)) {
                assertThat(listed.problem()).as("%s, which has lost records", listed).isNotEmpty();
            }
            if (topic.hasLostItsEnd) {
                // The gap does not cover the offsets after an earlier gap.
                delete(topic);
                discard(topic);
                return;
            }
            topic.hasLostItsEnd = true;
            topic.records().forEach(sent -> sent.remove(Removal.POSSIBLE));
        } else {
            assertThat(result.warnings())
                    .as("the undeletion of %s", topic)
                    .noneMatch(UserDeletions::isLoss);
        }
        topic.returnedAt = OptionalLong.of(before);
        reads.verify(topic);
    }

    /** Gives an undeleted topic its former name, which another of the user's topics may have. */
    void reclaimName(UserTopic topic) {
        String name = topic.formerName.orElseThrow();
        writes.restart();
        state.command("topic undelete %s --id=%s --reclaim-name --yes".formatted(name, topic.id));
        state.retry("the new names", () -> readNames(topic, name));
        topic.formerName = Optional.empty();
        state.live.forEach(reads::verify);
    }

    private boolean readNames(UserTopic renamed, String expected) throws Exception {
        Map<TopicId, String> names = new HashMap<>();
        for (TopicListing each : state.kafka.listTopics().listings().get()) {
            names.put(UserState.idOf(each.topicId()), each.name());
        }
        if (!expected.equals(names.get(renamed.id))
                || !state.live.stream().allMatch(topic -> names.containsKey(topic.id))) {
            throw new WrongResponse("the topics are " + names);
        }
        state.live.forEach(topic -> topic.name = names.get(topic.id));
        return true;
    }

    /** Corrects a shortened retention. Each record must then be in the topic, or come back. */
    void rescue(UserTopic topic) {
        writes.endTransaction(true);
        changes.removeRetentionLimit(topic);
        var listed =
                state.retry(
                        "the kept records of " + topic,
                        () -> entry(it -> it.sourceId().equals(Optional.of(topic.id))));
        TopicId id = listed.topicId();
        String name = "rescued-" + state.next();
        UndeleteTopic.Response result = bringBack(listed, Optional.of(name));
        UserTopic rescued = new UserTopic(name, id, result.partitions());
        Removal required = state.hadDiskFault(topic.shortenedAt) ? Removal.NONE : Removal.KEPT;
        state.retry(
                "the records of %s and %s".formatted(topic, rescued),
                () -> {
                    List<Read> both = reads.read(topic);
                    List<Read> back = reads.read(rescued);
                    for (int partition = 0; partition < back.size(); partition++) {
                        back.get(partition).ids().forEach(both.get(partition).ids()::putIfAbsent);
                    }
                    return reads.require(topic, both, required);
                });
        topic.endKeeping();
        deleteById(id);
        discard(rescued);
    }

    private ListDeletedTopics.Entry entry(Predicate<ListDeletedTopics.Entry> wanted) {
        var entries = state.mlog.deletedTopics().list(Optional.empty()).entries();
        return entries.stream()
                .filter(wanted)
                .findFirst()
                .orElseThrow(() -> new WrongResponse("only these are listed: " + entries));
    }

    /** Returns the accepted plan. Like a careful user, it waits for brokers that may have data. */
    private UndeleteTopic.Response bringBack(
            ListDeletedTopics.Entry entry, Optional<String> newName) {
        String name = entry.topic();
        UndeleteTopic.Response[] accepted = new UndeleteTopic.Response[1];
        state.retry(
                "the undeletion of " + name,
                () -> {
                    var topics = state.mlog.deletedTopics();
                    var plan = topics.planUndelete(name, Optional.of(entry.topicId()), newName);
                    if (!plan.done()) {
                        if (plan.warnings().stream()
                                .anyMatch(text -> text.contains("no response"))) {
                            throw new IllegalStateException(plan.toString());
                        }
                        accepted[0] = plan;
                        plan = topics.undelete(plan);
                    }
                    assertThat(accepted[0]).as("%s is back without a request", name).isNotNull();
                    if (!plan.waitingFor().isEmpty()) {
                        throw new IllegalStateException(plan.toString());
                    }
                    return true;
                });
        state.log(
                "undeleted %s as %s %s"
                        .formatted(name, accepted[0].newName(), accepted[0].warnings()));
        return accepted[0];
    }

    private static boolean namesLoss(UndeleteTopic.Response plan) {
        return plan.warnings().stream().anyMatch(UserDeletions::isLoss);
    }

    private static boolean isLoss(String warning) {
        return Stream.of("not come back", "may be missing", "intact copy")
                .anyMatch(warning::contains);
    }
}
