package io.mlog.config;

import static io.mlog.config.Setting.Trait.CLUSTER_WIDE;
import static io.mlog.config.Setting.Trait.DYNAMIC;
import static io.mlog.config.SettingForms.choice;

import io.mlog.model.InternalTopic;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** The part of the table of {@link Settings} about the schema registry. */
public final class SchemaSettings {
    /** What a broker's registry does. */
    public enum Mode {
        AUTO,
        READ,
        OFF
    }

    public static final Setting<Mode> SCHEMA_REGISTRY =
            choice(
                            "schema-registry",
                            Mode.AUTO,
                            Mode.class,
                            "auto: serve the schema registry, and accept changes unless another registry uses its topic; read: accept no changes, for example while the topic is mirrored; off: serve no registry.")
                    .with(DYNAMIC, CLUSTER_WIDE);

    public static final Setting<String> SCHEMAS_TOPIC =
            new Setting<>(
                            "schemas-topic",
                            new ValueKind.Name(
                                    Pattern.compile(
                                            "(?!\\.\\.?$|__consumer_offsets$|__transaction_state$|__share_group_state$)[\\w.-]{1,249}"),
                                    "a topic name",
                                    "TOPIC"),
                            Optional.of(InternalTopic.SCHEMAS.defaultName()),
                            "Topic in which the schema registry is stored. Use the same on every broker.")
                    .with(CLUSTER_WIDE);

    static final List<Setting<?>> ALL = List.of(SCHEMA_REGISTRY, SCHEMAS_TOPIC);

    private SchemaSettings() {}

    /** The registry's topic; empty if the registry is off. */
    public static Optional<String> topicInUse(SettingValues values) {
        return values.of(SCHEMA_REGISTRY) == Mode.OFF
                ? Optional.empty()
                : Optional.of(values.of(SCHEMAS_TOPIC));
    }
}
