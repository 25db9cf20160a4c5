package io.mlog.systemtests.archives;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.mlog.model.FindingCause;
import io.mlog.systemtests.harness.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The present build's brokers on the unpacked files of an {@link Archive}. */
final class OpenedArchive implements AutoCloseable {
    private static final List<String> CORRUPTION_OR_LOSS =
            Stream.of(
                            FindingCause.DAMAGED_LOG,
                            FindingCause.LOG_REPAIRED,
                            FindingCause.RECORDS_LOST,
                            FindingCause.DATA_SET_ASIDE,
                            FindingCause.OFFLINE_REPLICAS,
                            FindingCause.SCHEMAS_LOST,
                            FindingCause.REMOTE_OBJECT_MISSING,
                            FindingCause.REMOTE_COPY_INCOMPLETE,
                            FindingCause.WRONG_STORE,
                            FindingCause.FOREIGN_HISTORY)
                    .map(FindingCause::name)
                    .toList();

    final Clients clients;
    private final Archive archive;
    private final TestCluster cluster;

    private OpenedArchive(Archive archive, TestCluster cluster) {
        this.archive = archive;
        this.cluster = cluster;
        this.clients = new Clients(cluster.node(1).address());
    }

    /** Starts the brokers on a directory into which the archive was unpacked. */
    static OpenedArchive start(Archive archive, Path directory) throws Exception {
        TestCluster cluster = TestCluster.in(directory, archive.scenario().brokers());
        try {
            cluster.nodes().forEach(node -> archive.configure(cluster.node(node), directory));
            cluster.startAgain();
            return new OpenedArchive(archive, cluster);
        } catch (Exception | AssertionError failure) {
            cluster.close();
            throw failure;
        }
    }

    /** Asserts that the brokers serve what the release did, accept writes, and report no loss. */
    static void assertOpensWhole(Archive archive, Path directory) throws Exception {
        try (OpenedArchive opened = start(archive, directory)) {
            // A consumer would wait for a corrupt partition until its timeout.
            opened.assertNoCorruptionOrLoss();
            assertThat(Contents.of(archive, opened.cluster))
                    .as("the contents of %s", archive)
                    .containsExactlyElementsOf(expectedContents(archive));
            opened.assertAcceptsWrites();
            opened.clients.mlog("cluster", "scrub");
            opened.assertNoCorruptionOrLoss();
        }
    }

    static List<String> expectedContents(Archive archive) throws IOException {
        return Files.readAllLines(archive.contentsFile()).stream()
                .filter(line -> !line.startsWith("#"))
                .toList();
    }

    private void assertNoCorruptionOrLoss() throws Exception {
        JsonNode findings = clients.mlogJson("why", "cluster").required(0).required("findings");
        assertThat(findings)
                .as("the findings of %s", archive)
                .noneMatch(each -> CORRUPTION_OR_LOSS.contains(each.required("cause").asText()));
    }

    private void assertAcceptsWrites() throws Exception {
        try (Writer writer = new Writer(clients.address, Map.of())) {
            List<String> lines = new ArrayList<>();
            for (int partition = 0; partition < 3; partition++) {
                lines.add(writer.write("events", partition, 1, "new").getFirst().line());
            }
            assertThat(Records.describe(clients.address, List.of("events"))).containsAll(lines);
        }
    }

    @Override
    public void close() {
        try (cluster) {
            clients.close();
        }
    }
}
