package io.mlog.tiering.feature;

import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.core.tiering.Coverage;
import io.mlog.features.FeatureContext;
import io.mlog.features.FencingRecordService.Cause;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.services.Feature;
import io.mlog.services.cluster.FindingReport;
import io.mlog.services.metrics.Samples;
import io.mlog.services.remote.BackupService;
import io.mlog.services.remote.RemoteStoreStatus;
import io.mlog.tiering.Tiering;
import io.mlog.tiering.TieringSettings;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiPredicate;

/**
 * The cluster's backup as one broker sees it: its age, the order of its uploads, and the runs that
 * complete it on request and at a stop. Any thread.
 */
public final class ClusterBackup implements Feature, BackupService {
    /** A further run replaces the oldest one, whose client then starts again. */
    private static final int MOST_RUNS = 8;

    /** Every JSON parser reads such a number exactly. */
    private static final long RUN_IDS = 1L << 53;

    private static final long LEAST_TICK_MS = 50;
    private static final long MOST_TICK_MS = 1000;

    private final FeatureContext broker;
    private final TieringSettings settings;
    private final LocalUploads local;
    private final UploadSurvey survey;
    private final GroupStateOrder order;
    private final SequencedMap<Long, BackupRun> runs = new LinkedHashMap<>(); // guarded by this
    private volatile boolean ranAtStop;

    public ClusterBackup(FeatureContext broker, Tiering tiering) {
        this.broker = broker;
        this.settings = BrokerTiering.settings(broker);
        this.local = new LocalUploads(broker, tiering);
        this.survey = new UploadSurvey(broker, this);
        this.order = new GroupStateOrder(broker, settings, local, survey);
        if (settings.hasStore()) {
            tiering.scheduleBy(local);
            broker.timer().every(MOST_TICK_MS, local::tick);
            broker.timer().every(MOST_TICK_MS, new BacklogUploads(broker, local)::tick);
            broker.timer()
                    .every(
                            Math.clamp(settings.uploadMs() / 10, LEAST_TICK_MS, MOST_TICK_MS),
                            order::tick);
        }
    }

    @Override
    public synchronized CompletableFuture<Progress> backUp(long run, boolean allTopics) {
        Optional<String> inactive = whyInactive();
        if (inactive.isPresent()) {
            return CompletableFuture.failedFuture(
                    new MlogException(ErrorCode.INVALID_REQUEST, inactive.get()));
        }
        BackupRun known = runs.get(run);
        CompletableFuture<Progress> progress =
                known != null
                        ? known.advance()
                        : (allTopics
                                        ? backUpAllTopics()
                                        : CompletableFuture.<Void>completedFuture(null))
                                .thenCompose(_ -> start((_, _) -> true))
                                .thenCompose(BackupRun::advance);
        return progress.thenApply(now -> {
            if (now.waitingFor().isEmpty()) {
                undecided().requireNone(now.notCovered());
            }
            return now;
        });
    }

    /** A broker of an earlier release could not even read the command. */
    private CompletableFuture<Void> backUpAllTopics() {
        int level = broker.log().image().level();
        if (level < MetadataLevel.TOPIC_BACKUPS) {
            return CompletableFuture.failedFuture(
                    new MlogException(
                            ErrorCode.UNSUPPORTED_VERSION,
                            "backing up topics without tiering needs metadata version %d, but the cluster is at version %d: finish the upgrade of the cluster first"
                                    .formatted(MetadataLevel.TOPIC_BACKUPS, level)));
        }
        return broker.log()
                .submit(new MetadataCommand.BackUpAllTopics())
                .thenAccept(result -> {
                    if (result instanceof CommandResult.Refused rejected) {
                        throw rejected.toException();
                    }
                });
    }

    private UndecidedTopics undecided() {
        return UndecidedTopics.of(broker.log().image(), settings.schemasTopic());
    }

    private CompletableFuture<BackupRun> start(BiPredicate<TopicImage, PartitionImage> scope) {
        return broker.log().barrier().thenApply(_ -> newRun(scope));
    }

