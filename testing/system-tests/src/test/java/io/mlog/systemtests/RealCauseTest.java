package io.mlog.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.Checkout;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ran;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What the machine refuses a process is told as that, and not as what follows from it. */
class RealCauseTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final int DESCRIPTORS = 200;

    @TempDir Path folder;
    private BrokerProcess broker;

    @BeforeEach
    void prepare() throws Exception {
        broker = BrokerProcess.in(folder.resolve("data"));
    }

    @AfterEach
    void endBroker() {
        broker.close();
    }

    /** As after a first start with sudo: nobody else uses the directory, and nothing is damaged. */
    @Test
    @Timeout(120)
    void aDirectoryOfAnotherUserIsToldWithBothUsers() throws Exception {
        assumeTrue(canBeNobody(), "only root can run a process as another user");
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
        broker.start();
        broker.stop();

        assertRefused(broker.dataDir());
        giveToNobody(Stream.of(broker.dataDir(), broker.dataDir().resolve(".lock")));
        assertRefused(broker.dataDir().resolve("raft"));
        try (Stream<Path> all = Files.walk(broker.dataDir())) {
            giveToNobody(all);
        }
        broker.start(asNobody(broker.launch()));
    }

    private void assertRefused(Path file) throws Exception {
        Ran ran = Commands.run(LIMIT, asNobody(broker.launch()));
        assertThat(ran.exit()).isEqualTo(1);
        assertThat(ran.err())
                .contains(file + " belongs to user root and this process runs as nobody")
                .doesNotContain("in use", "\tat ");
    }

    @Test
    @Timeout(120)
    void aBrokerWithoutFileDescriptorsSaysSoAndServesWhenItHasSomeAgain() throws Exception {
        List<String> command = new ArrayList<>(broker.launch().command());
        command.addAll(0, List.of("sh", "-c", "ulimit -n " + DESCRIPTORS + "; exec \"$@\"", "sh"));
        broker.start(Launch.of(command.toArray(String[]::new)));
        List<Socket> sockets = new ArrayList<>();
        try {
            for (int i = 0; i < DESCRIPTORS; i++) {
                sockets.add(new Socket(InetAddress.getLoopbackAddress(), broker.rpcPort()));
            }
            broker.process()
                    .err()
                    .awaitLine(
                            LIMIT,
                            "the cause",
                            line -> line.contains(DESCRIPTORS + " file descriptors"));
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
        Await.until(LIMIT, "service", () -> broker.http("/ready").statusCode() == 200);
    }

    @Test
    void aLimitWithWhichNothingStartsIsToldBeforeJavaMeetsIt() throws Exception {
        Ran ran =
                Commands.run(
                        LIMIT,
                        Launch.of(
                                "sh",
                                "-c",
                                "ulimit -n 64; exec \"$0\" --version",
                                Checkout.bin("mlog")));
        assertThat(ran.exit()).isEqualTo(1);
        assertThat(ran.err().lines())
                .singleElement()
                .asString()
                .contains("the limit is 64 file descriptors", "ulimit -n", "LimitNOFILE");
    }

    private static boolean canBeNobody() throws Exception {
        return System.getProperty("user.name").equals("root")
                && Files.isExecutable(Path.of("/usr/bin/setpriv"))
                && Commands.run(LIMIT, asNobody(Launch.bin("mlog", "--version"))).exit() == 0;
    }

    private static Launch asNobody(Launch launch) {
        List<String> command = new ArrayList<>(launch.command());
        command.addAll(0, List.of("setpriv", "--reuid=nobody", "--clear-groups"));
        return Launch.of(command.toArray(String[]::new));
    }

    private static void giveToNobody(Stream<Path> files) throws IOException {
        for (Path file : files.toList()) {
            Files.setOwner(
                    file,
                    file.getFileSystem()
                            .getUserPrincipalLookupService()
                            .lookupPrincipalByName("nobody"));
        }
    }
}
