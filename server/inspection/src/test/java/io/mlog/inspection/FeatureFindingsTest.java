package io.mlog.inspection;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.FakeCaller;
import io.mlog.protocol.Finding;
import io.mlog.services.Caller;
import io.mlog.services.FindingReport.Level;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class FeatureFindingsTest {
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
        FeatureFindings report = new FeatureFindings(caller, topic, "cluster", "node-1");
        report.cluster(Level.WARNING, "CAUSE", "");
        report.broker(Level.WARNING, "CAUSE", "");
        report.topic(Level.WARNING, "CAUSE", "orders", 0, "");
        report.topic(Level.WARNING, "CAUSE", "salaries", 0, "");
        report.group(Level.WARNING, "CAUSE", "readers", "");
        return report.all().stream().map(Finding::name).toList();
    }

    /** May use only the resources that have this name. */
    private static Caller owner(String owned) {
        return new FakeCaller((_, _, name) -> name.equals(owned));
    }
}
