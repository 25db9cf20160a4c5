package io.mlog.broker.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.TopicPartition;
import io.mlog.partitions.keys.IndexStatus;
import io.mlog.services.cluster.FindingReport;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class IndexReportTest {
    private static final long LONG_MS = IndexReport.INCOMPLETE_MS;

    @Test
    void aShortBuildAndAHiddenTopicAreNotReported() {
        assertThat(
                        findings(
                                status("t", 0, true, LONG_MS - 1, 0, ""),
                                status("hidden", 0, true, LONG_MS, 5, "")))
                .isEmpty();
    }

    @Test
    void anIncompleteIndexIsAProblemOnlyOnALeader() {
        assertThat(findings(status("t", 0, false, LONG_MS, 0, "")))
                .singleElement()
                .asString()
                .startsWith("WARNING KEY_INDEX_INCOMPLETE t 1")
                .doesNotContain("fail");
        assertThat(
                        findings(
                                status("t", 0, false, LONG_MS, 0, ""),
                                status("t", 1, true, 10, 0, "the disk has no space")))
                .singleElement()
                .asString()
                .startsWith("PROBLEM KEY_INDEX_INCOMPLETE t 2")
                .contains("the disk has no space", "Lookups and conditional appends fail");
    }

    @Test
    void onlyLeadersCountMisplacedRecords() {
        assertThat(
                        findings(
                                status("t", 2, true, -1, 4, ""),
                                status("t", 1, true, -1, 3, ""),
                                status("t", 0, false, -1, 100, "")))
                .singleElement()
                .asString()
                .startsWith("WARNING MISPLACED_RECORDS t 2")
                .contains("7 records", "partition 1");
    }

    private static IndexStatus status(
            String topic,
            int partition,
            boolean leads,
            long incompleteMs,
            long misplaced,
            String problem) {
        return new IndexStatus(
                new TopicPartition(topic, partition),
                leads,
                1,
                1,
                incompleteMs,
                misplaced,
                problem);
    }

    private static List<String> findings(IndexStatus... indexes) {
        List<String> found = new ArrayList<>();
        Object report =
                Proxy.newProxyInstance(
                        FindingReport.class.getClassLoader(),
                        new Class<?>[] {FindingReport.class},
                        (_, method, args) ->
                                method.getName().equals("covers")
                                        ? !args[0].toString().startsWith("hidden")
                                        : found.add("%s %s %s %s %s".formatted(args)));
        new IndexReport("node-1", List.of(indexes)).report((FindingReport) report);
        return found;
    }
}
