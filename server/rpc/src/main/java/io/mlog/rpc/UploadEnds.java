package io.mlog.rpc;

import io.mlog.model.TopicIdPartition;
import io.mlog.protocol.SyncUploads;
import io.mlog.services.remote.BackupService;
import java.util.List;

/** Converts the offsets in {@link SyncUploads}, for its handler and its sender. */
public final class UploadEnds {
    private UploadEnds() {}

    public static List<BackupService.End> read(List<SyncUploads.End> ends) {
        return ends.stream()
                .map(end ->
                        new BackupService.End(
                                new TopicIdPartition(end.topicId(), end.partition()),
                                end.leaderEpoch(),
                                end.offset()))
                .toList();
    }

    public static List<SyncUploads.End> write(List<BackupService.End> ends) {
        return ends.stream()
                .map(end ->
                        new SyncUploads.End(
                                end.partition().topicId(),
                                end.partition().partition(),
                                end.leaderEpoch(),
                                end.offset()))
                .toList();
    }
}
