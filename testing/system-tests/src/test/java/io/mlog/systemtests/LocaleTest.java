package io.mlog.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.Checkout;
import io.mlog.systemtests.harness.ClusterProcesses;
import io.mlog.systemtests.harness.ClusterView;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Jdks;
import io.mlog.systemtests.harness.JsonRpc;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.TranslatedLocale;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Processes with German system messages, Turkish case rules and Arabic digits behave as they do in
 * English. {@link DiskFullTest} fills the disk of such a broker.
 */
@Timeout(180)
class LocaleTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final String JAVA_LOCALE =
            "-Duser.language=tr -Duser.language.format=ar -Duser.country.format=EG";
    private static final String FENCED_BY_PROBE = "is fenced: its address refuses connections";

    private static TranslatedLocale german;

    @TempDir Path directory;

    @BeforeAll
    static void compileLocale(@TempDir Path locales) throws Exception {
        german = TranslatedLocale.compileOrSkip("de_DE", locales);
    }

    @Test
    void aKilledBrokerIsFencedBecauseItsPortIsClosedNotBecauseItsSessionExpired() throws Exception {
        try (ClusterProcesses cluster = ClusterProcesses.in(directory, 3)) {
            IntStream.rangeClosed(1, 3).forEach(node -> translated(cluster.node(node)));
            cluster.start();
            int controller = new ClusterView(cluster).awaitController(LIMIT, 1);

            cluster.node(controller).kill9();

            Await.until(
                    LIMIT,
                    "the next controller fences the killed broker",
                    () -> logsWithout(cluster, controller).contains("is fenced: "));
            assertThat(logsWithout(cluster, controller)).contains(FENCED_BY_PROBE);
        }
    }

    @Test
    void commandsPrintAsciiDigitsAndRecognizeAClosedPipe() throws Exception {
        try (BrokerProcess broker = translated(BrokerProcess.in(directory))) {
            broker.start();
            // The record is larger than a pipe's buffer, so the write of the consumer fails.
            String text = "x".repeat(500_000);
            JsonRpc.call(
                    broker.rpcPort(),
                    "{\"id\":1,\"type\":\"Produce\",\"topic\":\"t\",\"acks\":2,\"text\":\"%s\"}"
                            .formatted(text));

            assertThat(shell(broker, "bin/mlog consume t | head -c 1").ok().out()).startsWith("x");
            assertThat(shell(broker, "bin/mlog search t --contains x | cut -c -80").ok().out())
                    .contains("0@0");
            assertThat(shell(broker, "bin/mlog consume t >/dev/full").err())
                    .contains("No space left on device");
        }
    }

    /** Before glibc 2.39, LANGUAGE also translates the messages of C.UTF-8. */
    @Test
    void aBusyPortIsRecognizedIfOnlyTheLanguageVariableIsSet() throws Exception {
        try (BrokerProcess broker = BrokerProcess.in(directory);
                ServerSocket busy = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            broker.flag("--raft-addr", "127.0.0.1:" + busy.getLocalPort());
            Launch server = broker.launch().env("LC_ALL", "C.UTF-8").env("LANGUAGE", "de");

            assertThat(Commands.run(LIMIT, server).err()).contains("the port is in use");
        }
    }

    @Test
    void mlogTestNeitherFollowsNorChangesTheLocaleOfTheApplication() throws Exception {
        String jar = Checkout.root().resolve("api/mlog-test/target/*").toString();
        Launch application =
                Launch.of(Jdks.current().toString(), "-XX:TieredStopAtLevel=1", "-cp", jar)
                        .with(JAVA_LOCALE.split(" "))
                        .with("testing/system-tests/src/test/resources/BrokersInLocale.java");

        assertThat(Commands.run(LIMIT, german.applyTo(application)).ok().out())
                .contains("the application sees: Verbindungsaufbau abgelehnt")
                .contains("default locale: tr", "default zero: 660")
                .contains(FENCED_BY_PROBE, "\"error_code\":40101", "broker 4 does not exist");
    }

    /** In a Turkish locale, the range A-Z of a regular expression lacks the letter I. */
    @Test
    void theTrainingBrokerOfTheStartupCacheInheritsNoSettings() throws Exception {
        Path bin = Files.createDirectory(directory.resolve("bin"));
        Path script = Files.copy(Path.of(Checkout.bin("aot-cache")), bin.resolve("aot-cache"));
        Path mlog = Files.writeString(bin.resolve("mlog"), "#!/bin/sh\necho \"[$MLOG_NODE_ID]\"\n");
        assertThat(mlog.toFile().setExecutable(true)).isTrue();
        Launch training =
                Launch.of("sh", script.toString(), "attempts", directory.toString(), bin + "/cache")
                        .env("MLOG_NODE_ID", "production");

        Commands.run(LIMIT, TranslatedLocale.compileOrSkip("tr_TR", directory).applyTo(training));

        assertThat(Files.readAllLines(directory.resolve("out"))).containsOnly("[]");
    }

    private static BrokerProcess translated(BrokerProcess broker) {
        german.variables().forEach(broker::environment);
        return broker.jvmOptions(JAVA_LOCALE);
    }

    private static Ran shell(BrokerProcess broker, String command) throws Exception {
        return Commands.run(
                LIMIT,
                german.applyTo(Launch.of("bash", "-o", "pipefail", "-c", command))
                        .env("MLOG_ADDRS", broker.address())
                        .env("MLOG_JVM_OPTS", JAVA_LOCALE));
    }

    private static String logsWithout(ClusterProcesses cluster, int killed) {
        return IntStream.rangeClosed(1, cluster.size())
                .filter(node -> node != killed)
                .mapToObj(node -> cluster.node(node).process().err().text())
                .collect(Collectors.joining("\n"));
    }
}
