package io.mlog.config;

import static io.mlog.config.Setting.Trait.SHARED;
import static io.mlog.config.SettingForms.flag;
import static io.mlog.config.SettingForms.number;

import io.mlog.config.Setting.Trait;
import io.mlog.core.metadata.image.ClusterDefaults;
import io.mlog.core.metadata.image.KeptImage;
import io.mlog.core.metadata.image.MetadataLimits;
import io.mlog.core.metadata.image.TopicConfig;
import io.mlog.core.metadata.image.TopicConfig.Values;
import io.mlog.core.metadata.image.TopicConfigs;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The part of the table of {@link Settings} whose values are stored in the metadata. The default of
 * a topic config takes its name, range and meaning from that config.
 */
public final class ClusterDefaultSettings {
    public static final Setting<Long> DEFAULT_REPLICATION_FACTOR =
            stored(
                    number(
                            ClusterDefaults.REPLICATION_FACTOR,
                            ClusterDefaults.DEFAULT_REPLICAS,
                            1,
                            MetadataLimits.REPLICAS_OF_PARTITION,
                            "",
                            "Replication factor of topics that name none. With fewer brokers, such topics have fewer replicas until the cluster grows. Raising the value adds replicas to them, and lowering it removes none."),
                    SHARED);

    public static final Setting<Boolean> DELETE_TOPIC_ENABLE =
            stored(
                    flag(
                            ClusterDefaults.DELETE_TOPIC_ENABLE,
                            true,
                            "Whether topics can be deleted."),
                    SHARED);

    public static final Setting<Long> UNDELETE_WINDOW_MS =
            stored(
                    number(
                            KeptImage.WINDOW,
                            KeptImage.DEFAULT_WINDOW_MS,
                            0,
                            365 * KeptImage.DEFAULT_WINDOW_MS,
                            "ms",
                            "How long a deleted topic, and the records that a shortened retention has removed, can be undeleted. 0 makes deletions final, and discards what is kept."),
                    SHARED);

    static final List<Derived> DERIVED =
            List.of(
                    derive("cleanup.policy", "log.cleanup.policy", SHARED),
                    derive("compression.gzip.level", "compression.gzip.level"),
                    derive("compression.lz4.level", "compression.lz4.level"),
                    derive("compression.type", "compression.type"),
                    derive("compression.zstd.level", "compression.zstd.level"),
                    derive("delete.retention.ms", "log.cleaner.delete.retention.ms", SHARED),
                    derive("file.delete.delay.ms", "log.segment.delete.delay.ms"),
                    derive("flush.messages", "log.flush.interval.messages", SHARED),
                    derive("flush.ms", "log.flush.interval.ms", SHARED),
                    derive("max.compaction.lag.ms", "log.cleaner.max.compaction.lag.ms", SHARED),
                    derive("max.decompressed.message.bytes", "max.decompressed.message.bytes"),
                    derive("message.timestamp.after.max.ms", "log.message.timestamp.after.max.ms"),
                    derive(
                            "message.timestamp.before.max.ms",
                            "log.message.timestamp.before.max.ms"),
                    derive("message.timestamp.type", "log.message.timestamp.type"),
                    derive("min.cleanable.dirty.ratio", "log.cleaner.min.cleanable.ratio"),
                    derive("min.compaction.lag.ms", "log.cleaner.min.compaction.lag.ms", SHARED),
                    derive("min.insync.replicas", "min.insync.replicas", SHARED),
                    derive("preallocate", "log.preallocate"),
                    derive("remote.copy.lag.bytes", "log.remote.copy.lag.bytes", SHARED),
                    derive("remote.copy.lag.ms", "log.remote.copy.lag.ms", SHARED),
                    derive("segment.index.bytes", "log.index.size.max.bytes"),
                    derive("segment.jitter.ms", "log.roll.jitter.ms"),
                    derive(
                            "unclean.leader.election.enable",
                            "unclean.leader.election.enable",
                            SHARED));

    static final List<Setting<?>> ALL =
            Stream.<Setting<?>>concat(
                            Stream.of(
                                    DEFAULT_REPLICATION_FACTOR,
                                    DELETE_TOPIC_ENABLE,
                                    UNDELETE_WINDOW_MS),
                            DERIVED.stream().map(Derived::setting))
                    .toList();

    /** The default of a topic config, and the broker config that Kafka has for it. */
    record Derived(TopicConfig config, Setting<?> setting, String kafkaName) {}

    private ClusterDefaultSettings() {}

    /** The setting for the default of this topic config. */
    static Setting<?> of(String topicConfig) {
        return DERIVED.stream()
                .filter(each -> each.config.name().equals(topicConfig))
                .findAny()
                .orElseThrow()
                .setting;
    }

    private static Derived derive(String name, String kafkaName, Trait... traits) {
        TopicConfig config = TopicConfigs.known(name);
        Setting<?> setting =
                new Setting<>(
                        ClusterDefaults.settingOf(name),
                        kindOf(config),
                        Optional.of(config.defaultValue()).filter(text -> !text.isEmpty()),
                        name.equals(TopicConfigs.CLEANUP_POLICY)
                                ? "The cleanup.policy that is stored in each new topic that does not set one. Existing topics do not change."
                                : "Default of the topic config " + name + ".");
        return new Derived(config, stored(setting, traits), kafkaName);
    }

    private static ValueKind<?> kindOf(TopicConfig config) {
        String name = config.name();
        String unit = name.endsWith(".ms") ? "ms" : name.endsWith(".bytes") ? "bytes" : "";
        return switch (config.values()) {
            case Values.Int32(int min, int max) -> new ValueKind.WholeNumber(min, max, unit);
            case Values.Int64(long min, long max) -> new ValueKind.WholeNumber(min, max, unit);
            case Values.Flag _ -> new ValueKind.Switch();
            case Values.Decimal _,
                    Values.Text _,
                    Values.OneOf _,
                    Values.ListOf _,
                    Values.Replicas _ ->
                    new ValueKind.OfTopicConfig(config);
        };
    }

    private static <T> Setting<T> stored(Setting<T> setting, Trait... traits) {
        List<Trait> all = new ArrayList<>(List.of(Trait.STORED, Trait.DYNAMIC, Trait.INHERITED));
        all.addAll(List.of(traits));
        return setting.with(all.toArray(new Trait[0]));
    }
}
