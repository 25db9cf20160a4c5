package io.mlog.systemtests.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.TopicId;
import io.mlog.protocol.DiscardDeletedTopics;
import io.mlog.protocol.ListDeletedTopics;
import io.mlog.protocol.UndeleteTopic;
import io.mlog.systemtests.chaos.Ledger.Read;
import io.mlog.systemtests.chaos.Ledger.Removal;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.errors.UnknownTopicIdException;

/** The user deletes topics, and undoes deletions and shortened retentions. */
record UserDeletions(UserState state, UserWrites writes, UserReads reads, UserChanges changes) {
    void delete(UserTopic topic) {
        state.log("deleting %s", topic);
        topic.keptSince = state.diskFaults.get();
        deleteById(topic.id);
        topic.expire(state.nowMs());
        topic.endKeeping();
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
        state.log("discarding %s", topic);
        var entry = new DiscardDeletedTopics.Entry(topic.name, topic.id, false);
        state.retry("the discard of " + topic, () -> state.mlog.deletedTopics().discard(entry));
        state.deleted.remove(topic);
    }

    /** Everything must come back, unless a disk fault explains a loss and the plan names it. */
    void undelete(UserTopic topic) {
        UndeleteTopic.Response result = bringBack(topic.name, topic.id, Optional.empty());
        if (!result.newName().equals(topic.name)) {
            // Kafka's producer fails while it knows two names for one topic ID.
            writes.endTransaction(true);
            writes.close();
            topic.name = result.newName();
        }
        state.deleted.remove(topic);
        state.live.add(topic);
        if (namesLoss(result) && state.hadDiskFault(topic.keptSince)) {
            topic.records().forEach(sent -> sent.remove(Removal.POSSIBLE));
            reads.verify(topic);
            delete(topic);
            discard(topic);
            return;
        }
        assertThat(result.warnings()).as("the undeletion of %s", topic).noneMatch(UserDeletions::isLoss);
        topic.records().forEach(sent -> sent.protectedFromRetention = true);
        reads.verify(topic);
    }

    /** Corrects a shortened retention. Each record must then be in the topic, or come back. */
    void rescue(UserTopic topic) {
        writes.endTransaction(true);
        changes.removeRetentionLimit(topic);
        TopicId id = state.retry("the kept records of " + topic, () -> keptRecords(topic));
        String name = "rescued-" + state.next();
        UndeleteTopic.Response result = bringBack(topic.name, id, Optional.of(name));
        UserTopic rescued = new UserTopic(name, id, result.partitions());
        Removal required = state.hadDiskFault(topic.keptSince) ? Removal.NONE : Removal.KEPT;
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

    private TopicId keptRecords(UserTopic topic) {
        return state.mlog.deletedTopics().listFromMetadata(Optional.empty()).entries().stream()
                .filter(entry -> entry.cause().equals(ListDeletedTopics.RETENTION))
                .filter(entry -> entry.sourceId().equals(Optional.of(topic.id)))
                .findFirst()
                .orElseThrow()
                .topicId();
    }

    /** Returns the accepted plan. Like a careful user, it waits for brokers that may have data. */
    private UndeleteTopic.Response bringBack(String name, TopicId id, Optional<String> newName) {
        UndeleteTopic.Response[] accepted = new UndeleteTopic.Response[1];
        state.retry(
                "the undeletion of " + name,
                () -> {
                    var topics = state.mlog.deletedTopics();
                    var plan = topics.planUndelete(name, Optional.of(id), newName);
                    if (!plan.done()) {
                        if (plan.warnings().stream().anyMatch(text -> text.contains("no response"))) {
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
        state.log("undeleted %s as %s %s", name, accepted[0].newName(), accepted[0].warnings());
        return accepted[0];
    }

    private static boolean namesLoss(UndeleteTopic.Response plan) {
        return plan.warnings().stream().anyMatch(UserDeletions::isLoss);
    }

    private static boolean isLoss(String warning) {
        return warning.contains("not come back") || warning.contains("may be missing");
    }
}
