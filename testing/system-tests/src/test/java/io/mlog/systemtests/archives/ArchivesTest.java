package io.mlog.systemtests.archives;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.Folders;
import io.mlog.systemtests.harness.LongTest;
import io.mlog.systemtests.harness.TestBroker;
import io.mlog.systemtests.harness.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The stored data of every release opens whole, and its backups restore. */
@LongTest
class ArchivesTest {
    @TempDir private Path directory;

    static Stream<Archive> archives() throws IOException {
        return Archive.all().stream().filter(each -> !each.equals(CrashedArchiveTest.ARCHIVE));
    }

    static Stream<Archive> backups() throws IOException {
        return stoppedWith(Feature.REMOTE_STORE);
    }

    static Stream<Archive> links() throws IOException {
        return stoppedWith(Feature.LINKS);
    }

    private static Stream<Archive> stoppedWith(Feature feature) throws IOException {
        return Archive.all().stream()
                .filter(each -> each.scenario() == Scenario.STOPPED && each.has(feature));
    }

    @ParameterizedTest
    @MethodSource("archives")
    void theDataOfAReleaseOpensWhole(Archive archive) throws Exception {
        archive.unpack(directory);

        OpenedArchive.assertOpensWhole(archive, directory);
    }

    @ParameterizedTest
    @MethodSource("backups")
    void theBackupOfAReleaseRestoresAnEmptyCluster(Archive archive) throws Exception {
        archive.unpack(directory);
        List<String> expected = OpenedArchive.expectedContents(archive);
        try (TestBroker broker = TestBroker.in(directory.resolve("new"));
                Clients clients = new Clients(broker.address())) {
            archive.configure(broker, directory);
            broker.start();

            clients.mlog("cluster", "restore", "--from", Archive.storeUrl(directory), "--yes");

            assertThat(Contents.ofBackup(archive, clients))
                    .containsExactlyElementsOf(
                            expected.subList(0, expected.indexOf(Contents.END_OF_BACKUP)));
        }
    }

    @ParameterizedTest
    @MethodSource("links")
    void theLinkOfAReleaseHasItsCredentialsAndContinues(Archive archive) throws Exception {
        archive.unpack(directory);
        try (TestCluster source = TestCluster.in(directory.resolve("source"), 1);
                OpenedArchive target = OpenedArchive.start(archive, directory)) {
            archive.configureAccess(source.node(1));
            source.startAgain();
            // The broker decrypts the credentials before it tries the recorded address.
            assertThat(target.clients.run("link", "alter", "primary", "--exclude=none").err())
                    .contains(".invalid:")
                    .doesNotContain("decrypt");

            // A link sends its stored credentials only to the recorded address.
            target.clients.mlog(
                    "link",
                    "alter",
                    "primary",
                    "--from=" + source.addresses(),
                    "--source-config=" + Clients.writeLinkCredentials(directory));
            try (Writer writer = new Writer(source.addresses(), Map.of())) {
                writer.write("linked", 0, 1, "new");
            }

            List<String> original = Records.describe(source.addresses(), List.of("linked"));
            Await.until(
                    Archive.LIMIT,
                    "a copy of " + original,
                    () ->
                            Records.describe(target.clients.address, List.of("linked"))
                                    .equals(original));
        }
    }

    /** Release 0.2.0 assigned producer IDs from 0, as Kafka does. */
    @Test
    void aTransactionalIdFromBeforeTheFirstLinkLeavesKafkasRangeOfProducerIds() throws Exception {
        Archive archive = new Archive("0.2.0", Scenario.STOPPED);
        archive.unpack(directory);
        try (TestBroker source = TestBroker.in(directory.resolve("source"));
                OpenedArchive target = OpenedArchive.start(archive, directory);
                Writer writer =
                        new Writer(target.clients.address, Map.of("transactional.id", "early"))) {
            source.start("--create-topics", "linked");
            assertThat(producerId(target.clients, "early")).isLessThan(1L << 40);

            target.clients.mlog("link", "create", "primary", "--from", source.address(), "--yes");
            writer.producer.initTransactions();

            assertThat(producerId(target.clients, "early")).isGreaterThan(1L << 40);
        }
    }

    private static long producerId(Clients clients, String id) throws Exception {
        return clients.admin.describeTransactions(List.of(id)).description(id).get().producerId();
    }

    @Test
    void theCheckFailsIfASegmentIsMissing() throws Exception {
        Archive archive = new Archive("0.4.0", Scenario.STOPPED);
        archive.unpack(directory);
        List<Path> segments =
                Folders.files(directory.resolve("node1/orders-1")).stream()
                        .filter(file -> file.toString().endsWith(".log"))
                        .toList();
        Files.delete(segments.get(1));

        assertThatThrownBy(() -> OpenedArchive.assertOpensWhole(archive, directory))
                .hasMessageContainingAll("the findings of " + archive, "orders-1");
    }
}
