package io.mlog.tiering.feature;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.TopicPartition;
import io.mlog.services.cluster.FindingReport.Entry;
import io.mlog.services.cluster.FindingReport.Level;
import io.mlog.services.records.PartitionStatus.Remote;
import io.mlog.services.remote.RemoteStoreStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RemoteFindingsTest {
    private static final RemoteStoreStatus HEALTHY = new RemoteStoreStatus(true, 0, "");
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    private final RemoteFindings findings = of(HEALTHY);

    @Test
    void recordsThatWaitWithinTheirLimitAreNoFinding() {
        findings.enabled("orders");
        findings.replica(ORDERS, true, waiting(5_000_000, 400_000, false, ""));

        assertThat(findings.all(true)).isEmpty();
    }

    @Test
    void aFailingStoreIsReportedOnceWithTheLongestLagAndAllWaitingBytes() {
        findings.replica(new TopicPartition("a", 0), true, waiting(1_000_000, 9000, false, "503"));
        findings.replica(ORDERS, true, waiting(2_000_000, 900_000, true, ""));
        findings.replica(new TopicPartition("z", 1), true, waiting(500_000, 700_000, true, ""));

        Entry finding = only(findings.all(true), "UPLOADS_BEHIND", Level.WARNING);
        assertThat(finding.partitions()).isEqualTo(3);
        assertThat(finding.sentence())
                .startsWith(
                        "Uploads from node-1 to the remote store are 15 min behind: 3.5 MB of orders-0 and 2 other partitions are waiting on the local disk. Last error: 503. Check");
    }

    @Test
    void slowUploadsPointToTheRateLimit() {
        findings.replica(ORDERS, true, waiting(1, 10_800_000, true, ""));

        assertThat(only(findings.all(true), "UPLOADS_BEHIND", Level.WARNING).sentence())
                .contains("3 h behind", "remote-upload-bytes-per-second");
    }

    @Test
    void aFailedReadIsAProblem() {
        findings.replica(ORDERS, false, new Remote(9, 9, 1, 0, 0, false, "", "403", false, false));

        assertThat(only(findings.all(true), "REMOTE_READ_FAILED", Level.PROBLEM).sentence())
                .contains("older records of orders-0", "Last error: 403.");
    }

    @Test
    void aRebuildIsReportedWithoutAFindingAboutUploads() {
        findings.replica(ORDERS, true, new Remote(0, 9, 1, 0, 0, false, "403", "", true, false));
        RemoteFindings running = of(HEALTHY);
        running.replica(ORDERS, true, new Remote(0, 9, 1, 0, 0, false, "", "", true, true));

        assertThat(only(findings.all(true), "LEADER_REBUILDING", Level.PROBLEM).sentence())
                .contains("rejects reads and writes", "Last error: 403.");
        assertThat(only(running.all(true), "LEADER_REBUILDING", Level.PROBLEM).sentence())
                .endsWith("needs no action.");
    }

    @Test
    void aFollowerThatWaitsForTheStoreIsReported() {
        findings.replica(ORDERS, false, waiting(0, 0, false, "403"));

        assertThat(only(findings.all(true), "FOLLOWER_NEEDS_STORE", Level.WARNING).sentence())
                .contains("replicate orders-0", "403");
    }

    @Test
    void theBackupIsReportedWhenItFailsOrHangsAndOnlyForTheCluster() {
        RemoteStoreStatus failed = new RemoteStoreStatus(true, 3000, "403");

        assertThat(only(of(failed).all(true), "BACKUP_OVERDUE", Level.WARNING).sentence())
                .contains("3 s overdue", "403");
        assertThat(of(failed).all(false)).isEmpty();
        assertThat(of(new RemoteStoreStatus(true, 3000, "")).all(true)).isEmpty();
        assertThat(of(new RemoteStoreStatus(true, 61_000, "")).all(true)).hasSize(1);
    }

    @Test
    void tieringWithoutEffectNamesItsCause() {
        RemoteFindings storeless = of(RemoteStoreStatus.NONE);
        assertThat(storeless.all(true)).isEmpty();
        storeless.enabled("orders");
        storeless.enabled("clicks");

        assertThat(only(storeless.all(true), "TIERING_INACTIVE", Level.WARNING).sentence())
                .isEqualTo(
                        "remote.storage.enable=true has no effect on clicks and 1 other topic, because node-1 has no remote store: set remote-store on every broker.");
    }

    private static RemoteFindings of(RemoteStoreStatus store) {
        return new RemoteFindings("node-1", store);
    }

    private static Remote waiting(long bytes, long ms, boolean overdue, String problem) {
        return new Remote(0, 0, 0, bytes, ms, overdue, problem, "", false, false);
    }

    private static Entry only(List<Entry> all, String cause, Level level) {
        assertThat(all).extracting(each -> each.cause().name()).containsExactly(cause);
        assertThat(all.getFirst().level()).isEqualTo(level);
        return all.getFirst();
    }
}
