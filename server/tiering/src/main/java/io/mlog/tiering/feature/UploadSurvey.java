package io.mlog.tiering.feature;

import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.features.FeatureContext;
import io.mlog.features.client.Lane;
import io.mlog.features.client.Route;
import io.mlog.model.MlogException;
import io.mlog.protocol.SyncUploads;
import io.mlog.rpc.UploadEnds;
import io.mlog.services.remote.BackupService;
import io.mlog.services.remote.BackupService.End;
import io.mlog.services.remote.BackupService.Uploads;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Sends SyncUploads to all brokers, and combines their responses. Any thread; does not block. */
final class UploadSurvey {
    private static final int TIMEOUT_MS = 2000;
    private static final Lane LANE = Lane.json("backup", 16 << 20).withRetries();

    /** Keeps a request small. The other partitions follow in later requests. */
    private static final int MOST_WANTED = 2000;

    private final FeatureContext broker;
    private final BackupService local;

    UploadSurvey(FeatureContext broker, BackupService local) {
        this.broker = broker;
        this.local = local;
    }

    /** A broker that does not respond contributes only a problem. */
    CompletableFuture<Uploads> ask(List<End> wanted, long backupIndex) {
        List<End> first = wanted.subList(0, Math.min(wanted.size(), MOST_WANTED));
        SyncUploads.Request request = new SyncUploads.Request(UploadEnds.write(first), backupIndex);
        CompletableFuture<Uploads> all =
                CompletableFuture.supplyAsync(
                        () -> local.sync(wanted, backupIndex),
                        task -> broker.timer().after(0, task));
        for (BrokerImage other : broker.log().image().brokers().values()) {
            if (other.id() != broker.self().brokerId() && !other.fenced()) {
                all = all.thenCombine(ask(other, request), UploadSurvey::sum);
            }
        }
        return all;
    }

    private CompletableFuture<Uploads> ask(BrokerImage other, SyncUploads.Request request) {
        return broker.client()
                .call(LANE, Route.to(other.rpcAddress()), request, TIMEOUT_MS)
                .thenApply(its ->
                        new Uploads(
                                UploadEnds.read(its.ends()),
                                its.ageMs(),
                                its.backupIndex(),
                                its.busy(),
                                its.problem(),
                                its.staying() ? List.of(other.id()) : List.of(),
                                its.damaged()))
                .exceptionally(failure ->
                        new Uploads(
                                List.of(),
                                0,
                                -1,
                                false,
                                Optional.ofNullable(MlogException.causeOf(failure).getMessage()),
                                List.of(),
                                Optional.empty()));
    }

    private static Uploads sum(Uploads one, Uploads other) {
        return new Uploads(
                Stream.concat(one.ends().stream(), other.ends().stream()).toList(),
                Math.max(one.ageMs(), other.ageMs()),
                Math.max(one.backupIndex(), other.backupIndex()),
                one.busy() || other.busy(),
                one.problem().or(other::problem),
                Stream.concat(one.staying().stream(), other.staying().stream()).toList(),
                one.damaged().or(other::damaged));
    }
}
