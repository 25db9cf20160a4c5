package io.mlog.broker.topics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.config.BrokerConfig;
import io.mlog.config.LiveConfig;
import io.mlog.config.TopicDefaultConfigs;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.model.ErrorCode;
import io.mlog.model.InternalTopics;
import io.mlog.model.MlogException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.junit.jupiter.api.Test;

final class TieringRulesTest {
    private static final String STORE = "--remote-store=file:///store";
    private static final String BY_DEFAULT = "--remote-storage-default=true";
    private static final String ENABLED = "remote.storage.enable=true";
    private static final List<String> FLAGS =
            List.of(
                    "remote.storage.enable",
                    "remote.log.copy.disable",
                    "remote.log.delete.on.disable");

    @Test
    void aChangeOfValidConfigsIsRejectedExactlyIfKafkaRejectsIt() {
        Random random = new Random(37);
        int rejected = 0;
        int accepted = 0;
        for (String local : List.of("-2", "10")) {
            TieringRules rules = rules(STORE, "--retention-ms=20", "--local-retention-ms=" + local);
            Map<String, String> defaults =
                    Map.of("retention.ms", "20", "local.retention.ms", local);
            Map<String, String> before = Map.of();
            for (int i = 0; i < 3000; i++) {
                Map<String, String> after = changed(before, random);
                boolean valid = kafkaAccepts(before, after, defaults);
                assertThat(accepts(rules, before, after))
                        .as("from %s to %s with %s", before, after, defaults)
                        .isEqualTo(valid);
                rejected += valid ? 0 : 1;
                accepted += valid && "true".equals(after.get(FLAGS.getFirst())) ? 1 : 0;
                before = valid ? after : before;
            }
        }
        assertThat(List.of(rejected, accepted)).allMatch(count -> count > 500);
    }

    private static Map<String, String> changed(Map<String, String> configs, Random random) {
        Map<String, String> changed = new TreeMap<>(configs);
        for (int edits = 1 + random.nextInt(3); edits > 0; edits--) {
            String unit = random.nextBoolean() ? ".ms" : ".bytes";
            String limit = List.of("-1", "0", "10", "20").get(random.nextInt(4));
            String flag = FLAGS.get(random.nextInt(FLAGS.size()));
            switch (random.nextInt(6)) {
                case 0 -> changed.put("retention" + unit, limit);
                case 1 -> changed.put("local.retention" + unit, limit);
                case 2 -> changed.put("remote.copy.lag" + unit, limit);
                case 3 -> changed.put(flag, Boolean.toString(random.nextInt(3) > 0));
                case 4 -> changed.put("local.retention" + unit, "-2");
                default -> changed.keySet().removeIf(_ -> random.nextInt(3) == 0);
            }
        }
        return changed;
    }

    private static boolean kafkaAccepts(
            Map<String, String> before, Map<String, String> after, Map<String, String> defaults) {
        try {
            LogConfig.validate(before, after, defaults, true);
            return true;
        } catch (ConfigException | InvalidConfigurationException rejected) {
            return false;
        }
    }

    @Test
    void anErrorNamesBothValuesTheirOriginAndTheRemedy() {
        TieringRules rules = rules(STORE, "--local-retention-ms=5000");

        assertThatThrownBy(() -> create(rules, "t", ENABLED, "retention.ms=1000"))
                .hasMessageContaining(
                        "local.retention.ms=5000 (the broker's default) exceeds retention.ms=1000: set local.retention.ms to a value from 0 to 1000 or to -2");
        assertThatThrownBy(() -> create(rules, "t", ENABLED, "remote.log.copy.disable=true"))
                .hasMessageContaining("retention.ms=-1 (no limit)")
                .hasMessageContaining("set local.retention.ms=-2");
    }

    @Test
    void valuesAreCheckedInAnySpelling() {
        assertThatThrownBy(() ->
                        create(
                                rules(STORE),
                                "t",
                                "remote.storage.enable= TRUE",
                                "retention.ms= 1",
                                "local.retention.ms=2 "))
                .hasMessageContaining("exceeds");
        assertThatThrownBy(() -> create(rules(STORE), "t", ENABLED, "local.retention.ms=soon"))
                .isInstanceOf(MlogException.class)
                .hasMessageContaining("soon");
    }

    @Test
    void withoutAStoreNothingIsRejected() {
        String[] invalid = {ENABLED, "retention.ms=1", "local.retention.ms=2"};

        assertThat(create(rules(), "t", invalid)).isEqualTo(configs(invalid));
        assertThat(accepts(rules(), configs(invalid), Map.of())).isTrue();
    }

    @Test
    void invalidStoredValuesBlockNoOtherChangeAndCanBeCorrectedOneAtATime() {
        Map<String, String> stored =
                configs(
                        ENABLED,
                        "retention.ms=1",
                        "local.retention.ms=2",
                        "retention.bytes=1",
                        "local.retention.bytes=2");

        assertThat(accepts(rules(STORE), stored, with(stored, "segment.ms=5"))).isTrue();
        assertThat(accepts(rules(STORE), stored, with(stored, "retention.ms=2"))).isTrue();
        assertThat(accepts(rules(STORE), stored, with(stored, "local.retention.ms=3"))).isFalse();
    }

    @Test
    void aCompactedTopicCanBeTiered() {
        assertThat(create(rules(STORE), "t", ENABLED, "cleanup.policy=compact")).hasSize(2);
    }

    @Test
    void theDefaultIsStoredUnlessTheTopicDecidesOrHoldsInternalState() {
        TieringRules rules = rules(STORE, BY_DEFAULT);

        assertThat(create(rules, "t")).isEqualTo(configs(ENABLED));
        assertThat(create(rules, "t", "remote.storage.enable=false")).containsValue("false");
        assertThat(create(rules, InternalTopics.CONSUMER_OFFSETS)).isEmpty();
        assertThat(create(rules, "_schemas")).isEmpty();
        assertThat(create(rules(STORE), "t")).isEmpty();
    }

    @Test
    void aTopicThatIsTieredByDefaultMayHaveAShortRetention() {
        TieringRules rules = rules(STORE, BY_DEFAULT, "--local-retention-ms=5000");

        assertThat(create(rules, "t", "retention.ms=1000"))
                .isEqualTo(configs(ENABLED, "retention.ms=1000"));
        assertThatThrownBy(() -> create(rules, "t", "retention.ms=1", "local.retention.ms=2"))
                .hasMessageContaining("exceeds");
    }

    private static TieringRules rules(String... flags) {
        BrokerConfig config = BrokerConfig.ofFlags(flags);
        return new TieringRules(config::settings, new TopicDefaultConfigs(new LiveConfig(config)));
    }

    private static Map<String, String> create(TieringRules rules, String topic, String... configs) {
        return rules.ofNewTopic(topic, configs(configs), MetadataLevel.NEWEST);
    }

    private static boolean accepts(
            TieringRules rules, Map<String, String> before, Map<String, String> after) {
        try {
            rules.check("t", before, after);
            return true;
        } catch (MlogException rejected) {
            assertThat(rejected.code()).isEqualTo(ErrorCode.INVALID_CONFIG);
            return false;
        }
    }

    private static Map<String, String> with(Map<String, String> configs, String change) {
        Map<String, String> changed = new HashMap<>(configs);
        changed.putAll(configs(change));
        return changed;
    }

    private static Map<String, String> configs(String... entries) {
        return Stream.of(entries)
                .map(entry -> entry.split("=", 2))
                .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1]));
    }
}
