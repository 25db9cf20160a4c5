package io.mlog.systemtests.house;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.systemtests.harness.Checkout;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Folders;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ran;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The artifacts for programs of others, as the projects in {@code examples} use them from outside
 * of the checkout.
 */
class PublishedTest {
    static final List<String> TARGETS = List.of("publish");

    private static final Duration LIMIT = Duration.ofMinutes(20);
    private static final Path ROOT = Checkout.root();
    private static final Pattern COMPILE = Pattern.compile(" ([\\w.-]+:[\\w.-]+):jar:\\S+:compile");

    /** All that the client brings into a program; among it nothing that logs by itself. */
    private static final List<String> OF_THE_CLIENT =
            List.of(
                    "io.mlog:mlog-client",
                    "io.mlog:mlog-model",
                    "io.mlog:mlog-protocol",
                    "io.mlog:mlog-records",
                    "com.fasterxml.jackson.core:jackson-core",
                    "commons-io:commons-io",
                    "io.netty:netty-handler",
                    "io.netty:netty-common",
                    "io.netty:netty-resolver",
                    "io.netty:netty-buffer",
                    "io.netty:netty-transport",
                    "io.netty:netty-transport-native-unix-common",
                    "io.netty:netty-codec-base",
                    "org.slf4j:slf4j-api",
                    "org.jspecify:jspecify");

    @TempDir private Path folder;

    /** What an install leaves is put there by hand, from the jars that are built already. */
    @Test
    @Timeout(300)
    void aProjectUsesWhatIsBuilt() throws Exception {
        Commands.run(LIMIT, Launch.bin("mlog", "--version")).ok();
        FolderMaven maven = new FolderMaven(folder, folder.resolve("none"));
        Path ours = maven.local().resolve("io/mlog");
        install(ours, "mlog", ROOT.resolve("pom.xml"));
        install(ours, "mlog-bom", ROOT.resolve("api/bom/target/.flattened-pom.xml"));
        for (String module : List.of("client", "model", "protocol")) {
            Path jar = jar(ROOT.resolve("dist/lib"), "mlog-" + module);
            install(ours, "mlog-" + module, ROOT.resolve("api/" + module + "/pom.xml"), jar);
        }
        install(
                ours,
                "mlog-records",
                ROOT.resolve("server/records/pom.xml"),
                jar(ROOT.resolve("dist/lib"), "mlog-records"));
        Path test = ROOT.resolve("api/mlog-test");
        install(
                ours,
                "mlog-test",
                test.resolve("pom.xml"),
                jar(test.resolve("target"), "mlog-test"));
        useFrom(maven);
    }

    private static void install(Path ours, String name, Path pom, Path... jars) throws IOException {
        String version = version();
        Path place = Files.createDirectories(ours.resolve(name).resolve(version));
        Files.copy(pom, place.resolve(name + "-" + version + ".pom"));
        for (Path jar : jars) {
            Files.copy(jar, place.resolve(name + "-" + version + ".jar"));
        }
    }

    private static Path jar(Path folder, String name) throws IOException {
        return folder.resolve(name + "-" + version() + ".jar");
    }

    private static String version() throws IOException {
        try (Stream<String> lines = Files.lines(ROOT.resolve("pom.xml"))) {
            return lines.filter(line -> line.startsWith("  <version>"))
                    .map(line -> line.replaceAll(" *</?version>", ""))
                    .findFirst()
                    .orElseThrow();
        }
    }

    @Nested
    @Tag("tools") // Needs a further full Maven build, and the frameworks' libraries.
    @Timeout(1_500)
    class FromAFolder {
        @TempDir private static Path shared;
        private static Path published;
        private static FolderMaven user;

        @BeforeAll
        @Timeout(1_500)
        static void publish() throws Exception {
            published = shared.resolve("published here");
            CheckoutCopy copy = CheckoutCopy.fresh(shared.resolve("mlog"));
            FolderMaven builder =
                    new FolderMaven(Files.createDirectory(shared.resolve("builder")), published);
            Path config =
                    Files.createDirectories(copy.root().resolve(".mvn")).resolve("maven.config");
            Files.write(config, builder.options());
            Commands.run(LIMIT, copy.make("publish", "DIR=" + published)).ok();
            user = new FolderMaven(Files.createDirectory(shared.resolve("user")), published);
        }

        @Test
        void librariesHaveBillsOfMaterials() throws Exception {
            assertThat(sbomOf("client").packageUrls())
                    .map(url -> url.replaceAll("pkg:maven/(.*)/(.*)@.*", "$1:$2"))
                    .containsExactlyInAnyOrderElementsOf(
                            OF_THE_CLIENT.subList(1, OF_THE_CLIENT.size()));
            assertThat(sbomOf("model").packageUrls()).hasSize(1);
            assertThat(sbomOf("protocol").packageUrls().toString()).contains("/jackson-core@");
            assertThat(sbomOf("test").packageUrls().toString())
                    .contains("/mlog-broker@", "/kafka-clients@", "/zstd-jni@", "/ratis-common@")
                    .doesNotContain("junit", "awssdk", "logback");
        }

