package io.mlog.tiering.backup;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.metadata.image.RestoreState;
import io.mlog.core.tiering.StoredTopics;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import io.mlog.storage.remote.Claim;
import io.mlog.storage.remote.ObjectStore;
import io.mlog.tiering.objects.Keys;
import io.mlog.tiering.objects.RemoteObjects;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The {@link Collector}'s work under the prefixes of the clusters that this one has taken over. A
 * manifest refers to their objects only if its predecessor did, so this cluster never again needs
 * what the horizon does not refer to.
 *
 * <p>A take-over may be a mistake. Until an operator releases a cluster, nothing of it is deleted
 * if it has run since the restored backup, and no partition with records that were not restored.
 * Any thread; blocks, except for {@link #reports}.
 */
final class InheritedObjects {
    private final RemoteObjects objects;
    private final ObjectStore.Visitor delete;

    /** The remote log with which each directory was last collected. */
    private final Map<String, RemoteLog.Version> collected = new ConcurrentHashMap<>();

    private final Set<String> returned = ConcurrentHashMap.newKeySet();
    private final Map<String, Set<TopicIdPartition>> unrestored = new ConcurrentHashMap<>();

    /**
     * A cluster that was taken over and has not run since.
     *
     * @param restored its manifests in the restored backup; empty if they are unknown or released
     * @param leftOut the partitions that its restore, or a later one, has left out
     */
    record Owner(
            String cluster,
            List<Backup> backups,
            Optional<Map<TopicIdPartition, RemoteLog.Version>> restored,
            Set<TopicIdPartition> leftOut) {}

    /**
     * @param delete takes a key
     */
    InheritedObjects(RemoteObjects objects, ObjectStore.Visitor delete) {
        this.objects = objects;
        this.delete = delete;
    }

    /** Makes the next round look at every partition. */
    void forget() {
        collected.clear();
    }

    /** The chain ends before a cluster that has returned, which also needs the earlier ones. */
    List<Owner> owners(MetadataImage image) throws IOException {
        RestoreState state = image.remote().restore().orElse(null);
        List<Owner> owners = new ArrayList<>();
        if (state == null || state.inherited().isEmpty()) {
            return owners;
        }
        ObjectStore store = objects.store();
        ClaimFiles own = new ClaimFiles(store, objects.cluster());
        ClaimFiles ofHeir = own;
        String heir = objects.cluster();
        Set<TopicIdPartition> leftOut = new HashSet<>();
        for (String cluster : state.inherited()) {
            List<Claim> claims = claimsOn(cluster, ofHeir);
            ClaimFiles files = new ClaimFiles(store, cluster);
            List<Backup> backups = Backup.list(store, cluster);
            OptionalLong released = own.releasedAt(cluster);
            if (released.isPresent()
                    ? backups.stream().anyMatch(backup -> backup.index() > released.getAsLong())
                    : files.hasSeen(heir)
                            || files.hasSeen(objects.cluster())
                            || backups.stream()
                                    .anyMatch(backup -> isNewer(backup, state, claims))) {
                returned.add(cluster);
                break;
            }
            returned.remove(cluster);
            owners.add(
                    released.isPresent()
                            ? new Owner(cluster, backups, Optional.empty(), Set.of())
                            : owner(cluster, backups, claims, leftOut));
            heir = cluster;
            ofHeir = files;
        }
        return owners;
    }

    /** An attempt that failed before the restore began may have claimed an older backup. */
    private static List<Claim> claimsOn(String cluster, ClaimFiles ofHeir) throws IOException {
        List<Claim> claims =
                ofHeir.read().stream().filter(claim -> claim.source().equals(cluster)).toList();
        long newest = claims.stream().mapToLong(Claim::backupIndex).max().orElse(0);
        return claims.stream().filter(claim -> claim.backupIndex() == newest).toList();
    }

    private static boolean isNewer(Backup backup, RestoreState state, List<Claim> claims) {
        if (backup.cluster().equals(state.source())) {
            return backup.index() > state.backupIndex()
                    || (backup.index() == state.backupIndex()
                            && backup.timeMs() > state.backupTimeMs());
        }
        return claims.isEmpty()
                ? backup.timeMs() > state.backupTimeMs()
                : backup.index() > claims.getFirst().backupIndex();
    }

    private static Owner owner(
            String cluster,
            List<Backup> backups,
            List<Claim> claims,
            Set<TopicIdPartition> leftOut) {
        Map<TopicIdPartition, RemoteLog.Version> restored = new HashMap<>();
        for (Claim claim : claims) {
            for (Claim.Log log : claim.logs()) {
                restored.put(log.partition(), ClaimFiles.versionOf(log));
                if (log.leftOut()) {
                    leftOut.add(log.partition());
                }
            }
        }
        return new Owner(
                cluster,
                backups,
                claims.isEmpty() ? Optional.empty() : Optional.of(restored),
                Set.copyOf(leftOut));
    }

    /** The owner's backups must be deleted first, because they refer to these objects. */
    void plan(Owner owner, Users users, Queue<Collector.Work> work) throws IOException {
        for (TopicId topic : StoredLogs.topics(objects.store(), owner.cluster)) {
            if (users.erased().contains(topic)) {
                continue;
            }
            work.add(() -> {
                for (TopicIdPartition partition :
                        StoredLogs.partitions(objects.store(), owner.cluster, topic)) {
                    work.add(() -> collect(owner, partition, users));
                }
            });
        }
    }

    /** Deletes a discarded topic's objects, unless backups of the owner still refer to them. */
    void erase(Owner owner, TopicId topic, Users users) throws IOException {
        if (owner.backups.isEmpty()) {
            for (TopicIdPartition partition :
                    StoredLogs.partitions(objects.store(), owner.cluster, topic)) {
                collect(owner, partition, users);
            }
        }
    }

    private void collect(Owner owner, TopicIdPartition partition, Users users) throws IOException {
        RemoteLog remote = StoredTopics.logOf(users.horizon(), partition);
        String directory = Keys.directory(owner.cluster, partition);
        if (remote.version().equals(collected.get(directory))) {
            return;
        }
        References references = References.of(objects, partition, remote);
        // One listing serves the check and the deletion, in case the owner uploads meanwhile.
        List<String> names = new ArrayList<>();
        objects.store().forEach(directory, names::add);
        names.removeIf(name -> Keys.versionOf(name).isEmpty());
        Optional<RemoteLog.Version> restored =
                owner.restored.map(all -> all.getOrDefault(partition, RemoteLog.NONE.version()));
        Set<TopicIdPartition> kept =
                unrestored.computeIfAbsent(owner.cluster, _ -> ConcurrentHashMap.newKeySet());
        if (owner.leftOut.contains(partition)
                || users.loans().borrowersOf(partition).stream().anyMatch(owner.leftOut::contains)
                || (restored.isPresent() && hasRecordsAfter(restored.get(), names))) {
            kept.add(partition);
            return;
        }
        kept.remove(partition);
        if (names.removeIf(name -> references.contains(owner.cluster, name))) {
            // If the owner returns, it needs its newest manifest to read the objects that remain.
            restored.ifPresent(version ->
                    names.removeIf(name ->
                            name.endsWith(".manifest")
                                    && Keys.versionOf(name).orElseThrow().sequence()
                                            >= version.sequence()));
        }
        Sweep sweep = new Sweep(objects, owner.cluster, partition, users, delete);
        for (String name : names) {
            sweep.unused(name);
        }
        if (sweep.isComplete()) {
            collected.put(directory, remote.version());
        }
    }

    private static boolean hasRecordsAfter(RemoteLog.Version restored, List<String> names) {
        return names.stream()
                .filter(name -> name.endsWith(".data"))
                .anyMatch(name ->
                        Keys.versionOf(name).orElseThrow().sequence() > restored.sequence());
    }

    void released(String cluster) {
        returned.remove(cluster);
        unrestored.remove(cluster);
    }

    Stream<ClaimReport> reports() {
        return Stream.concat(
                returned.stream().map(ClaimReport.Returned::new),
                unrestored.entrySet().stream()
                        .filter(each ->
                                !each.getValue().isEmpty() && !returned.contains(each.getKey()))
                        .map(each ->
                                new ClaimReport.Unrestored(each.getKey(), each.getValue().size())));
    }
}
