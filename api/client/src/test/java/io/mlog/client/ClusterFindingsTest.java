package io.mlog.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.protocol.Finding;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ClusterFindingsTest {
    @Test
    void aProblemOfTheRemoteStoreDoesNotHideThatABrokerIsBehind() {
        Finding behind = of("BROKER_BEHIND");

        assertThat(ClusterFindings.joined(List.of(behind, of("UPLOADS_BEHIND")))).contains(behind);
        assertThat(ClusterFindings.joined(List.of(behind, of("DISK_FULL")))).doesNotContain(behind);
    }

    private static Finding of(String cause) {
        return new Finding(Finding.WARNING, cause, "broker", "node-1", 1, cause);
    }
}
