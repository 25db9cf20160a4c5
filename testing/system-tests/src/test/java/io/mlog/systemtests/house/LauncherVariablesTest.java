package io.mlog.systemtests.house;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.Checkout;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.JsonRpc;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ran;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The variables that {@code bin/mlog} reads itself, as people write them. */
class LauncherVariablesTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    @TempDir Path folder;

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '`',
            textBlock =
                    """
                    96m,       100663296
                    -Xmx96m,   100663296
                    "96m",     100663296
                    96MB,      100663296
                    96Mi,      100663296
                    100663296, 100663296
                    """)
    void theHeapIsUnderstoodAsPeopleWriteIt(String heap, String bytes) throws Exception {
        Launch version = Launch.bin("mlog", "--version").env("MLOG_HEAP", heap);
        Ran ran = Commands.run(LIMIT, version.env("MLOG_JVM_OPTS", "'-XX:+PrintFlagsFinal'")).ok();
        assertThat(ran.out().lines().filter(line -> line.contains(" MaxHeapSize ")))
                .singleElement()
                .asString()
                .contains(" = " + bytes + " ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"512", "0.5g", "lots", "-Xms1g -Xmx2g", "m"})
    void whatIsNoHeapIsRefusedInOneLine(String heap) throws Exception {
        Ran ran = Commands.run(LIMIT, Launch.bin("mlog", "--version").env("MLOG_HEAP", heap));
        assertThat(ran.exit()).isEqualTo(2);
        assertThat(ran.err().lines())
                .singleElement()
                .asString()
                .contains("MLOG_HEAP '" + heap + "'", "such as 512m");
    }

    @ParameterizedTest
    @CsvSource({
        "'', '', Serial",
        "2048m, '', Serial",
        "2049m, '', G1",
        "3g, '', G1",
        "3g, -XX:+UseParallelGC, Parallel",
        "'', -Xmx3g, G1",
        "3g, -Xmx1g, Serial",
        "256m, -XX:-UseSerialGC -XX:+UseG1GC, G1"
    })
    void theServerUsesG1ForAHeapAbove2GibibytesUnlessACollectorIsNamed(
            String heap, String options, String collector) throws Exception {
        Launch server = Launch.bin("server", "--help").env("MLOG_HEAP", heap);

        Ran ran =
                Commands.run(LIMIT, server.env("MLOG_JVM_OPTS", options + " -Xlog:gc:stderr")).ok();

        assertThat(ran.err()).contains("Using " + collector);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    server | JAVA_TOOL_OPTIONS | -XX:+UseG1GC                    | UseG1GC = true
                    server | JDK_JAVA_OPTIONS  | "-XX:+UseZGC"                   | UseZGC = true
                    server | JAVA_TOOL_OPTIONS | -Xmx32m                         | MaxHeapSize = 33554432
                    server | MLOG_JVM_OPTS     | -XX:MaxRAM=256m -Xmx112m        | MaxHeapSize = 117440512
                    server | MLOG_JVM_OPTS     | -Xmn200m                        | MaxNewSize = 209715200
                    server | JAVA_TOOL_OPTIONS | -XX:MaxRAM=8g -XX:MaxRAMPercentage=75 | MaxHeapSize = 6442450944
                    server | MLOG_JVM_OPTS     | -XX:MaxDirectMemorySize=1g      | MaxDirectMemorySize = 1073741824
                    server | JDK_JAVA_OPTIONS  | -XX:-ExitOnOutOfMemoryError     | ExitOnOutOfMemoryError = false
                    server | JAVA_TOOL_OPTIONS | -Dio.netty.jfr.enabled=true     | io.netty.jfr.enabled = true
                    server | JAVA_TOOL_OPTIONS | -Dnote='no -XX:+UseG1GC here'   | UseSerialGC = true
                    server | MLOG_JVM_OPTS     | "-Da=b c" "-Dnote=d e"          | note = d e
                    server | MLOG_JVM_OPTS     | -Da=o'hara -Dnote=o'brien       | note = o'brien
                    topic  | MLOG_JVM_OPTS     | -Xms256m                        | InitialHeapSize = 268435456
                    topic  | JAVA_TOOL_OPTIONS | -Xmx512m                        | MaxHeapSize = 536870912
                    topic  | MLOG_JVM_OPTS     | -XX:TieredStopAtLevel=4         | TieredStopAtLevel = 4
                    topic  | JAVA_TOOL_OPTIONS | -Xshare:off                     | UseSerialGC = true
                    """)
    void aUsersOptionWinsOverTheLaunchersWithoutAWarning(
            String command, String variable, String options, String expected) throws Exception {
        assertThat(jvmSettings(Launch.bin("mlog", command).env(variable, options)))
                .contains(" " + expected + " ")
                .doesNotContain("[warning]", "[error]", "VM warning");
    }

    @Test
    void optionsInAnArgumentFileWinToo() throws Exception {
        Path file = Files.writeString(folder.resolve("options"), "# -Xmx1g\n-XX:+UseParallelGC");
        Launch topic = Launch.bin("mlog", "topic").env("JDK_JAVA_OPTIONS", "'@" + file + "'");

        assertThat(jvmSettings(topic))
                .contains(" UseParallelGC = true ", " MaxHeapSize = 134217728 ");
    }

    @Test
    void mlogHeapWinsOverAVariableForAllJavaPrograms() throws Exception {
        Launch server = Launch.bin("server").env("MLOG_HEAP", "96m");

        assertThat(jvmSettings(server.env("JAVA_TOOL_OPTIONS", "-Xmx3g")))
                .contains(" MaxHeapSize = 100663296 ", " UseSerialGC = true ");
    }

    /** The JVM's flags and system properties. The JVM exits before it runs the command. */
    private String jvmSettings(Launch launch) throws Exception {
        Path jdk = folder.resolve("jdk");
        Path java = Files.createDirectories(jdk.resolve("bin")).resolve("java");
        Path real = Path.of(System.getProperty("java.home"));
        // The same release file selects the same ahead-of-time cache.
        Files.copy(real.resolve("release"), jdk.resolve("release"));
        Files.writeString(
                java,
                "#!/bin/sh\nexec '%s/bin/java' -XX:+PrintFlagsFinal -XshowSettings:properties --dry-run \"$@\"\n"
                        .formatted(real));
        assertThat(java.toFile().setExecutable(true)).isTrue();
        Ran ran = Commands.run(LIMIT, launch.env("MLOG_JAVA_HOME", jdk.toString())).ok();
        return (ran.out() + ran.err()).replaceAll("\\s+", " ");
    }

    /** Else a start in another time zone than the build's would be four times as slow. */
    @Test
    void theCacheIsFoundInAnyLocaleAndTimeZone() throws Exception {
        String library = Checkout.root().resolve("dist/lib").toString();
        Launch name = Launch.bin("aot-cache", "name", System.getProperty("java.home"), library);
        String here = Commands.run(LIMIT, name.env("TZ", "UTC").env("LC_ALL", "C")).ok().out();
        assertThat(here).matches("mlog-\\d+\\.aot\n");
        assertThat(Commands.run(LIMIT, name.env("TZ", "Asia/Tokyo").env("LC_ALL", "")).ok().out())
                .isEqualTo(here);
    }

    /** Containers and services mostly have no locale. */
    @Test
    @Timeout(120)
    void pathsHaveAnyLettersWithoutALocale() throws Exception {
        try (BrokerProcess broker = BrokerProcess.in(folder.resolve("data"))) {
            // The path goes through a shell's escape, as this JVM may have no locale itself.
            Launch server =
                    Launch.of(
                            "sh",
                            "-c",
                            "d=$1/$(printf 'd\\303\\244ten'); echo node-id=n7 > \"$d.conf\"; mlog=$2;"
                                    + " shift 2; exec \"$mlog\" \"$@\" --data-dir \"$d\" --config \"$d.conf\"",
                            "sh",
                            folder.toString(),
                            Launch.bin("server").command().getFirst(),
                            "--bind-addr",
                            broker.gossipAddress(),
                            "--raft-addr",
                            "127.0.0.1:" + broker.raftPort(),
                            "--rpc-port",
                            Integer.toString(broker.rpcPort()));
            broker.start(server.env("LC_ALL", "C"));
            Ran listed = Commands.run(LIMIT, Launch.of("ls", "-N", folder.toString())).ok();
            assertThat(listed.out().getBytes(StandardCharsets.UTF_8))
                    .isEqualTo("däten\ndäten.conf\n".getBytes(StandardCharsets.UTF_8));
            assertThat(JsonRpc.call(broker.rpcPort(), "{\"id\":1,\"type\":\"DescribeCluster\"}"))
                    .contains("\"n7\"");
        }
    }
}
