package io.mlog.broker;

import io.mlog.config.ConfigRefusedException;
import io.mlog.config.LiveConfig;
import io.mlog.config.NewVariable;
import io.mlog.config.Setting;
import io.mlog.config.SettingValues;
import io.mlog.config.Settings;
import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.MetadataCommand.DeclareDefaults;
import io.mlog.core.metadata.image.ClusterDefaults;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.features.FeatureContext;
import io.mlog.model.FindingCause;
import io.mlog.model.Remedy;
import io.mlog.services.Feature;
import io.mlog.services.cluster.FindingReport;
import io.mlog.services.runtime.Retry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Declares the {@link ClusterDefaults} with which this broker was started, and reports the startup
 * values that cannot take effect. A broker without such values writes nothing. Guarded by its
 * monitor.
 */
final class StartupDefaults implements Feature {
    private static final Logger LOG = LoggerFactory.getLogger(StartupDefaults.class);
    private static final Retry RETRY = Retry.every(200);

    private final FeatureContext broker;
    private final LiveConfig live;
    private final Map<String, String> values;
    private CompletableFuture<?> declaration = CompletableFuture.completedFuture(true);

    StartupDefaults(FeatureContext broker, LiveConfig live) {
        this.broker = broker;
        this.live = live;
        this.values = new HashMap<>(live.started().settings().stored());
        for (Setting<Long> setting : List.of(Settings.RETENTION_MS, Settings.RETENTION_BYTES)) {
            long limit = live.started().settings().of(setting);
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
    public void entered(Phase phase) {
        if (phase == Phase.SERVING) {
            withoutEffect(_ -> {}).forEach(LOG::warn);
        }
    }

    @Override
    public void report(FindingReport report) {
        List<Remedy> remedies = new ArrayList<>();
        List<String> sentences = withoutEffect(remedies::add);
        if (!sentences.isEmpty()) {
            report.cluster(
                    FindingReport.Level.WARNING,
                    FindingCause.SETTING_IGNORED,
                    String.join(" ", sentences),
                    remedies.toArray(Remedy[]::new));
        }
    }

    private List<String> withoutEffect(Consumer<Remedy> remedies) {
        String node = broker.config().node().nodeId();
        List<String> sentences = new ArrayList<>();
        StringJoiner names = new StringJoiner(", ");
        Remedy apply = Remedy.of("config");
        SettingValues now = live.now().settings();
        for (NewVariable variable : now.newVariables()) {
            Setting<?> setting = variable.setting();
            try {
                String value = variable.checkedText();
                if (now.sourceOf(setting) != SettingValues.Source.ALL_BROKERS
                        && !now.textOf(setting).equals(Optional.of(value))) {
                    names.add(variable.name());
                    apply =
                            apply.with(
                                    "--set",
                                    setting.name()
                                            + "="
                                            + ClusterDefaults.asTyped(setting.name(), value));
                }
            } catch (ConfigRefusedException invalid) {
                sentences.add(
                        "Correct or remove a variable that %s ignores: %s."
                                .formatted(node, invalid.getMessage()));
            }
        }
        if (names.length() > 0) {
            remedies.accept(apply);
            sentences.add(
                    "%s ignores %s, as did the release that created the cluster. Such a value can change which records are kept. To apply the values, run %s."
                            .formatted(node, names, apply));
        }
        return sentences;
    }

    @Override
    public synchronized void close() {

        declaration.cancel(false);
    }
}
