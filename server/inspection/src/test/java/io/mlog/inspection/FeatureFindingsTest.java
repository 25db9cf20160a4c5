package io.mlog.inspection;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.FakeCaller;
import io.mlog.model.FindingCause;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.Diagnosis;
import io.mlog.protocol.Finding;
import io.mlog.protocol.ListFindings;
import io.mlog.services.cluster.FindingReport.Level;
import io.mlog.services.security.Caller;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

final class FeatureFindingsTest {
    @Test
    void reportOnOnePartitionCoversNothingElse() {
        var request = new ListFindings.Request(Optional.of("orders"), OptionalInt.of(1), false);
        FeatureFindings report =
                new FeatureFindings(Caller.UNRESTRICTED, request, "cluster", "node-1");

        assertThat(report.covers(new TopicPartition("orders", 1))).isTrue();
        assertThat(report.covers(new TopicPartition("orders", 0))).isFalse();
        assertThat(report.covers(new TopicPartition("clicks", 1))).isFalse();
        assertThat(report.coversCluster()).isFalse();
    }

    @Test
    void aCallerSeesOnlyTheSubjectsThatItMayDescribe() {
        assertThat(subjects(owner("orders"), Optional.empty())).containsExactly("orders");
        assertThat(subjects(owner("readers"), Optional.empty())).containsExactly("readers");
        assertThat(subjects(Caller.UNRESTRICTED, Optional.empty())).hasSize(5);
    }

    @Test
    void aRequestForOneTopicOmitsOtherSubjects() {
        assertThat(subjects(Caller.UNRESTRICTED, Optional.of("orders"))).containsExactly("orders");
    }

    private static List<String> subjects(Caller caller, Optional<String> topic) {
        FeatureFindings report =
                new FeatureFindings(
                        caller,
                        new ListFindings.Request(topic, OptionalInt.empty(), false),
                        "cluster",
                        "node-1");
        report.cluster(Level.WARNING, FindingCause.BEHIND, "");
        report.broker(Level.WARNING, FindingCause.BEHIND, "");
        report.topic(Level.WARNING, FindingCause.BEHIND, "orders", 0, "");
        report.topic(Level.WARNING, FindingCause.BEHIND, "salaries", 0, "");
        report.group(Level.WARNING, FindingCause.BEHIND, "readers", "");
        return Diagnosis.findings(report.all()).stream().map(Finding::name).toList();
    }

    /** May use only the resources that have this name. */
    private static Caller owner(String owned) {
        return new FakeCaller((_, _, name) -> name.equals(owned));
    }
}
