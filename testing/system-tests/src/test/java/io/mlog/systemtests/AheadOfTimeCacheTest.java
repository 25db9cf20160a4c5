package io.mlog.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.BsdTools;
import io.mlog.systemtests.harness.Checkout;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ran;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The caches make starts quick, and one that the JVM wrote badly keeps none from working. */
class AheadOfTimeCacheTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir Path folder;

    /**
     * The JVM takes up every class that a cache has. A cache is named after what it was made from,
     * so that it cannot hold other classes.
     */
    @Test
    void theBuildLeavesACacheForCommandsWithoutTheBroker() throws Exception {
        assertThat(classesLoadedWithCache("on"))
                .contains("io.mlog.cli.Mlog source: shared objects file")
                .contains("io.mlog.client.AdminClient source: shared objects file")
                .contains("io.netty.channel.Channel source: shared objects file")
                .doesNotContain("org.apache.ratis", "io.mlog.storage.log");
        assertThat(classesLoadedWithCache("off")).contains("io.mlog.cli.Mlog source: file:");
    }

    @Test
    void theServersCacheHasWhatARestartAndTheJournalNeed() throws Exception {
        Path log = folder.resolve("classes");
        try (BrokerProcess broker = BrokerProcess.in(folder.resolve("data"))) {
            broker.environment("MLOG_AOT", "on").jvmOptions("-Xlog:class+load:file=" + log).start();
        }

        assertThat(Files.readString(log))
                .contains(
                        "StoredSegment source: shared objects file",
                        "JournalCheckpointer source: shared objects file");
    }

    private String classesLoadedWithCache(String onOrOff) throws Exception {
        Path log = folder.resolve("classes-" + onOrOff);
        Commands.run(
                        LIMIT,
                        Launch.bin("mlog", "--version")
                                .env("MLOG_AOT", onOrOff)
                                .env("MLOG_JVM_OPTS", "-Xlog:class+load:file=" + log))
                .ok();
        return Files.readString(log);
    }

    @Test
    void aCacheFromWhichNoJvmStartsIsMadeAnew() throws Exception {
        Ran ran = makeWithJavaWhoseFirstCachesAreBad(2);
        assertThat(ran.exit()).as(ran.err()).isZero();
        assertThat(ran.err()).isEmpty();
        assertThat(caches())
                .satisfiesExactlyInAnyOrder(
                        cache -> assertThat(cache.toString()).matches(".*/mlog-\\d+\\.aot"),
                        cache ->
                                assertThat(cache.toString())
                                        .matches(".*/mlog-\\d+-commands\\.aot"));
    }

    @Test
    void noCacheIsLeftWhenNoneCanBeUsedAndTheBuildSaysSo() throws Exception {
        Ran ran = makeWithJavaWhoseFirstCachesAreBad(1_000);
        assertThat(ran.exit()).as(ran.err()).isZero();
        assertThat(ran.err()).contains("no usable cache", "starts will take", "a fatal error");
        assertThat(caches()).isEmpty();
    }

    /**
     * A checkout of its own whose Java writes caches and dies when it is started with a bad one.
     */
    private Ran makeWithJavaWhoseFirstCachesAreBad(int bad) throws Exception {
        return Commands.run(LIMIT, makeWithFakeJava(bad));
    }

    @Test
    void theCachesAreMadeWithBsdToolsInAPathWithSpaces() throws Exception {
        String path = BsdTools.path(folder);
        folder = folder.resolve("My Projects");

        Ran ran = Commands.run(LIMIT, makeWithFakeJava(0).env("PATH", path)).ok();

        assertThat(ran.err()).isEmpty();
        assertThat(caches()).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTrainingRunThatHangsIsKilledAtItsDeadlineAndLeavesNothing(boolean bsd) throws Exception {
        Launch make =
                makeWithFakeJava(0)
                        .env("PATH", bsd ? BsdTools.path(folder) : System.getenv("PATH"));
        Path tmp = Files.createDirectory(folder.resolve("tmp"));
        Files.writeString(
                folder.resolve("jdk/bin/java"),
                """
                #!/bin/sh
                trap '' TERM
                for word; do
                  case $word in -XX:AOTCacheOutput=*) echo >"${word#*=}.config" ;; esac
                done
                echo "peer: ${MLOG_PEER:-none}"
                sleep 100 &
                echo $! >'%s/child'
                wait
                """
                        .formatted(folder));

        Ran ran =
                Commands.run(
                        LIMIT,
                        make.with("5")
                                .env("TMPDIR", tmp.toString())
                                .env("MLOG_PEER", "127.0.0.1:1"));

        assertThat(ran.err()).contains("deadline of 5 s", "peer: none");
        assertThat(caches()).isEmpty();
        assertThat(tmp).isEmptyDirectory();
        long child = Long.parseLong(Files.readString(folder.resolve("child")).strip());
        Await.until(
                Duration.ofSeconds(20),
                "the end of the run's child",
                () -> ProcessHandle.of(child).flatMap(each -> each.info().command()).isEmpty());
    }

    private Launch makeWithFakeJava(int bad) throws Exception {
        Path bin = Files.createDirectories(folder.resolve("bin"));
        for (String script : List.of("mlog", "aot-cache", "find-jdk")) {
            Files.copy(Path.of(Checkout.bin(script)), bin.resolve(script));
        }
        Files.writeString(
                Files.createDirectories(folder.resolve("dist/lib")).resolve("mlog.jar"), "classes");
        Path jdk = folder.resolve("jdk");
        Path java = Files.createDirectories(jdk.resolve("bin")).resolve("java");
        Files.writeString(jdk.resolve("release"), "JAVA_VERSION=\"25.0.1\"\n");
        Files.writeString(
                java,
                """
                #!/bin/sh
                while [ $# -gt 0 ]; do
                  case $1 in
                    -XX:AOTCacheOutput=*) echo >>'%1$s/made'; echo classes >"${1#*=}" ;;
                    train) shift 2; exec "$@" ;;
                    -XX:AOTCache=*)
                      [ "$(wc -l <'%1$s/made')" -gt %2$d ] && exit
                      echo "a fatal error"
                      kill -SEGV $$ ;;
                  esac
                  shift
                done
                """
                        .formatted(jdk, bad));
        assertThat(java.toFile().setExecutable(true)).isTrue();
        return Launch.of(bin.resolve("aot-cache").toString(), "make")
                .env("MLOG_JAVA_HOME", jdk.toString());
    }

    private List<Path> caches() throws Exception {
        try (Stream<Path> files = Files.list(folder.resolve("dist"))) {
            return files.filter(Files::isRegularFile).toList();
        }
    }
}
