package io.mlog.cli.image;

import io.mlog.config.Setting;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The settings that a translation has produced. A setting of the container's own always wins. */
final class TranslatedSettings {
    /** The image's defaults, which are not choices of the container. */
    private static final Map<String, String> IMAGE_DEFAULTS =
            Map.of(
                    "MLOG_DATA_DIR", "/var/lib/mlog",
                    "MLOG_BIND_ADDR", "0.0.0.0:9092",
                    "MLOG_RAFT_ADDR", "0.0.0.0:9093",
                    "MLOG_RPC_PORT", "9094");

    private final Map<String, String> environment;
    private final Map<String, String> sources = new HashMap<>();
    private final List<String> warnings = new ArrayList<>();

    TranslatedSettings(Map<String, String> environment) {
        this.environment = new HashMap<>(environment);
    }

    /** Whether the container or an earlier call has given the setting a value. */
    boolean has(Setting<?> setting) {
        String value = environment.getOrDefault(setting.variable(), "");
        return !value.isBlank() && !value.equals(IMAGE_DEFAULTS.get(setting.variable()));
    }

    void put(Setting<?> setting, Object value) {
        if (!has(setting)) {
            environment.put(setting.variable(), value.toString());
        }
    }

    /** The same, for the value of a Kafka variable, which error messages then name. */
    void put(Setting<?> setting, String value, String kafkaName) {
        if (!has(setting)) {
            sources.put(setting.variable(), KafkaVariables.PREFIX + kafkaName);
        }
        put(setting, value);
    }

    void warn(String line) {
        warnings.add(line);
    }

    KafkaTranslation result() {
        return new KafkaTranslation(
                Map.copyOf(environment), Map.copyOf(sources), List.copyOf(warnings));
    }
}
