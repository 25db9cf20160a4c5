package io.mlog.tiering.backup;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.model.TopicId;
import io.mlog.storage.remote.ObjectStore;
import io.mlog.tiering.objects.RemoteObjects;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Finds the other clusters that use objects which this cluster may delete. Any thread; blocks,
 * except for {@link #reports}.
 */
final class Claimants {
    private final RemoteObjects objects;
    private final Map<String, ClaimReport> reports = new ConcurrentHashMap<>();

    /** Measuring a claim reads a manifest for each partition, so the result is kept. */
    private final Map<Measured, Long> sizes = new ConcurrentHashMap<>();

    // guarded by this

    private record Measured(String cluster, boolean restoring, List<String> owners) {}

    Claimants(RemoteObjects objects) {
        this.objects = objects;
    }

    /** The claimants that are not released. Fails if any of them is unknown. */
    List<Claimant> find(MetadataImage now) throws IOException {
        ObjectStore store = objects.store();
        List<String> owners = new ArrayList<>(List.of(objects.cluster()));
        List<String> others = new ArrayList<>(StoredLogs.clusters(store));
        others.remove(objects.cluster());
        now.remote()
                .restore()
                .ifPresent(state -> {
                    owners.addAll(state.inherited());
                    others.remove(state.source());
                    others.removeAll(state.ancestors());
                });
        if (others.isEmpty()) {
            reports.clear();
            return List.of();
        }
        ClaimFiles own = new ClaimFiles(store, objects.cluster());
        others.removeIf(other -> own.releasedAt(other).isPresent());
        reports.keySet().retainAll(others);
        Set<TopicId> topics = new HashSet<>();
        for (String owner : owners) {
            topics.addAll(StoredLogs.topics(store, owner));
        }
        List<Claimant> found = new ArrayList<>();
        for (String other : others) {
            Claimant claimant = read(other, owners);
            if (claimant.isRestoring() || claimant.sharesAnyOf(topics)) {
                found.add(claimant);
                measure(claimant, owners, topics);
                // An idle cluster writes no backup from which a take-over could tell that it runs.
                own.see(other);
            } else {
                reports.remove(other);
            }
        }
        return List.copyOf(found);
    }

    private Claimant read(String cluster, List<String> owners) throws IOException {
        try {
            return new Claimant(objects, cluster, owners);
        } catch (IOException failure) {
            unreadable(cluster, failure);
            throw failure;
        }
    }

    private void measure(Claimant claimant, List<String> owners, Set<TopicId> topics) {
        Measured key = new Measured(claimant.cluster(), claimant.isRestoring(), owners);
        try {
            Long known = sizes.get(key);
            long bytes = known != null ? known : claimant.bytes(owners, topics);
            sizes.put(key, bytes);
            if (bytes > 0 || key.restoring) {
                reports.put(
                        key.cluster,
                        new ClaimReport.Used(
                                key.cluster, claimant.claimedMs(), bytes, key.restoring));
            } else {
                reports.remove(key.cluster);
            }
        } catch (IOException failure) {
            unreadable(key.cluster, failure);
        }
    }

    private void unreadable(String cluster, IOException failure) {
        reports.put(
                cluster, new ClaimReport.Unreadable(cluster, String.valueOf(failure.getMessage())));
    }

    /** Makes the next search measure every claim again. */
    void forgetSizes() {
        sizes.clear();
    }

    void released(String cluster) {
        reports.remove(cluster);
    }

    Stream<ClaimReport> reports() {
        return reports.values().stream();
    }
}
