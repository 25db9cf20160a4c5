package io.mlog.systemtests.archives;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.TestCluster;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The hold that keeps a rollback possible, on the data of a release with an older version. */
final class HeldUpgradeTest {
    private static final Archive ARCHIVE = new Archive("0.3.0", Scenario.STOPPED);
    private static final int VERSION = 11;
    private static final String[] NEW_FEATURE = {"role", "add", "billing", "--member", "User:ann"};

    @Test
    void theMetadataVersionIsHeldUntilTheUpgradeIsFinished(@TempDir Path directory)
            throws Exception {
        ARCHIVE.unpack(directory);
        try (TestCluster cluster = TestCluster.in(directory, 1);
                Clients clients = new Clients(cluster.addresses())) {
            ARCHIVE.configure(cluster.node(1), directory);
            cluster.node(1).start("--max-metadata-version=" + VERSION);
            cluster.node(1).stop();
            // The metadata stores the hold, so it outlasts the setting.
            cluster.startAgain();

            Await.eventually(() -> findings(clients).contains("UPGRADE_HELD"));
            assertThat(hasVersion(cluster, VERSION)).isTrue();
            assertThat(clients.run(NEW_FEATURE).err()).contains("needs metadata version 12");

            clients.mlog("cluster", "finish-upgrade");

            Await.eventually(() -> hasVersion(cluster, MetadataLevel.NEWEST));
            Await.eventually(() -> !findings(clients).contains("UPGRADE_HELD"));
            clients.mlog(NEW_FEATURE);
        }
    }

    private static String findings(Clients clients) throws Exception {
        return clients.mlogJson("why", "cluster").toString();
    }

    private static boolean hasVersion(TestCluster cluster, int version) throws Exception {
        return cluster.node(1).http("/metrics").body().contains("\nmlog_metadata_level " + version);
    }
}
