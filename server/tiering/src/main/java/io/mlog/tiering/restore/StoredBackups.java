package io.mlog.tiering.restore;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.metadata.image.RestoreState;
import io.mlog.core.tiering.StoredTopics;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Plural;
import io.mlog.model.TopicId;
import io.mlog.storage.remote.CorruptObjectException;
import io.mlog.storage.remote.ObjectStore;
import io.mlog.tiering.backup.Backup;
import io.mlog.tiering.backup.BackupContents;
import io.mlog.tiering.backup.Erasure;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** Finds the backup that an operator means among those in the remote store. Blocks. */
final class StoredBackups {
    private static final int MOST_DIRECTORIES = 1000;
    private static final int MOST_DESCRIBED = 10;

    private final RestoreContext context;

    /**
     * An intact backup.
     *
     * @param skipped the newer backups that are corrupt
     * @param erased the topics of which a later discard has deleted objects, each with its remote
     *     logs after that discard
     */
    record Found(
            Backup backup,
            BackupContents contents,
            List<Backup> skipped,
            Map<TopicId, Map<Integer, RemoteLog>> erased) {}

    StoredBackups(RestoreContext context) {
        this.context = context;
    }

    /** The cluster ID at the end of {@code from}; empty if that is only the store's URL. */
    static Optional<String> namedCluster(String from, String storeUrl) {
        String given = withoutLastSlashes(from.strip());
        String store = withoutLastSlashes(storeUrl);
        if (given.equals(store)) {
            return Optional.empty();
        }
        String rest = given.startsWith(store + "/") ? given.substring(store.length() + 1) : "";
        if (!rest.matches("[\\w-]+")) {
            throw invalid(
                    "--from is %s, but the brokers use the remote store %s: give that URL, optionally followed by /CLUSTER_ID, or start the new brokers with the same remote-store as the source cluster"
                            .formatted(from, storeUrl));
        }
        return Optional.of(rest);
    }

    private static String withoutLastSlashes(String url) {
        int end = url.length();
        while (end > 0 && url.charAt(end - 1) == '/') {
            end--;
        }
        return url.substring(0, end);
    }

    /** The newest intact backup, of that index if one is given. */
    Found find(String from, OptionalLong index) throws IOException {
        Optional<String> named = namedCluster(from, context.storeUrl());
        String cluster = named.isPresent() ? named.get() : onlyCluster();
        List<Backup> backups = new ArrayList<>(Backup.list(store(), cluster));
        index.ifPresent(wanted -> backups.removeIf(backup -> backup.index() != wanted));
        if (backups.isEmpty()) {
            throw invalid(
                    "%s has no backup %sof cluster %s: run the command with --from %1$s to see the clusters that have one"
                            .formatted(
                                    context.storeUrl(),
                                    index.isPresent() ? index.getAsLong() + " " : "",
                                    cluster));
        }
        return newestIntact(backups)
                .orElseThrow(() ->
                        invalid(
                                "no backup of cluster %s is intact; the newest is %s"
                                        .formatted(cluster, backups.getLast().key())));
    }

    /** The backup with which an interrupted restore began. */
    Found again(RestoreState state) throws IOException {
        Backup backup = new Backup(state.source(), state.backupIndex(), state.backupTimeMs());
        return newestIntact(List.of(backup))
                .orElseThrow(() ->
                        invalid(
                                "the restore began with the backup %s, which is now missing or corrupt: start a new cluster with empty data directories, and restore that"
                                        .formatted(backup.key())));
    }

    /** The newest backup of the source, if the source wrote it after the restored one. */
    Optional<Backup> newerThan(RestoreState state) throws IOException {
        return Backup.list(store(), state.source()).stream()
                .filter(backup -> backup.index() > state.backupIndex())
                .reduce((older, newer) -> newer);
    }

    private Optional<Found> newestIntact(List<Backup> backups) throws IOException {
        List<Backup> skipped = new ArrayList<>();
        for (int i = backups.size() - 1; i >= 0; i--) {
            Backup backup = backups.get(i);
            // One wrong response must not cost the changes that only this backup has.
            Optional<BackupContents> contents = read(backup);
            contents = contents.isPresent() ? contents : read(backup);
            if (contents.isPresent()) {
                return Optional.of(new Found(backup, contents.get(), skipped, erasedAfter(backup)));
            }
            skipped.add(backup);
        }
        return Optional.empty();
    }