    private synchronized BackupRun newRun(BiPredicate<TopicImage, PartitionImage> scope) {
        long id = ThreadLocalRandom.current().nextLong(1, RUN_IDS);
        BackupRun run = new BackupRun(id, broker.log(), survey, settings.schemasTopic(), scope);
        if (runs.size() == MOST_RUNS) {
            runs.remove(runs.keySet().iterator().next());
        }
        runs.put(id, run);
        return run;
    }

    @Override
    public CompletableFuture<Age> age() {
        if (whyInactive().isPresent()) {
            return CompletableFuture.completedFuture(new Age(OptionalLong.empty(), 0));
        }
        BackupPoint point =
                new BackupPoint(
                        broker.log().image(),
                        topic -> Coverage.of(topic, settings.schemasTopic()) != Coverage.NONE);
        return survey.ask(List.of(), 0)
                .thenApply(uploads -> {
                    point.learn(uploads.ends());
                    return new Age(OptionalLong.of(uploads.ageMs()), point.unknown().size());
                });
    }

    @Override
    public Uploads sync(List<End> wanted, long backupIndex) {
        Uploads uploads = local.sync(wanted, backupIndex);
        // A round wants only records, so rounds cannot keep starting each other.
        if (settings.hasStore() && wanted.stream().anyMatch(this::isGroupState)) {
            broker.timer().after(0, order::tick);
        }
        return uploads;
    }

    private boolean isGroupState(End end) {
        return broker.log()
                .image()
                .topic(end.partition().topicId())
                .filter(topic -> Coverage.isGroupState(topic.name()))
                .isPresent();
    }

    @Override
    public void entered(Phase phase) {
        if (phase == Phase.BEFORE_HANDOVER) {
            beforeHandOver();
        } else if (phase == Phase.AFTER_LAST_REQUEST) {
            afterLastRequest();
        }
    }

    /** Uploads what no other broker takes over, while this broker still votes. Blocks. */
    private void beforeHandOver() {
        // Of two brokers that stop together, at least one learns that the other is stopping.
        local.stopping();
        int self = broker.self().brokerId();
        if (whyInactive().isPresent()
                || broker.log().image().brokers().values().stream()
                        .allMatch(other -> other.id() == self || other.fenced())) {
            return;
        }
        ranAtStop = true;
        FinalBackup backup = new FinalBackup(broker.timer());
        List<Integer> staying = backup.staying(survey);
        MetadataImage image = broker.log().image();
        StopScope scope = new StopScope(image, self, staying, broker.log().leadership().voters());
        if (scope.needsBackup(settings.schemasTopic())) {
            broker.records()
                    .fence(
                            Cause.STOP,
                            name -> image.partition(name).filter(scope::goesOffline).isPresent(),
                            "the broker is stopping; retry in a moment");
            backup.await(start(scope::includes));
        }
    }

    /** Completes the backup of the only running broker, which no longer accepts writes. Blocks. */
    private void afterLastRequest() {
        if (!ranAtStop && whyInactive().isEmpty()) {
            new FinalBackup(broker.timer()).await(start((_, _) -> true));
        }
    }

    private Optional<String> whyInactive() {
        return RemoteStoreStatus.whyInactive(settings.hasStore(), broker.config().node().nodeId());
    }

    @Override
    public void report(FindingReport report) {
        if (settings.hasStore()) {
            OldBackupFindings findings =
                    new OldBackupFindings(broker.log().image(), settings.uploadMs(), report);
            findings.report(local.waiting(), order.offline());
            findings.reportPauses(broker.hosted().all());
        }
        if (whyInactive().isEmpty()) {
            undecided().report(report);
        }
    }

    @Override
    public void collect(Samples samples) {
        if (settings.hasStore()) {
            samples.gauge(
                    "mlog_remote_backup_age_seconds",
                    "How long the oldest data that this broker has to upload has waited.",
                    local.ageMs() / 1e3);
            samples.gauge(
                    "mlog_remote_upload_interval_seconds",
                    "The setting remote-upload-ms.",
                    settings.uploadMs() / 1e3);
        }
    }
}
