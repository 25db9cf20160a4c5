package io.mlog.groups.embed;

import io.mlog.groups.GroupTopics;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.CoordinatorNotAvailableException;
import org.apache.kafka.common.metadata.RemoveTopicRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRuntime;
import org.apache.kafka.coordinator.common.runtime.KRaftCoordinatorMetadataDelta;
import org.apache.kafka.coordinator.common.runtime.KRaftCoordinatorMetadataImage;
import org.apache.kafka.coordinator.group.GroupCoordinator;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;

/** Tells the coordinator about the cluster's topics, one change at a time. Any thread. */
final class CoordinatorTopics {
    private final GroupCoordinator coordinator;
    private final CoordinatorRuntime<?, ?> runtime;
    private final Executor background;
    private final KafkaMetadataView view = new KafkaMetadataView();
    private final ReentrantLock lock = new ReentrantLock();
    private final AtomicBoolean repeating = new AtomicBoolean();
    private MetadataImage image = MetadataImage.EMPTY; // guarded by lock

    CoordinatorTopics(
            GroupCoordinator coordinator, CoordinatorRuntime<?, ?> runtime, Executor background) {
        this.runtime = runtime;
        this.background = background;
        this.coordinator = coordinator;
    }

    /** Blocks until the coordinator has removed permanently deleted topics from its groups. */
    void apply(GroupTopics topics) {
        lock.lock();
        try {
            KafkaMetadataView.Step step = view.next(topics);
            image = step.image();
            coordinator.onMetadataUpdate(withoutKept(step.delta(), topics), image);
        } finally {
            lock.unlock();
        }
    }

    /**
     * The service would delete the offsets of a topic that is kept or has a new name. So only its
     * runtime, which updates the subscriptions, learns of such a deletion.
     */
    private MetadataDelta withoutKept(MetadataDelta delta, GroupTopics topics) {
        Set<Uuid> deleted =
                delta.topicsDelta() == null ? Set.of() : delta.topicsDelta().deletedTopicIds();
        List<Uuid> gone =
                deleted.stream()
                        .filter(id -> image.topics().getTopic(id) == null)
                        .filter(id -> !topics.kept().contains(TopicStates.topicId(id)))
                        .toList();
        if (gone.size() == deleted.size()) {
            return delta;
        }
        runtime.onMetadataUpdate(
                new KRaftCoordinatorMetadataDelta(delta), new KRaftCoordinatorMetadataImage(image));
        MetadataDelta rest = new MetadataDelta.Builder().setImage(delta.image()).build();
        gone.forEach(id -> rest.replay(new RemoveTopicRecord().setTopicId(id)));
        return rest;
    }

    /**
     * Reports deletions again in the background, unless an earlier such report is still running.
     */
    void repeatDeletion(Set<Uuid> topicIds) {
        if (repeating.compareAndSet(false, true)) {
            background.execute(() -> report(topicIds));
        }
    }

    private void report(Set<Uuid> topicIds) {
        lock.lock();
        try {
            coordinator.onMetadataUpdate(deletionOf(topicIds), image);
        } catch (CoordinatorNotAvailableException ended) {
            // The groups' next coordinator finds the same topics.
        } finally {
            lock.unlock();
            repeating.set(false);
        }
    }

    /**
     * The topics get names that no topic can have: the coordinator deletes committed offsets by
     * name, and a new topic may have the old name.
     */
    private static MetadataDelta deletionOf(Set<Uuid> topicIds) {
        MetadataDelta creation = new MetadataDelta.Builder().setImage(MetadataImage.EMPTY).build();
        topicIds.forEach(
                id -> creation.replay(new TopicRecord().setTopicId(id).setName("deleted " + id)));
        MetadataDelta deletion =
                new MetadataDelta.Builder()
                        .setImage(creation.apply(MetadataProvenance.EMPTY))
                        .build();
        topicIds.forEach(id -> deletion.replay(new RemoveTopicRecord().setTopicId(id)));
        return deletion;
    }
}
