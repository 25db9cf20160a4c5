package io.mlog.tiering.backup;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.TopicIdPartition;
import io.mlog.storage.remote.Claim;
import io.mlog.storage.remote.CorruptObjectException;
import io.mlog.storage.remote.ObjectStore;
import io.mlog.storage.remote.RemoteFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ReadableByteChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One listing of a cluster's directory {@code claims/}. Only that cluster writes there, so deleting
 * its prefix also ends its claim. Any thread; blocks.
 *
 * <pre>
 * TIME-NONCE.claim           a {@link Claim}, one for each attempt of this cluster's restore
 * restore.finished           from now on, this cluster's manifests say what it uses
 * CLUSTER_ID.seen            this cluster has run since that cluster was restored
 * CLUSTER_ID.INDEX.released  an operator gave that cluster up, whose newest backup had that index
 * recovery-N.settled         no objects are kept for the voters that the Nth quorum recovery lost
 * </pre>
 */
public final class ClaimFiles {
    private static final Pattern CLAIM = Pattern.compile("\\d{1,18}-\\p{XDigit}+\\.claim");
    private static final Pattern RELEASED = Pattern.compile("([\\w-]+)\\.(\\d{1,18})\\.released");
    private static final String FINISHED = "restore.finished";
    private static final String SEEN = ".seen";
    private static final String PROBE = "write.probe";
    private static final int MOST_BYTES = 64 << 20;

    private final ObjectStore store;
    private final String directory;
    private final Set<String> names = new TreeSet<>();

    public ClaimFiles(ObjectStore store, String cluster) throws IOException {
        this.store = store;
        this.directory = cluster + "/claims/";
        store.forEach(directory, names::add);
    }

    /** The clusters whose unfinished restores need a backup of {@code source}. */
    public static List<String> restoringFrom(ObjectStore store, String source) throws IOException {
        ClaimFiles ofSource = new ClaimFiles(store, source);
        List<String> restoring = new ArrayList<>();
        for (String other : StoredLogs.clusters(store)) {
            if (ofSource.releasedAt(other).isEmpty()
                    && !new ClaimFiles(store, other).unfinishedOn(List.of(source)).isEmpty()) {
                restoring.add(other);
            }
        }
        return restoring;
    }

    /**
     * Stores a claim on a backup, and returns its key.
     *
     * @param restored the part of each remote log that the claiming cluster has
     */
    public String claim(
            MetadataImage backup, Map<TopicIdPartition, RemoteLog> restored, long nowMs, long nonce)
            throws IOException {
        List<Claim.Log> logs = new ArrayList<>();
        long bytes = 0;
        for (TopicImage topic : backup.topicsInOrder()) {
            for (int index : new TreeSet<>(backup.remote().of(topic.id()).keySet())) {
                TopicIdPartition partition = new TopicIdPartition(topic.id(), index);
                RemoteLog log = backup.remote().of(partition);
                boolean leftOut =
                        !log.isEmpty()
                                && restored.getOrDefault(partition, log).start() >= log.end();
                RemoteLog.Version version = log.version();
                logs.add(
                        new Claim.Log(
                                partition,
                                version.sequence(),
                                version.leaderEpoch(),
                                version.nonce(),
                                leftOut));
                bytes += log.bytes();
            }
        }
        String name = nowMs + "-" + Long.toHexString(nonce) + ".claim";
        Claim claim = new Claim(name, backup.clusterId(), backup.appliedIndex(), bytes, logs);
        store.put(directory + name, ObjectStore.Content.of(RemoteFormat.encode(claim)));
        return directory + name;
    }

    /** Fails if a claim could not be stored. */
    public void probe() throws IOException {
        store.put(directory + PROBE, marker());
        store.delete(directory + PROBE);
    }

    List<Claim> read() throws IOException {
        List<Claim> claims = new ArrayList<>();
        for (String name : claimNames().toList()) {
            try (ReadableByteChannel in = store.get(directory + name, 0, -1)) {
                claims.add(
                        RemoteFormat.claim(
                                        ByteBuffer.wrap(
                                                Channels.newInputStream(in).readNBytes(MOST_BYTES)))
                                .filter(claim -> claim.name().equals(name))
                                .orElseThrow(() ->
                                        new CorruptObjectException(
                                                "the remote store returned corrupt data for "
                                                        + directory
                                                        + name)));
            }
        }
        return claims;
    }

    /** When the restore began; empty if there is no claim. */
    OptionalLong claimedMs() {
        return claimNames().mapToLong(name -> Long.parseLong(name, 0, name.indexOf('-'), 10)).min();
    }

    private Stream<String> claimNames() {
        return names.stream().filter(CLAIM.asMatchPredicate());
    }

    /** The claims on backups of these clusters, unless the restore has finished. */
    List<Claim> unfinishedOn(List<String> sources) throws IOException {
        return names.contains(FINISHED)
                ? List.of()
                : read().stream().filter(claim -> sources.contains(claim.source())).toList();
    }

    /** Call it only when the metadata has all restored topics. */
    public void finish() throws IOException {
        mark(FINISHED);
    }

    public boolean hasSeen(String cluster) {
        return names.contains(cluster + SEEN);
    }

    void see(String cluster) throws IOException {
        mark(cluster + SEEN);
    }

    /** The newest backup that a cluster had when it was released; empty if it is not released. */
    public OptionalLong releasedAt(String cluster) {
        return names.stream()
                .map(RELEASED::matcher)
                .filter(parts -> parts.matches() && parts.group(1).equals(cluster))
                .mapToLong(parts -> Long.parseLong(parts.group(2)))
                .max();
    }

    void release(String cluster, long backupIndex) throws IOException {
        mark(cluster + "." + backupIndex + ".released");
    }

    boolean isSettled(long recovery) {
        return names.contains(settled(recovery));
    }

    void settle(long recovery) throws IOException {
        mark(settled(recovery));
    }

    private static String settled(long recovery) {
        return "recovery-" + recovery + ".settled";
    }

    private void mark(String name) throws IOException {
        if (!names.contains(name)) {
            store.put(directory + name, marker());
        }
    }

    private static ObjectStore.Content marker() {
        return ObjectStore.Content.of(ByteBuffer.allocate(1));
    }

    static RemoteLog.Version versionOf(Claim.Log log) {
        return new RemoteLog.Version(log.sequence(), log.leaderEpoch(), log.nonce());
    }
}
