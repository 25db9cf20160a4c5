package io.mlog.core.metadata;

import io.mlog.core.metadata.command.MetadataCommand.RemoteChange;
import io.mlog.core.metadata.image.KeptTopic;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataRecord;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.model.TopicId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The remote logs of retention entries while one command changes the logs of their sources. */
final class KeptLogsDraft {
    private final MetadataImage image;

    /** By the ID of the entry. */
    private final Map<TopicId, Map<Integer, RemoteLog>> changed = new LinkedHashMap<>();

    KeptLogsDraft(MetadataImage image) {
        this.image = image;
    }

    /** Returns false if the entry or its log has changed since the leader read it. */
    boolean add(RemoteChange.Kept change) {
        KeptTopic entry = image.kept().retentionOf(change.partition().topicId()).orElse(null);
        if (entry == null || !entry.id().equals(change.entry())) {
            return false;
        }
        int partition = change.partition().partition();
        RemoteLog present = logOf(entry, partition);
        if (change.log().version().sequence() != present.version().sequence() + 1) {
            return false;
        }
        put(entry, partition, startingAt(change.log(), present.start()));
        return true;
    }

    /** DeleteRecords is final, also for the records that retention had removed before. */
    void delete(RemoteChange.Deleted change) {
        int partition = change.partition().partition();
        image.kept()
                .retentionOf(change.partition().topicId())
                .ifPresent(entry ->
                        put(entry, partition, startingAt(logOf(entry, partition), change.start())));
    }

    List<MetadataRecord> records() {
        List<MetadataRecord> records = new ArrayList<>();
        changed.forEach((id, logs) ->
                records.add(
                        new MetadataRecord.KeptChanged(
                                id, image.kept().topic(id).orElseThrow().withRemote(logs))));
        return records;
    }

    /** No leader removes the deleted objects from an entry's manifest, so an empty log has none. */
    private static RemoteLog startingAt(RemoteLog log, long start) {
        RemoteLog rest = log.startingAt(start);
        return rest.isEmpty() && rest.bytes() > 0 ? rest.cleared() : rest;
    }

    private RemoteLog logOf(KeptTopic entry, int partition) {
        return changed.getOrDefault(entry.id(), entry.remote())
                .getOrDefault(partition, RemoteLog.NONE);
    }

    private void put(KeptTopic entry, int partition, RemoteLog log) {
        changed.computeIfAbsent(entry.id(), _ -> new HashMap<>(entry.remote())).put(partition, log);
    }
}
