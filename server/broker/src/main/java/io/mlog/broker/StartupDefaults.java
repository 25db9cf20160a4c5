package io.mlog.broker;

import io.mlog.config.Setting;
import io.mlog.config.SettingValues;
import io.mlog.config.Settings;
import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.MetadataCommand.DeclareDefaults;
import io.mlog.core.metadata.image.ClusterDefaults;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.features.FeatureContext;
import io.mlog.services.Feature;
import io.mlog.services.runtime.Retry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Declares the {@link ClusterDefaults} with which this broker was started. A broker without such
 * values writes nothing. Guarded by its monitor.
 */
final class StartupDefaults implements Feature {
    private static final Retry RETRY = Retry.every(200);

    private final FeatureContext broker;
    private final Map<String, String> values;
    private CompletableFuture<?> declaration = CompletableFuture.completedFuture(true);

    StartupDefaults(FeatureContext broker, SettingValues started) {
        this.broker = broker;
        this.values = new HashMap<>(started.stored());
        for (Setting<Long> setting : List.of(Settings.RETENTION_MS, Settings.RETENTION_BYTES)) {
            long limit = started.of(setting);
            if (limit >= 0) {
                values.put(setting.name(), Long.toString(limit));
            }
        }
    }

    /** Completes when the metadata has this broker's values. */
    synchronized CompletableFuture<?> declare() {
        MetadataImage image = broker.log().image();
        int id = broker.self().brokerId();
        if (!image.defaults().declaredBy(id).equals(values)) {
            var command = new DeclareDefaults(id, broker.self().bootEpoch(), values);
            declaration =
                    RETRY.run(
                            broker.timer(),
                            () -> broker.log().submit(command),
                            (result, failure, _) ->
                                    failure != null
                                            || (result instanceof CommandResult.Refused refused
                                                    && refused.code().retriable()));
        }
        return declaration;
    }

    @Override
    public synchronized void close() {

        declaration.cancel(false);
    }
}
