package io.mlog.tiering.backup;

import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import io.mlog.storage.remote.Claim;
import io.mlog.tiering.objects.Loans;
import io.mlog.tiering.objects.RemoteObjects;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.LongStream;

/**
 * Another cluster in the store, which may use objects that this cluster would delete.
 *
 * <p>During its restore, its {@link Claim} names the manifests that it uses. Afterwards it uses
 * whatever its own manifests list. That also covers chains of restores, restores by versions that
 * wrote no claim, and claims that were deleted. Immutable; blocks.
 */
final class Claimant {
    private static final int LISTINGS = 3;

    private final RemoteObjects objects;
    private final String cluster;
    private final OptionalLong claimedMs;
    private final List<Claim> unfinished;
    private final Map<TopicIdPartition, Set<Pinned>> pinned = new HashMap<>();
    private final Set<TopicId> topics;
    private final Loans loans;

    private record Pinned(String owner, RemoteLog.Version version) {}

    /**
     * @param owners the clusters whose objects this cluster deletes
     */
    Claimant(RemoteObjects objects, String cluster, List<String> owners) throws IOException {
        this.objects = objects;
        this.cluster = cluster;
        // A restore finishes after it has written its manifests, so the claims are listed first.
        ClaimFiles files = new ClaimFiles(objects.store(), cluster);
        this.claimedMs = files.claimedMs();
        this.unfinished = files.unfinishedOn(owners);
        this.topics = new HashSet<>(StoredLogs.topics(objects.store(), cluster));
        this.loans = Loans.of(objects.store(), cluster);
        for (Claim claim : unfinished) {
            for (Claim.Log log : claim.logs()) {
                if (log.leaderEpoch() >= 0) {
                    pinned.computeIfAbsent(log.partition(), _ -> new HashSet<>())
                            .add(new Pinned(claim.source(), ClaimFiles.versionOf(log)));
                }
            }
        }
    }

    String cluster() {
        return cluster;
    }

    OptionalLong claimedMs() {
        return claimedMs;
    }

    boolean isRestoring() {
        return !unfinished.isEmpty();
    }

    /** Topic IDs are random, so only a restore gives two clusters the same one. */
    boolean sharesAnyOf(Set<TopicId> others) {
        return topics.stream().anyMatch(topic -> usesAnyOf(topic, others));
    }

    private boolean usesAnyOf(TopicId topic, Set<TopicId> others) {
        return others.contains(topic) || loans.lendersOf(topic).stream().anyMatch(others::contains);
    }

    /** An interrupted restore reads its backup again. */
    boolean needs(Backup backup) {
        return unfinished.stream()
                .anyMatch(claim ->
                        claim.source().equals(backup.cluster())
                                && claim.backupIndex() == backup.index());
    }

    /** Adds what this claimant uses of a partition. Fails if any of that is unknown. */
    void addTo(References.Builder used, TopicIdPartition partition) throws IOException {
        addPinned(used, partition);
        for (Claim claim : unfinished) {
            for (TopicIdPartition borrower :
                    Loans.of(objects.store(), claim.source()).borrowersOf(partition)) {
                addPinned(used, borrower);
            }
        }
        if (topics.contains(partition.topicId())) {
            addListed(used, partition);
        }
        // Objects pass from a lender's manifests to a borrower's, so the loans are listed
        // afterwards.
        if (usesLender(partition.topicId())) {
            for (TopicIdPartition borrower :
                    Loans.of(objects.store(), cluster).borrowersOf(partition)) {
                addListed(used, borrower);
            }
        }
    }

    private boolean usesLender(TopicId lender) {
        return topics.contains(lender)
                || loans.all().stream().anyMatch(loan -> loan.lender().equals(lender));
    }

    private void addPinned(References.Builder used, TopicIdPartition partition) throws IOException {
        for (Pinned each : pinned.getOrDefault(partition, Set.of())) {
            used.add(each.owner, partition, each.version);
        }
    }

    private void addListed(References.Builder used, TopicIdPartition partition) throws IOException {
        // The claimant's own collector may delete a manifest between the listing and the read.
        for (int attempt = 1; ; attempt++) {
            try {
                for (RemoteLog.Version version : manifests(partition)) {
                    used.add(cluster, partition, version);
                }
                return;
            } catch (IOException failure) {
                if (attempt == LISTINGS) {
                    throw failure;
                }
            }
        }
    }

    /** The size of the records that it reads from the objects of {@code owners}. */
    long bytes(List<String> owners, Set<TopicId> theirTopics) throws IOException {
        if (isRestoring()) {
            return unfinished.getLast().bytes();
        }
        LongStream.Builder sizes = LongStream.builder();
        for (TopicId topic : topics.stream().filter(id -> usesAnyOf(id, theirTopics)).toList()) {
            for (TopicIdPartition partition :
                    StoredLogs.partitions(objects.store(), cluster, topic)) {
                List<RemoteLog.Version> versions = manifests(partition);
                if (!versions.isEmpty()) {
                    References.forEachObject(
                            objects,
                            partition,
                            objects.manifest(cluster, partition, versions.getLast()),
                            object -> {
                                if (owners.contains(object.owner())) {
                                    sizes.add(object.bytes());
                                }
                            });
                }
            }
        }
        return sizes.build().sum();
    }

    private List<RemoteLog.Version> manifests(TopicIdPartition partition) throws IOException {
        return StoredLogs.manifests(objects.store(), cluster, partition);
    }
}