        private static SbomFile sbomOf(String name) throws IOException {
            return SbomFile.read(
                    filesOf(published, "mlog-" + name).stream()
                            .filter(file -> file.endsWith("-cyclonedx.json"))
                            .map(Path::of)
                            .findFirst()
                            .orElseThrow());
        }

        @Test
        void artifactsHaveSourcesJavadocAndPomsThatStandAlone() throws Exception {
            for (String name : List.of("client", "model", "protocol", "records", "test")) {
                assertThat(filesOf(published, "mlog-" + name))
                        .anyMatch(file -> file.endsWith("-sources.jar"))
                        .anyMatch(file -> file.endsWith("-javadoc.jar"));
            }
            assertThat(filesOf(published, "")).noneMatch(file -> file.contains("mlog-broker"));
            assertThat(poms(published))
                    .hasSize(6)
                    .allSatisfy(pom ->
                            assertThat(pom)
                                    .contains("<license>", "<description>", "<developer>")
                                    .doesNotContain(
                                            "<parent>", "${", "<scope>test", "<scope>provided"));
        }

        @Test
        void projectsUseThemWithOurClientAndWithKafkas() throws Exception {
            useFrom(user);
            useWithKafkasClients(user);
        }

        @ParameterizedTest
        @ValueSource(strings = {"spring-boot", "kafka-streams", "quarkus", "flink", "share-groups"})
        void theExampleOfAFrameworkPassesItsTest(String example) throws Exception {
            testExample(user, example);
        }
    }

    private static List<String> filesOf(Path published, String name) throws IOException {
        try (Stream<Path> files = Files.walk(published.resolve("io/mlog").resolve(name))) {
            return files.map(Path::toString).toList();
        }
    }

    private static List<String> poms(Path published) throws IOException {
        try (Stream<Path> files = Files.walk(published)) {
            return files.filter(file -> file.toString().endsWith(".pom"))
                    .map(PublishedTest::read)
                    .toList();
        }
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    @Tag("tools") // Needs a further full Maven build.
    @Timeout(1_500)
    void aProjectUsesWhatACloneHasInstalled() throws Exception {
        Path clone = folder.resolve("mlog");
        String address = ROOT.toRealPath().toUri().toString();
        Commands.run(LIMIT, Launch.of("git", "clone", "-q", address, clone.toString())).ok();
        FolderMaven maven = new FolderMaven(folder, folder.resolve("none"));
        Commands.run(LIMIT, maven.run(clone, "install", "-Dmaven.test.skip")).ok();
        useFrom(maven);
        useWithKafkasClients(maven);
    }

    private void useWithKafkasClients(FolderMaven maven) throws Exception {
        // The SASL code of Kafka's client 2.8 uses an API that Java 24 has disabled.
        testExample(maven, "mlog-test", "-Dkafka.version=2.8.2", "-Dtest=!RightsTest");
        for (String version : List.of("3.9.1", "4.4.0")) {
            testExample(maven, "mlog-test", "-Dkafka.version=" + version);
        }
    }

    /** Maven downloads the libraries that the user's repository lacks. */
    private void testExample(FolderMaven maven, String name, String... options) throws Exception {
        Path project = Files.createTempDirectory(folder, name).resolve("project");
        Folders.copy(ROOT.resolve("examples").resolve(name), project);
        Ran ran = Commands.run(LIMIT, maven.run(project, "test").with(options)).ok();
        assertThat(ran.out())
                .containsPattern("Tests run: [1-9]\\d*, Failures: 0, Errors: 0, Skipped: 0\\R");
    }

    /** From folders only: nothing is asked of the network. */
    private void useFrom(FolderMaven maven) throws Exception {
        Path project = folder.resolve("project");
        Folders.copy(ROOT.resolve("examples/client"), project);
        Ran ran =
                Commands.run(
                                LIMIT,
                                maven.run(
                                        project,
                                        "--offline",
                                        "-Daether.offline.protocols=file",
                                        "test",
                                        "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:tree",
                                        "org.apache.maven.plugins:maven-enforcer-plugin:3.8.0:enforce",
                                        "-Denforcer.rules=dependencyConvergence"))
                        .ok();
        assertThat(ran.out()).contains("Tests run: 1, Failures: 0, Errors: 0, Skipped: 0");
        assertThat(COMPILE.matcher(ran.out()).results().map(found -> found.group(1)))
                .containsExactlyInAnyOrderElementsOf(OF_THE_CLIENT);
    }
}
