package io.mlog.broker.topics;

import static io.mlog.core.metadata.image.TopicConfigs.LOCAL_RETENTION_BYTES;
import static io.mlog.core.metadata.image.TopicConfigs.LOCAL_RETENTION_MS;
import static io.mlog.core.metadata.image.TopicConfigs.REMOTE_COPY_LAG_BYTES;
import static io.mlog.core.metadata.image.TopicConfigs.REMOTE_COPY_LAG_MS;
import static io.mlog.core.metadata.image.TopicConfigs.REMOTE_LOG_COPY_DISABLE;
import static io.mlog.core.metadata.image.TopicConfigs.REMOTE_LOG_DELETE_ON_DISABLE;
import static io.mlog.core.metadata.image.TopicConfigs.REMOTE_STORAGE_ENABLE;
import static io.mlog.core.metadata.image.TopicConfigs.RETENTION_BYTES;
import static io.mlog.core.metadata.image.TopicConfigs.RETENTION_MS;

import io.mlog.config.RemoteSettings;
import io.mlog.config.SchemaSettings;
import io.mlog.config.SettingValues;
import io.mlog.config.TieringDefaults;
import io.mlog.core.metadata.image.TopicConfigs;
import io.mlog.model.ErrorCode;
import io.mlog.model.InternalTopics;
import io.mlog.model.MlogException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Apache Kafka's rules for the configs of a tiered topic, and the default for new topics. They
 * depend on a broker's settings, so a broker applies them before it submits a command. Without a
 * remote store the configs have no effect, and nothing is rejected. Any thread.
 */
public final class TieringRules {
    private static final long AS_TOTAL = -2;
    private static final List<Limits> LIMITS =
            List.of(
                    new Limits(RETENTION_BYTES, LOCAL_RETENTION_BYTES, REMOTE_COPY_LAG_BYTES),
                    new Limits(RETENTION_MS, LOCAL_RETENTION_MS, REMOTE_COPY_LAG_MS));

    private final Supplier<SettingValues> settings;
    private final Supplier<Map<String, String>> topicDefaults;

    /** The names of the three configs of one unit, from the widest limit to the narrowest. */
    private record Limits(String total, String local, String lag) {}

    /** Reads the broker's current settings and topic defaults for each request. */
    public TieringRules(
            Supplier<SettingValues> settings, Supplier<Map<String, String>> topicDefaults) {
        this.settings = settings;
        this.topicDefaults = topicDefaults;
    }

    boolean hasStore() {
        return settings.get().find(RemoteSettings.STORE).isPresent();
    }

    /**
     * The configs with which a topic is created.
     *
     * @throws MlogException INVALID_CONFIG
     */
    Map<String, String> ofNewTopic(String topic, Map<String, String> requested, int level) {
        if (!hasStore()) {
            return requested;
        }
        Map<String, String> configs = new HashMap<>(requested);
        Map<String, String> defaults = new HashMap<>(topicDefaults.get());
        if (isTieredByDefault(topic) && !configs.containsKey(REMOTE_STORAGE_ENABLE)) {
            configs.put(REMOTE_STORAGE_ENABLE, "true");
            // A client that does not know about tiering must be able to choose a short retention.
            LIMITS.forEach(limits -> defaults.remove(limits.local));
            LIMITS.forEach(limits -> defaults.remove(limits.lag));
        }
        new Change(topic, Map.of(), TopicConfigs.check(configs, level), defaults).check();
        return configs;
    }

    private boolean isTieredByDefault(String topic) {
        SettingValues now = settings.get();
        return now.of(TieringDefaults.REMOTE_STORAGE_DEFAULT)
                && !InternalTopics.contains(topic)
                && !topic.equals(now.of(SchemaSettings.SCHEMAS_TOPIC));
    }

    /**
     * Checks a change of a topic's own configs, which are given in canonical spelling.
     *
     * @throws MlogException INVALID_CONFIG
     */
    void check(String topic, Map<String, String> before, Map<String, String> after) {
        if (hasStore()) {
            new Change(topic, before, after, topicDefaults.get()).check();
        }
    }

    /**
     * A rule applies only if one of its configs changes. Values that were stored before the broker
     * had a remote store therefore block no other change, and can be corrected one at a time.
     */
    private record Change(
            String topic,
            Map<String, String> before,
            Map<String, String> after,
            Map<String, String> defaults) {
        void check() {
            if (isSet(REMOTE_STORAGE_ENABLE)) {
                LIMITS.forEach(this::checkLocalRetention);
                LIMITS.forEach(this::checkLag);
                LIMITS.forEach(this::checkStoppedUploads);
            } else if (changes() && !isSet(REMOTE_LOG_DELETE_ON_DISABLE)) {
                throw invalid(
                        "disabling remote.storage.enable deletes the remote records of topic '%s': also set remote.log.delete.on.disable=true to confirm that, or set remote.log.copy.disable=true to stop uploads and keep the records"
                                .formatted(topic));
            }
        }

        private void checkLocalRetention(Limits limits) {
            if (changes(limits.total, limits.local)
                    && TieringDefaults.exceeds(number(limits.local), number(limits.total))) {
                throw invalid(
                        "%s exceeds %s: set %s to a value from 0 to %d or to -2, or raise %s"
                                .formatted(
                                        shown(limits.local),
                                        shown(limits.total),
                                        limits.local,
                                        number(limits.total),
                                        limits.total));
            }
        }

        private void checkLag(Limits limits) {
            String local = number(limits.local) == AS_TOTAL ? limits.total : limits.local;
            if (changes(local, limits.local, limits.lag)
                    && number(local) >= 0
                    && number(limits.lag) > number(local)) {
                throw invalid(
                        "%s exceeds the local retention, which is %s: lower %s to at most %d, or raise %s"
                                .formatted(
                                        shown(limits.lag),
                                        shown(local),
                                        limits.lag,
                                        number(local),
                                        local));
            }
        }

        private void checkStoppedUploads(Limits limits) {
            if (changes(limits.total, limits.local, REMOTE_LOG_COPY_DISABLE)
                    && isSet(REMOTE_LOG_COPY_DISABLE)
                    && number(limits.local) != AS_TOTAL
                    && number(limits.local) != number(limits.total)) {
                throw invalid(
                        "with remote.log.copy.disable=true new records stay on the local disk, so %s must equal %s: set %s=-2"
                                .formatted(shown(limits.local), shown(limits.total), limits.local));
            }
        }

        /** Whether tiering is switched on or off, or one of these configs changes. */
        private boolean changes(String... names) {
            return Stream.concat(Stream.of(REMOTE_STORAGE_ENABLE), Stream.of(names))
                    .anyMatch(name -> !value(name, before).equals(value(name, after)));
        }

        private String shown(String name) {
            return "%s=%d%s%s"
                    .formatted(
                            name,
                            number(name),
                            number(name) == -1 ? " (no limit)" : "",
                            after.containsKey(name) ? "" : " (the broker's default)");
        }

        private boolean isSet(String flag) {
            return value(flag, after).equals("true");
        }

        private long number(String name) {
            return Long.parseLong(value(name, after));
        }

        private String value(String name, Map<String, String> configs) {
            return TopicConfigs.resolve(TopicConfigs.known(name), configs, defaults, 1).value();
        }

        private static MlogException invalid(String message) {
            return new MlogException(ErrorCode.INVALID_CONFIG, message);
        }
    }
}
