package io.mlog.core.links;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SourceConfigsTest {
    @ParameterizedTest
    @CsvSource({
        // The source's value, whether the topic sets it, the local default, and the stored value.
        "retention.ms,          604800000, false, -1,      604800000",
        "retention.ms,          -1,        false, -1,      -1",
        "segment.ms,            5,         false, 7,       5",
        "segment.ms,            7,         false, 7,",
        "segment.ms,            7,         true,  7,       7",
        "max.message.bytes,     78,        true,  1048588,",
        "max.message.bytes,     79,        true,  1048588, 79",
        "min.insync.replicas,   1,         true,  2,",
        "remote.storage.enable, true,      true,  false,",
        "local.retention.ms,    1,         true,  -2,",
        "unclean.leader.election.enable, true, true, false,",
        "leader.replication.throttled.replicas, *, true, '',",
        "cleanup.policy, 'compact, delete', true, delete, 'compact,delete'"
    })
    void effectiveValuesAreCopiedOnceExceptLocalDecisionsAndTheFence(
            String name, String value, boolean own, String local, @Nullable String stored) {
        SourceConfigs configs =
                new SourceConfigs(Map.of(name, value), own ? Set.of(name) : Set.of());
        Map<String, String> changes = configs.changes(Map.of(), Map.of(name, local));

        assertThat(changes.get(name)).isEqualTo(stored);
        assertThat(configs.changes(changes, Map.of(name, changes.getOrDefault(name, local))))
                .isEmpty();
        assertThat(configs.unsupported()).isEmpty();
    }

    private static final Map<String, String> KEYED =
            Map.of(
                    "key.partitioner", "crc32",
                    "key.index", "true",
                    "deduplication.window.ms", "1000",
                    "message.timestamp.type", "LogAppendTime");

    @Test
    void keyConfigsThatKafkaLacksStayAndLimitWhatIsCopied() {
        SourceConfigs kafka =
                new SourceConfigs(
                        Map.of("message.timestamp.type", "CreateTime", "retention.ms", "5"),
                        Set.of());

        assertThat(kafka.changes(KEYED, KEYED)).isEqualTo(Map.of("retention.ms", "1000"));
    }

    @Test
    void keyConfigsFollowASourceThatHasThem() {
        Map<String, String> off =
                Map.of(
                        "key.partitioner", "any",
                        "key.index", "false",
                        "deduplication.window.ms", "0",
                        "message.timestamp.type", "CreateTime");

        assertThat(new SourceConfigs(KEYED, KEYED.keySet()).changes(Map.of(), off))
                .isEqualTo(KEYED);
        assertThat(new SourceConfigs(off, Set.of()).changes(KEYED, KEYED)).isEqualTo(off);
    }

    @Test
    void theOldTimestampLimitAppliesUnlessItsSuccessorIsSet() {
        SourceConfigs configs =
                new SourceConfigs(
                        Map.of(
                                "message.timestamp.difference.max.ms",
                                "9",
                                "message.timestamp.before.max.ms",
                                "5"),
                        Set.of());

        assertThat(configs.changes(Map.of(), Map.of()))
                .isEqualTo(
                        Map.of(
                                "message.timestamp.before.max.ms",
                                "5",
                                "message.timestamp.after.max.ms",
                                "9"));
    }

    @Test
    void unsupportedConfigsInUseAreReportedInsteadOfCopied() {
        SourceConfigs configs =
                new SourceConfigs(
                        Map.of("vendor.set", "1", "vendor.default", "1", "segment.bytes", "14"),
                        Set.of("vendor.set"));

        assertThat(configs.changes(Map.of(), Map.of())).isEmpty();
        assertThat(configs.unsupported()).containsExactly("segment.bytes", "vendor.set");
    }
}
