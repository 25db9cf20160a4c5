package io.mlog.systemtests.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.client.AdminClient;
import io.mlog.client.ConnectionConfig;
import io.mlog.client.ProducerClient;
import io.mlog.client.ProducerConfig;
import io.mlog.model.Acks;
import io.mlog.protocol.NewRecord;
import io.mlog.systemtests.harness.Child;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ports;
import io.mlog.systemtests.harness.SecureFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A cluster from the files of {@code mlog security} alone, without a flag of the harness. */
@Timeout(400)
class InitializedClusterTest {
    private static final Duration LIMIT = Duration.ofMinutes(3);

    @TempDir private Path folder;

    @Test
    void twoNodesStartInAnyOrderAndAThirdIsAddedAfterARenewal() throws Exception {
        int first = Ports.firstOfFree(9) + 2;
        SecureFiles files = new SecureFiles(folder, List.of(first, first + 3, first + 6));
        SecureFiles.init(folder, files.ports().subList(0, 2));
        ConnectionConfig connection = files.connection(SecureFiles.ADMIN).build();
        try (Child _ = start(files, 2);
                Child _ = start(files, 1)) {
            awaitReady(first + 3);
            files.security("renew", "--ca").ok();
            files.security("add-node", "--host", "127.0.0.1:" + (first + 6)).ok();
            try (Child _ = start(files, 3);
                    AdminClient admin = AdminClient.connect(connection);
                    ProducerClient producer =
                            ProducerClient.connect(
                                    ProducerConfig.builder()
                                            .connection(connection)
                                            .acks(Acks.ALL)
                                            .build())) {
                awaitReady(first + 6);
                admin.createTopic("orders", 1, 3, Map.of("min.insync.replicas", "3"));

                assertThat(producer.send("orders", NewRecord.of("k", "v")).join().offset())
                        .isZero();
            }
        }
    }

    private static Child start(SecureFiles files, int node) throws IOException {
        return Child.start(
                Launch.bin("mlog", "server", "--config", files.nodeConfig(node).toString()));
    }

    private static void awaitReady(int port) throws Exception {
        Commands.run(LIMIT, Launch.bin("await-ready", "150", "127.0.0.1:" + port)).ok();
    }
}
