package io.mlog.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class MemoryReportTest {
    private final MemoryBudget budget = new MemoryBudget(100_000_000);
    private final MemoryReport report = new MemoryReport(budget, () -> 0);

    @ParameterizedTest
    @EnumSource(names = {"PARTITIONS", "GROUPS", "PRODUCERS", "TRANSACTIONS"})
    void stateHasAFindingAndAnAlertAt80Percent(MemoryKind kind) throws IOException {
        budget.add(kind, budget.shareBytes(kind) / 100 * 79);
        assertThat(report.problems()).isEmpty();

        budget.add(kind, budget.shareBytes(kind) / 100);

        assertReported(kind);
    }

    @ParameterizedTest
    @EnumSource(names = {"SCHEMAS", "SHARE_GROUPS"})
    void aKindWithACacheIsReportedOnlyForItsState(MemoryKind kind) throws IOException {
        budget.add(kind, budget.shareBytes(kind));
        assertThat(report.problems()).isEmpty();

        budget.measureState(kind, () -> 0.8);

        assertReported(kind);
    }

    @ParameterizedTest
    @EnumSource(
            names = {
                "FETCH_SESSIONS",
                "COMPACTION",
                "HISTORY",
                "REMOTE_INDEXES",
                "APPEND_BUFFER",
                "KEY_INDEX"
            })
    void aFullCacheHasNoFindingAndNoAlert(MemoryKind kind) throws IOException {
        budget.add(kind, budget.shareBytes(kind));

        assertThat(report.problems()).isEmpty();
        assertThat(kind.label()).matches(kindsWithoutAlert());
    }

    private void assertReported(MemoryKind kind) throws IOException {
        assertThat(report.problems())
                .singleElement()
                .asString()
                .contains(kind.description() + " is at 80%");
        assertThat(kind.label()).doesNotMatch(kindsWithoutAlert());
    }

    private static String kindsWithoutAlert() throws IOException {
        Path rules =
                Path.of(
                        Objects.requireNonNull(System.getProperty("mlog.root")),
                        "infra/prometheus-alerts.yml");
        Matcher rule =
                Pattern.compile("mlog_memory_usage_ratio\\{kind!~\"(.*)\"} > 0.8\n")
                        .matcher(Files.readString(rules));
        assertThat(rule.find()).isTrue();
        return rule.group(1);
    }
}
