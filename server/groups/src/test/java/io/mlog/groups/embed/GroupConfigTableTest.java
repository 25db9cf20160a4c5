package io.mlog.groups.embed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.groups.GroupsConfig;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.services.topics.ConfigEntry;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroupConfigTableTest {
    private final GroupConfigTable table = new GroupConfigTable(GroupsConfig.DEFAULTS);

    private ConfigEntry entry(Map<String, String> set, String name) {
        return table.describe(set).stream()
                .filter(each -> each.name().equals(name))
                .findAny()
                .orElseThrow();
    }

    @Test
    void whatAGroupDoesNotSetIsAsTheBrokerHasIt() {
        ConfigEntry interval = entry(Map.of(), "consumer.heartbeat.interval.ms");
        assertThat(interval.value()).isEqualTo("1000");
        assertThat(interval.source()).isEqualTo(ConfigEntry.Source.DEFAULT);

        ConfigEntry own =
                entry(
                        Map.of("consumer.heartbeat.interval.ms", "3000"),
                        "consumer.heartbeat.interval.ms");
        assertThat(own.value()).isEqualTo("3000");
        assertThat(own.source()).isEqualTo(ConfigEntry.Source.GROUP);
        assertThat(own.fallbacks())
                .containsExactly(new ConfigEntry.Fallback("1000", ConfigEntry.Source.DEFAULT));
    }

    @Test
    void shareGroupsHaveTheBrokersDefaults() {
        assertThat(entry(Map.of(), "share.auto.offset.reset").documentation())
                .doesNotContain("no effect");
        assertThat(entry(Map.of(), "share.heartbeat.interval.ms").value()).isEqualTo("1000");
        assertThat(entry(Map.of(), "share.assignment.interval.ms").value()).isEqualTo("0");
        assertThat(entry(Map.of(), "share.record.lock.duration.ms").value()).isEqualTo("30000");
    }

    @ParameterizedTest
    @CsvSource({
        "share.record.lock.duration.ms, 1000, 3600000",
        "share.delivery.count.limit, 2, 25",
        "share.partition.max.record.locks, 100, 10000",
        "share.heartbeat.interval.ms, 100, 15000",
        "share.session.timeout.ms, 6000, 1800000"
    })
    void shareConfigsHaveTheWidestRanges(String name, int min, int max) {
        table.check(Map.of(name, Integer.toString(min)));
        table.check(Map.of(name, Integer.toString(max)));
        refused(Map.of(name, Integer.toString(min - 1)), name);
        refused(Map.of(name, Integer.toString(max + 1)), name);
    }

    @Test
    void namesAndValuesAreChecked() {
        table.check(Map.of("streams.num.standby.replicas", "1"));
        table.check(Map.of("consumer.session.timeout.ms", "30000"));
        refused(Map.of("retention.ms", "1"), "retention.ms");
        refused(Map.of("streams.num.standby.replicas", "many"), "many");
        refused(Map.of("consumer.session.timeout.ms", "5"), "consumer.session.timeout.ms");
        refused(Map.of("consumer.heartbeat.interval.ms", "99"), "consumer.heartbeat.interval.ms");
    }

    private void refused(Map<String, String> configs, String word) {
        assertThatThrownBy(() -> table.check(configs))
                .isInstanceOfSatisfying(
                        MlogException.class,
                        refusal -> {
                            assertThat(refusal.code()).isEqualTo(ErrorCode.INVALID_CONFIG);
                            assertThat(refusal.reason()).contains(word);
                        });
    }
}
