package io.mlog.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.client.ProducerClient;
import io.mlog.fixtures.Await;
import io.mlog.protocol.NewRecord;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.Checkout;
import io.mlog.systemtests.harness.Child;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.TestBroker;
import io.mlog.systemtests.harness.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Where a broker without settings keeps its files, and who can read them. */
class DefaultFilesTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir Path root;

    @Test
    void theFormerDefaultMovesToTheUsersDirectoryOnceItsBrokerHasStopped() throws Exception {
        Path former = root.resolve("tmp/mlog");
        Path home = root.resolve("home");
        try (BrokerProcess broker = BrokerProcess.in(former)) {
            Launch byDefault = Launch.bin("server").inHome(home, former);
            for (var flag : broker.ownFlags().entrySet()) {
                if (!flag.getKey().equals("--data-dir")) {
                    byDefault = byDefault.with(flag.getKey(), flag.getValue());
                }
            }
            broker.inJvm().start();
            assertThat(produce(broker)).isZero();
            Ran tooEarly = Commands.run(LIMIT, byDefault);
            assertThat(tooEarly.exit()).isEqualTo(1);
            assertThat(tooEarly.err()).contains(former.toString(), "stop that broker");
            broker.stop();

            broker.start(byDefault);
            assertThat(produce(broker)).isEqualTo(1);
            broker.stop();

            assertThat(Files.readSymbolicLink(former)).startsWith(home);
            broker.inJvm().start();
            assertThat(produce(broker)).as("after a start through the link").isEqualTo(2);
        }
    }

    @Test
    void otherUsersLoseAccessToAnExistingDataDirectoryAndStore() throws Exception {
        Path data = root.resolve("data");
        Path store = Files.createDirectory(root.resolve("store"));
        try (TestBroker broker = TestBroker.in(data).flag("--remote-store", "file://" + store)) {
            broker.start();
            assertThat(produce(broker)).isZero();
            Await.until(LIMIT, "the store has objects", () -> store.toFile().list().length > 0);
            broker.stop();
            Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwxr-xr-x"));
            Files.setPosixFilePermissions(store, PosixFilePermissions.fromString("rwxrwxr-x"));

            broker.start();

            assertThat(mode(data)).isEqualTo("rwxr-x---");
            Await.until(LIMIT, "the store is closed", () -> mode(store).equals("rwxrwx---"));
        }
    }

    @Test
    void stoppingTheLocalClusterSparesAProcessThatHasAnOutdatedPid() throws Exception {
        Tools.requireOrSkip("ps");
        Launch stop =
                Launch.of(Checkout.root().resolve("scripts/stop-local-cluster.sh").toString())
                        .env("LOCAL_CLUSTER_DIR", root.toString());
        try (Child unrelated = Child.start(Launch.of("sleep", "600"))) {
            Files.writeString(root.resolve("node1.pid"), unrelated.pid() + "\n");

            assertThat(Commands.run(LIMIT, stop).ok().out()).contains("stopped 0 brokers");

            assertThat(unrelated.isAlive()).isTrue();
        }
    }

    private static long produce(TestBroker broker) {
        try (ProducerClient producer = ProducerClient.connect(broker.address())) {
            return producer.send("orders", NewRecord.of("record")).join().offset();
        }
    }

    private static String mode(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }
}
