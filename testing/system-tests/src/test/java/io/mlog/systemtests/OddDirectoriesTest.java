package io.mlog.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.JavaKafkaSpeaker;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Lines;
import io.mlog.systemtests.harness.Ran;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A broker starts, and serves what it has, whatever lies in its data directory. */
class OddDirectoriesTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String LONGEST = "n".repeat(249);

    @TempDir Path folder;

    @Test
    @Timeout(180)
    void itStartsAfterLongNamesCopiesAndLostFilesWithAllRecords() throws Exception {
        Path data = folder.resolve("data");
        Path text = Lines.writeNonEmpty(folder.resolve("text"), 100, 3);
        JavaKafkaSpeaker speaker = new JavaKafkaSpeaker();
        try (BrokerProcess broker = BrokerProcess.in(data)) {
            broker.start();
            speaker.write(broker.address(), "orders", text);
            speaker.write(broker.address(), LONGEST, text);
            topic("delete", broker, LONGEST);
            speaker.write(broker.address(), LONGEST, text);
            broker.awaitSegmentsWritten();
            broker.kill9();
            copy(data.resolve("orders-0"), data.resolve("orders-0.bak"));
            Files.delete(data.resolve("identity"));
            Files.delete(data.resolve("identity.copy"));
            broker.inJvm().start();
            for (String name : List.of("orders", LONGEST)) {
                Path read = folder.resolve("read");
                speaker.read(broker.address(), name, 100, read);
                assertThat(read).as(name).hasSameTextualContentAs(text);
            }
            topic("delete", broker, LONGEST);
        }
        try (BrokerProcess again = BrokerProcess.in(data)) {
            again.inJvm().start();
            assertThat(data.resolve("orders-0.bak")).isDirectory();
        }
    }

    private static void topic(String verb, BrokerProcess broker, String name) throws Exception {
        Ran ran =
                Commands.run(
                        LIMIT,
                        Launch.bin(
                                "mlog",
                                "topic",
                                verb,
                                "--addrs",
                                broker.address(),
                                "--topic",
                                name));
        assertThat(ran.exit()).as(ran.err()).isZero();
    }

    private static void copy(Path from, Path to) throws Exception {
        Files.createDirectory(to);
        try (Stream<Path> files = Files.list(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(file.getFileName()));
            }
        }
    }
}