    /** Without an intact backup that has the discard, none of the topic's records are restored. */
    Map<TopicId, Map<Integer, RemoteLog>> erasedAfter(Backup backup) throws IOException {
        List<Erasure> erasures = new ArrayList<>(Erasure.list(store(), backup.cluster()));
        erasures.removeIf(erasure -> erasure.index() <= backup.index());
        if (erasures.isEmpty()) {
            return Map.of();
        }
        long index = erasures.stream().mapToLong(Erasure::index).max().orElseThrow();
        MetadataImage later = MetadataImage.EMPTY;
        for (Backup each : Backup.list(store(), backup.cluster())) {
            if (each.index() >= index && later.appliedIndex() < index) {
                later = read(each).map(BackupContents::image).orElse(later);
            }
        }
        Map<TopicId, Map<Integer, RemoteLog>> erased = new HashMap<>();
        for (Erasure erasure : erasures) {
            erased.put(erasure.topic(), StoredTopics.logsOf(later, erasure.topic()));
        }
        return Map.copyOf(erased);
    }

    private Optional<BackupContents> read(Backup backup) throws IOException {
        try {
            return Optional.of(backup.contents(store()));
        } catch (CorruptObjectException | NoSuchFileException unusable) {
            return Optional.empty();
        }
    }

    private String onlyCluster() throws IOException {
        List<Backup> newest = newestOfOtherClusters();
        if (newest.isEmpty()) {
            throw invalid(
                    "%s has no backup of another cluster: start the new brokers with the same remote-store as the source cluster"
                            .formatted(context.storeUrl()));
        }
        if (newest.size() == 1) {
            return newest.getFirst().cluster();
        }
        newest.sort(Comparator.comparingLong(Backup::timeMs).reversed());
        List<String> described = new ArrayList<>();
        for (Backup backup : newest.subList(0, Math.min(newest.size(), MOST_DESCRIBED))) {
            described.add(describe(backup));
        }
        throw invalid(
                "the remote store has backups of %d clusters, so choose one with --from %s/CLUSTER_ID: %s%s"
                        .formatted(
                                newest.size(),
                                withoutLastSlashes(context.storeUrl()),
                                String.join("; ", described),
                                newest.size() > MOST_DESCRIBED ? "; and older ones" : ""));
    }

    private List<Backup> newestOfOtherClusters() throws IOException {
        List<String> clusters = new ArrayList<>();
        store().forEach(
                        "",
                        name -> {
                            if (name.endsWith("/")) {
                                clusters.add(name.substring(0, name.length() - 1));
                            }
                            if (clusters.size() > MOST_DIRECTORIES) {
                                throw invalid(
                                        "the remote store has more than %d directories: add the source's cluster ID to --from"
                                                .formatted(MOST_DIRECTORIES));
                            }
                        });
        clusters.remove(context.objects().cluster());
        List<Backup> newest = new ArrayList<>();
        for (String cluster : clusters) {
            List<Backup> backups = Backup.list(store(), cluster);
            if (!backups.isEmpty()) {
                newest.add(backups.getLast());
            }
        }
        return newest;
    }

    /** An abandoned attempt or a drill often has the newest backup, so the age is not enough. */
    private String describe(Backup backup) throws IOException {
        String contents =
                read(backup)
                        .map(BackupContents::image)
                        .map(image ->
                                Plural.of(image.topicsByName().size(), "topic")
                                        + image.remote()
                                                .restore()
                                                .map(state -> ", restored from " + state.source())
                                                .orElse(""))
                        .orElse("corrupt");
        long minutes = Math.max(0, context.clock().millis() - backup.timeMs()) / 60_000;
        return "%s (newest backup at %s, %d min ago, %s)"
                .formatted(backup.cluster(), timeOf(backup), minutes, contents);
    }

    static Instant timeOf(Backup backup) {
        return Instant.ofEpochMilli(backup.timeMs()).truncatedTo(ChronoUnit.SECONDS);
    }

    private ObjectStore store() throws IOException {
        return context.objects().store();
    }

    private static MlogException invalid(String reason) {
        return new MlogException(ErrorCode.INVALID_REQUEST, reason);
    }
}
