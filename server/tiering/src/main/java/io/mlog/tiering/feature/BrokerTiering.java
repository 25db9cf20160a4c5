package io.mlog.tiering.feature;

import io.mlog.config.BrokerConfig;
import io.mlog.config.RemoteSettings;
import io.mlog.config.SchemaSettings;
import io.mlog.config.SettingValues;
import io.mlog.features.FeatureContext;
import io.mlog.schemas.feature.RestoredSchemaIds;
import io.mlog.services.Feature;
import io.mlog.services.runtime.ScheduledTimer;
import io.mlog.services.runtime.Workers;
import io.mlog.services.runtime.Workers.OnFailure;
import io.mlog.storage.DataDirectory;
import io.mlog.storage.file.DiskSpace;
import io.mlog.storage.file.RealFileStore;
import io.mlog.tiering.Tiering;
import io.mlog.tiering.TieringContext;
import io.mlog.tiering.TieringSettings;
import io.mlog.tiering.backup.Collector;
import io.mlog.tiering.objects.TransferBuffers;
import io.mlog.tiering.read.ChunkCache;
import io.mlog.tiering.read.RemoteReader;
import io.mlog.tiering.write.Uploader;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ExecutorService;

/** Creates the parts of tiered storage, backup and restore. */
public final class BrokerTiering {
    private static final String CACHE_DIRECTORY = "remote-cache";
    private static final int REBUILD_THREADS = 8;
    private static final int LOOKUP_THREADS = 16;
    private static final int MAX_WAITING_LOOKUPS = 10_000;

    private BrokerTiering() {}

    /** Starts no thread and loads no client before the store is used. */
    public static List<Feature> features(FeatureContext broker) {
        Tiering tiering = of(broker);
        ClusterBackup backup = new ClusterBackup(broker, tiering);
        return List.of(
                tiering,
                new TieringNotices(tiering.status().configured()),
                new StoreHealth(broker, tiering),
                backup,
                new ClusterRestore(broker, tiering, backup, RestoredSchemaIds::new));
    }

    private static Tiering of(FeatureContext broker) {
        ObjectStores.requireUsable(broker.config().settings());
        return new Tiering(settings(broker), broker.log(), broker.timer(), () -> context(broker));
    }

    static TieringSettings settings(FeatureContext broker) {
        SettingValues values = broker.config().settings();
        return new TieringSettings(
                values.find(RemoteSettings.STORE).isPresent(),
                values.of(RemoteSettings.UPLOAD_MS),
                values.of(RemoteSettings.UPLOAD_BYTES_PER_SECOND),
                values.of(RemoteSettings.DELETE_DELAY_MS),
                broker.config().storage().producerIdExpirationMs(),
                values.of(SchemaSettings.SCHEMAS_TOPIC));
    }

    private static TieringContext context(FeatureContext broker) {
        BrokerConfig config = broker.config();
        DataDirectory directory = broker.directory();
        DiskSpace space = directory.diskSpace();
        Optional<String> self = Optional.of(config.node().nodeId());
        return new TieringContext(
                () -> ObjectStores.openForBroker(config.settings(), new RealFileStore()),
                broker.hosted(),
                () -> broker.log().leadership().leaderNodeId().equals(self),
                threads(broker.workers()),
                new ChunkCache.Disk(
                        directory.files(),
                        directory.root().resolve(CACHE_DIRECTORY),
                        config.settings().of(RemoteSettings.CACHE_BYTES),
                        () ->
                                space.full()
                                        ? 0
                                        : space.capacity().usableBytes()
                                                - config.storage().diskReserveBytes()),
                new TransferBuffers(() -> ByteBuffer.allocateDirect(TransferBuffers.BYTES)),
                broker.memory(),
                broker.clock(),
                broker.clock(),
                new Random(new SecureRandom().nextLong()),
                ClusterKeyCipher.of(config));
    }

    private static TieringContext.Threads threads(Workers workers) {
        ScheduledTimer timer = workers.timer("mlog-tiering");
        ExecutorService uploads =
                workers.limitedByCallers("mlog-upload", Uploader.THREADS, OnFailure.STOP_BROKER);
        ExecutorService rebuilds =
                workers.limitedByCallers("mlog-rebuild", REBUILD_THREADS, OnFailure.STOP_BROKER);
        ExecutorService downloads =
                workers.limitedByCallers(
                        "mlog-download", RemoteReader.THREADS, OnFailure.STOP_BROKER);
        ExecutorService lookups =
                workers.bounded(
                        "mlog-remote-lookup-", LOOKUP_THREADS, MAX_WAITING_LOOKUPS, OnFailure.LOG);
        ExecutorService collection =
                workers.limitedByCallers("mlog-collect", Collector.THREADS, OnFailure.STOP_BROKER);
        return new TieringContext.Threads(
                timer,
                uploads,
                rebuilds,
                downloads,
                lookups,
                collection,
                () -> {
                    timer.finish();
                    List.of(uploads, rebuilds, downloads, lookups, collection)
                            .forEach(ExecutorService::shutdown);
                });
    }
}
