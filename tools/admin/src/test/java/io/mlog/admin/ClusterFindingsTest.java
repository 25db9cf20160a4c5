package io.mlog.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.protocol.Diagnosis;
import io.mlog.protocol.Finding;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ClusterFindingsTest {
    @Test
    void aProblemOfTheRemoteStoreDoesNotHideThatABrokerIsBehind() {
        Diagnosis behind = of("BROKER_BEHIND");

        assertThat(ClusterFindings.joined(List.of(behind, of("UPLOADS_BEHIND")))).contains(behind);
        assertThat(ClusterFindings.joined(List.of(behind, of("DISK_FULL")))).doesNotContain(behind);
    }

    @Test
    void eachIncompleteCheckIsReportedOnce() {
        Diagnosis disk = Diagnosis.of(Finding.notChecked("disk"));
        Diagnosis store = Diagnosis.of(Finding.notChecked("store"));

        assertThat(ClusterFindings.joined(List.of(disk, store, disk))).containsExactly(disk, store);
    }

    @Test
    void aFindingOfAFeatureDoesNotHideThatABrokerIsBehind() {
        assertThat(ClusterFindings.joined(List.of(of("BROKER_BEHIND"), of("DATA_SET_ASIDE"))))
                .hasSize(2);
    }

    private static Diagnosis of(String cause) {
        return Diagnosis.of(new Finding(Finding.WARNING, cause, "broker", "node-1", 1, cause));
    }
}
