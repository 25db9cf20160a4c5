package io.mlog.tiering.feature;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.core.tiering.Coverage;
import io.mlog.core.tiering.TierPolicy;
import io.mlog.features.FeatureContext;
import io.mlog.model.TopicIdPartition;
import io.mlog.services.remote.BackupService.End;
import io.mlog.tiering.TieringSettings;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * Releases committed offsets and share state for upload only after the records that were written
 * before them. A restore from any backup therefore repeats work instead of skipping it.
 *
 * <p>A round first reads the last stable offsets of the group state, and then takes a {@link
 * BackupPoint} of all records. The state is released when the metadata has reached that point. If
 * compaction has passed the released state, the backup stays as it is until a later release. Owned
 * by the thread of the broker's timer.
 */
final class GroupStateOrder {
    /** With this many rounds waiting, newer state waits for a later round. */
    private static final int MOST_ROUNDS = 12;

    private final FeatureContext broker;
    private final TieringSettings settings;
    private final LocalUploads local;
    private final UploadSurvey survey;
    private final ArrayDeque<Round> rounds = new ArrayDeque<>();
    private boolean asking;
    private long askedMs;
    private volatile List<TopicIdPartition> offline = List.of();

    private record Round(List<End> state, BackupPoint records, long startedMs) {}

    GroupStateOrder(
            FeatureContext broker,
            TieringSettings settings,
            LocalUploads local,
            UploadSurvey survey) {
        this.broker = broker;
        this.settings = settings;
        this.local = local;
        this.survey = survey;
        this.askedMs = broker.timer().nowMs();
    }

    /** The partitions that group state waits for, and that no leader uploads. Any thread. */
    List<TopicIdPartition> offline() {
        return offline;
    }

    void tick() {
        release();
        long nowMs = broker.timer().nowMs();
        boolean urgent = local.isStateWanted();
        long periodMs = Math.min(settings.uploadMs(), TierPolicy.STATE_UPLOAD_MS) / 5 * 4;
        if (asking || (!urgent && nowMs - askedMs < periodMs)) {
            return;
        }
        askedMs = nowMs;
        List<End> state = local.heldState();
        if (state.isEmpty()) {
            rounds.clear();
            return;
        }
        asking = true;
        List<End> wanted =
                urgent && !rounds.isEmpty() ? rounds.getLast().records.wanted() : List.of();
        Executor timer = task -> broker.timer().after(0, task);
        // After a failure, the next period asks again.
        var _ =
                broker.log()
                        .barrier()
                        .thenCompose(_ -> survey.ask(wanted, 0))
                        .thenAcceptAsync(uploads -> learn(state, uploads.ends(), urgent), timer)
                        .whenCompleteAsync((_, _) -> asking = false, timer);
    }

    private void learn(List<End> state, List<End> ends, boolean urgent) {
        Round last = rounds.peekLast();
        boolean due =
                last == null
                        || (!last.state.equals(state)
                                && (urgent
                                        || askedMs - last.startedMs
                                                >= settings.uploadMs() / MOST_ROUNDS));
        if (due && rounds.size() < MOST_ROUNDS) {
            rounds.add(
                    new Round(
                            state,
                            new BackupPoint(broker.log().image(), this::hasRecords),
                            askedMs));
        }
        MetadataImage image = broker.log().image();
        for (Round round : rounds) {
            round.records.learn(ends);
            var _ = round.records.reach(image);
        }
        release();
    }

    private boolean hasRecords(TopicImage topic) {
        return Coverage.of(topic, settings.schemasTopic()) == Coverage.RECORDS;
    }

    private void release() {
        while (!rounds.isEmpty() && rounds.getFirst().records.reach(broker.log().image())) {
            local.release(rounds.remove().state);
        }
        offline =
                rounds.isEmpty()
                        ? List.of()
                        : rounds.getFirst().records.offline(broker.log().image());
    }
}
