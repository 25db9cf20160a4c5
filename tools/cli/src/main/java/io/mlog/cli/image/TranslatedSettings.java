package io.mlog.cli.image;

import io.mlog.config.BrokerConfig;
import io.mlog.config.ConfigRefusedException;
import io.mlog.config.Setting;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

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
    private final List<String> findings = new ArrayList<>();
    private final Map<Setting<?>, String> newVariables = new HashMap<>();

    TranslatedSettings(Map<String, String> environment) {
        this.environment = new HashMap<>(environment);
    }

    /** Whether the container or an earlier call has given the setting a value. */
    boolean has(Setting<?> setting) {
        String value = environment.getOrDefault(setting.variable(), "");
        return !value.isBlank() && !value.equals(IMAGE_DEFAULTS.get(setting.variable()));
    }

    Optional<String> find(Setting<?> setting) {
        return Optional.ofNullable(environment.get(setting.variable())).filter(_ -> has(setting));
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

    /** Notes that release 0.2.0 ignored the variable from which the setting gets its value. */
    void markNew(Setting<?> setting, String origin) {
        if (!has(setting)) {
            newVariables.put(setting, origin);
        }
    }

    /** Adds a sentence to the broker's finding about ignored settings. */
    void report(String sentence) {
        findings.add(sentence);
    }

    void warn(String line) {
        warnings.add(line);
    }

    List<String> warnings() {
        return List.copyOf(warnings);
    }

    /** The configuration. An error names the Kafka variable behind a translated one. */
    BrokerConfig read(List<String> flags) {
        try {
            return BrokerConfig.read(flags, environment, newVariables).withIgnored(findings);
        } catch (ConfigRefusedException e) {
            throw new ConfigRefusedException(
                    Pattern.compile("MLOG_\\w+")
                            .matcher(String.valueOf(e.getMessage()))
                            .replaceAll(name -> sources.getOrDefault(name.group(), name.group())));
        }
    }
}
