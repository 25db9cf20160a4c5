package io.mlog.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.broker.life.ClusterInMemory;
import io.mlog.broker.net.sockets.Sockets;
import io.mlog.config.BrokerConfig;
import io.mlog.config.ConfigRefusedException;
import io.mlog.model.TopicId;
import io.mlog.storage.DataDirectory;
import io.mlog.storage.file.RealFileStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Which clusters refuse to be open. Their Raft is in memory, so nothing listens beyond loopback.
 */
class SecureByDefaultTest {
    private static final String OPEN = "--raft-addr=192.0.2.1:9093";
    private static final String PEER = "--peer=127.0.0.1:1";

    @TempDir Path root;
    private final ClusterInMemory cluster = new ClusterInMemory();

    @Test
    void aNewClusterIsOpenOnlyWhenThatIsMeantAtEveryStartOfEveryNode() throws Exception {
        assertRefused("a", OPEN);
        try (BrokerServer founder = start("a")) {
            assertThat(founder.founded()).isTrue();
            assertThat(TopicId.parse(founder.clusterId())).hasToString(founder.clusterId());
            assertRefused("b", OPEN, PEER);
            assertThat(cluster.image().brokers()).hasSize(1);
        }
        assertRefused("a", OPEN);
        start("a", OPEN, "--insecure").close();
    }

    @Test
    void aClusterOfAnEarlierBuildStartsAndGrowsAsBefore() throws Exception {
        String earlier = new TopicId(7, 8).toString();
        try (DataDirectory directory =
                DataDirectory.open(
                        new RealFileStore(),
                        root.resolve("a"),
                        0,
                        Clock.systemUTC(),
                        new Random(1))) {
            directory.claim(earlier, "a");
        }
        try (BrokerServer _ = start("a", OPEN);
                BrokerServer joined = start("b", OPEN, PEER)) {
            assertThat(joined.clusterId()).isEqualTo(earlier);
        }
    }

    private void assertRefused(String node, String... flags) {
        assertThatThrownBy(() -> start(node, flags).close())
                .isInstanceOf(ConfigRefusedException.class)
                .hasMessageContaining("raft-addr 192.0.2.1:9093 is open");
    }

    private BrokerServer start(String node, String... more) throws IOException {
        List<String> flags = new ArrayList<>(List.of(more));
        flags.addAll(
                List.of("--node-id=" + node, "--rpc-port=0", "--data-dir=" + root.resolve(node)));
        return BrokerServer.start(
                BrokerConfig.read(flags, Map.of()),
                new BrokerServer.Host(new RealFileStore(), cluster, Sockets.FASTEST, bug -> {}));
    }
}
