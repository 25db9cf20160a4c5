package io.mlog.inspection;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import io.mlog.protocol.Finding;
import io.mlog.services.Caller;
import io.mlog.services.FindingReport.Level;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class FeatureFindingsTest {
    @Test
    void aCallerSeesOnlyTheSubjectsThatItMayDescribe() {
        assertThat(subjects(new Owner("orders"), Optional.empty())).containsExactly("orders");
        assertThat(subjects(new Owner("readers"), Optional.empty())).containsExactly("readers");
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

    /** May use only the resources that have its name. */
    private record Owner(String principal) implements Caller {
        @Override
        public boolean isGranted(Operation operation, ResourceType type, String name) {
            return name.equals(principal);
        }

        @Override
        public boolean isGrantedSomeTopic() {
            return true;
        }

        @Override
        public boolean isOnTrial(Operation operation) {
            return false;
        }

        @Override
        public void refused(Operation operation, ResourceType type, String name) {}

        @Override
        public void changed(String what, String onWhat) {}
    }
}
