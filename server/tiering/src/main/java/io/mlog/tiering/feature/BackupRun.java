package io.mlog.tiering.feature;

import io.mlog.core.metadata.command.MetadataLog;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.core.tiering.Coverage;
import io.mlog.model.InternalTopics;
import io.mlog.model.TopicPartition;
import io.mlog.services.remote.BackupService.End;
import io.mlog.services.remote.BackupService.Progress;
import io.mlog.services.remote.BackupService.Uploads;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;

/**
 * Brings one {@link BackupPoint} into the store: first the records, then metadata that refers to
 * them. It works only while {@link #advance} is called. Any thread; its monitor guards its state.
 */
final class BackupRun {
    private final long id;
    private final MetadataLog log;
    private final UploadSurvey survey;
    private final String schemasTopic;
    private final BiPredicate<TopicImage, PartitionImage> scope;
    private BackupPoint point;
    private MetadataImage atStart;

    /** The metadata index that has all the uploads; 0 while records are missing. */
    private long index;

    private boolean busy;

    /** Call it after a barrier of the log. */
    BackupRun(
            long id,
            MetadataLog log,
            UploadSurvey survey,
            String schemasTopic,
            BiPredicate<TopicImage, PartitionImage> scope) {
        this.id = id;
        this.log = log;
        this.survey = survey;
        this.schemasTopic = schemasTopic;
        this.scope = scope;
        this.atStart = log.image();
        this.point = new BackupPoint(atStart, this::isCovered, scope);
    }

    synchronized CompletableFuture<Progress> advance() {
        return survey.ask(point.wanted(), index).thenApply(this::learn);
    }

    /** Whether any broker was uploading wanted records at the last step. */
    synchronized boolean isBusy() {
        return busy;
    }

    /** Stops waiting for records, so that the metadata is saved with those that are uploaded. */
    synchronized void skipRecords() {
        index = index == 0 ? log.appliedIndex() : index;
    }

    private synchronized Progress learn(Uploads uploads) {
        MetadataImage image = log.image();
        busy = uploads.busy();
        if (image.defaults().backups() != atStart.defaults().backups()) {
            // More topics are covered now, as after the first contact with the store.
            atStart = image;
            point = new BackupPoint(atStart, this::isCovered, scope);
            index = 0;
        }
        point.learn(uploads.ends());
        if (point.reach(image) && index == 0 && uploads.damaged().isEmpty()) {
            index = image.appliedIndex();
        }
        if (index > 0 && uploads.backupIndex() >= index) {
            return new Progress(
                    id, point.partitions(), point.completed(), Optional.empty(), notCovered(image));
        }
        String reason =
                waitingFor(image, uploads)
                        + uploads.problem().map(text -> " (last error: " + text + ")").orElse("");
        return new Progress(
                id, point.partitions(), point.completed(), Optional.of(reason), List.of());
    }

    private String waitingFor(MetadataImage image, Uploads uploads) {
        if (index > 0) {
            return "the upload of the metadata";
        }
        if (uploads.damaged().isPresent()) {
            return "the detection and repair of missing objects of " + uploads.damaged().get();
        }
        List<End> unknown = point.unknown();
        // Group state waits for the other partitions, so they are the cause.
        TopicPartition first =
                (unknown.isEmpty() ? point.wanted() : unknown)
                        .stream()
                                .map(End::partition)
                                .map(each ->
                                        new TopicPartition(
                                                image.topic(each.topicId()).orElseThrow().name(),
                                                each.partition()))
                                .min(
                                        Comparator.comparing(
                                                each -> Coverage.isGroupState(each.topic())))
                                .orElseThrow();
        return unknown.isEmpty()
                ? "the upload of " + first
                : "a leader of " + first + " that has a remote store";
    }

    private List<String> notCovered(MetadataImage image) {
        return image.topicsInOrder().stream()
                .filter(topic ->
                        !isCovered(topic) || !isCovered(atStart.topic(topic.id()).orElse(topic)))
                .map(TopicImage::name)
                .filter(name -> !InternalTopics.contains(name))
                .toList();
    }

    private boolean isCovered(TopicImage topic) {
        return Coverage.of(topic, schemasTopic) != Coverage.NONE;
    }
}
