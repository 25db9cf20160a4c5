package io.mlog.tiering.backup;

import io.mlog.core.metadata.command.KeptStep;
import io.mlog.core.metadata.command.MetadataCommand.ChangeKept;
import io.mlog.core.metadata.command.MetadataLog;
import io.mlog.core.metadata.image.KeptImage;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.tiering.StoredTopics;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import io.mlog.storage.remote.ObjectStore;
import io.mlog.tiering.objects.Keys;
import io.mlog.tiering.objects.Loans;
import io.mlog.tiering.objects.RemoteObjects;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the objects of discarded topics without the {@link Collector}'s delay, and confirms that
 * in the metadata. Objects that a live or kept topic or a {@link Claimant} uses stay.
 *
 * <p>Nothing is deleted until the newest backup has the discard, so that backup is always complete.
 * An {@link Erasure} keeps the older backups restorable. Every step can be repeated. One use;
 * blocks.
 */
final class Discards {
    private static final Logger LOG = LoggerFactory.getLogger(Discards.class);

    private final RemoteObjects objects;
    private final MetadataLog log;
    private final Claimants claimants;
    private final InheritedObjects inherited;
    private final BiFunction<TopicIdPartition, Users, Sweep> sweeps;

    Discards(
            RemoteObjects objects,
            MetadataLog log,
            Claimants claimants,
            InheritedObjects inherited,
            BiFunction<TopicIdPartition, Users, Sweep> sweeps) {
        this.objects = objects;
        this.log = log;
        this.claimants = claimants;
        this.inherited = inherited;
        this.sweeps = sweeps;
    }

    /** Deletes the objects of the discards that both backups and the metadata have. */
    void erase(Backup earlier, Backup newest) throws IOException {
        ObjectStore store = objects.store();
        MetadataImage saved = newest.read(store);
        MetadataImage now = log.image();
        List<TopicId> ids = new ArrayList<>(StoredTopics.awaitingErasure(saved));
        ids.retainAll(StoredTopics.awaitingErasure(now));
        if (!ids.isEmpty() && !earlier.equals(newest)) {
            ids.retainAll(StoredTopics.awaitingErasure(earlier.read(store)));
        }
        if (ids.isEmpty()) {
            return;
        }
        Loans loans = Loans.of(store, objects.cluster());
        Set<TopicId> affected = new HashSet<>(ids);
        for (TopicId id : ids) {
            affected.addAll(loans.lendersOf(id));
            // The source of a retention entry is no lender if it had borrowed the objects itself.
            affected.add(Objects.requireNonNull(saved.kept().discarded().get(id)).source());
        }
        for (Loans.Loan loan : loans.all()) {
            if (ids.contains(loan.lender())) {
                affected.add(loan.borrower());
            }
        }
        for (TopicId id : affected) {
            store.put(
                    new Erasure(newest.index(), id).key(objects.cluster()),
                    ObjectStore.Content.of(ByteBuffer.allocate(1)));
        }
        // A restore stores its claim before it reads the markers for the last time.
        Users users = new Users(claimants.find(now), loans, saved, now, Set.of());
        List<InheritedObjects.Owner> owners = inherited.owners(saved);
        // A store whose mount has vanished lists no claims and no loans.
        objects.confirm();
        for (TopicId id : ids) {
            for (TopicIdPartition partition : StoredLogs.partitions(store, objects.cluster(), id)) {
                eraseBorrowed(partition, users);
                eraseOwn(partition, users);
            }
            for (InheritedObjects.Owner owner : owners) {
                inherited.erase(owner, id, users);
            }
        }
        objects.confirm();
        var _ = log.submit(new ChangeKept(new KeptStep.Confirm(KeptImage.STORE, ids)));
    }

    /** Comes first, because only the partition's manifests say which objects it has borrowed. */
    private void eraseBorrowed(TopicIdPartition partition, Users users) throws IOException {
        List<TopicId> lenders = users.loans().lendersOf(partition.topicId());
        if (lenders.isEmpty()) {
            return;
        }
        References.Builder listed = new References.Builder(objects);
        for (RemoteLog.Version version :
                StoredLogs.manifests(objects.store(), objects.cluster(), partition)) {
            listed.add(objects.cluster(), partition, version);
        }
        References borrowed = listed.build();
        for (TopicId topic : lenders) {
            TopicIdPartition lender = new TopicIdPartition(topic, partition.partition());
            // The newest backup has the discard, so the lender had given up these objects by then,
            // unless the manifest that borrows them was never committed.
            References.Builder used = new References.Builder(objects);
            used.addRecords(lender, StoredTopics.logOf(users.horizon(), lender));
            References ofLender = used.build();
            erase(
                    lender,
                    users,
                    name ->
                            borrowed.contains(objects.cluster(), name)
                                    && !ofLender.contains(objects.cluster(), name));
        }
    }

    /** Manifests go before their pages, so that a repetition can read each one that remains. */
    private void eraseOwn(TopicIdPartition partition, Users users) throws IOException {
        erase(partition, users, name -> name.endsWith(".manifest"));
        erase(partition, users, name -> !name.endsWith(".manifest"));
    }

    private void erase(TopicIdPartition partition, Users users, Predicate<String> selected)
            throws IOException {
        Sweep sweep = sweeps.apply(partition, users);
        String directory = Keys.directory(objects.cluster(), partition);
        objects.store()
                .forEach(
                        directory,
                        name -> {
                            if (selected.test(name)) {
                                sweep.unused(name);
                            }
                        });
        if (!sweep.isComplete()) {
            LOG.warn(
                    "some discarded objects stay in {} of the remote store, because an undeleted topic or a restored cluster uses them",
                    directory);
        }
    }
}
