package io.mlog.systemtests.archives;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static java.util.function.Predicate.not;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.Checkout;
import io.mlog.systemtests.harness.ClockLibrary;
import io.mlog.systemtests.harness.ClusterProcesses;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.EarlierBuild;
import io.mlog.systemtests.harness.Folders;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.restore.BackupStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * Makes an {@link Archive} with the brokers of its release. {@code scripts/make-archives} runs it.
 *
 * <p>The brokers' clocks show the year 2100. Transactions, transactional IDs and kept topics cannot
 * be configured to last for years, but with that date none of them expires before 2100.
 *
 * <p>The brokers advertise a host name that only the script's hosts file resolves, because its
 * first label is too long for DNS. A broker that opens the archive therefore cannot connect to a
 * recorded port, which another program may own by then.
 */
final class ArchiveMaker {
    private static final Instant DATE = Instant.parse("2100-01-01T00:00:00Z");

    private final Archive archive;
    private final String commit;
    private final Path work;
    private final Path data;
    private final String clockLibrary;
    private final long clockOffsetSeconds = Duration.between(Instant.now(), DATE).toSeconds();

    private ArchiveMaker(Archive archive, String commit, Path work) throws Exception {
        this.archive = archive;
        this.commit = commit;
        this.work = work;
        this.data = Files.createDirectory(work.resolve("data"));
        this.clockLibrary = ClockLibrary.compileInto(work);
    }

    /** Takes the release's name, its commit, and optionally the scenarios. */
    static void main(String[] arguments) throws Exception {
        List<String> selected = List.of(arguments).subList(2, arguments.length);
        for (Scenario scenario : Scenario.values()) {
            if (selected.isEmpty()
                    || selected.stream().anyMatch(scenario.name()::equalsIgnoreCase)) {
                Archive archive = new Archive(arguments[0], scenario);
                Path work = Files.createTempDirectory(Path.of("/tmp"), "mlog-archive-");
                IO.println("making " + archive + " in " + work);
                new ArchiveMaker(archive, arguments[1], work).make();
                Folders.delete(work);
            }
        }
    }

    private void make() throws Exception {
        List<Path> directories =
                IntStream.rangeClosed(1, archive.scenario().brokers())
                        .mapToObj(node -> data.resolve("node" + node))
                        .toList();
        List<String> contents;
        try (ClusterProcesses cluster = ofRelease(directories);
                Workload workload = new Workload(archive, cluster)) {
            configure(cluster);
            cluster.start();
            workload.beforeRestart();
            if (archive.has(Feature.LINKS)) {
                link(cluster, workload);
            }
            stop(cluster);
            redate();
            cluster.startAgain();
            workload.afterRestart();
            end(cluster, workload);
            redate();
            pack();

            cluster.startAgain();
            contents = Contents.of(archive, cluster);
            assertThat(workload.acknowledged.stream().filter(not(contents::contains)))
                    .as("acknowledged, but not served")
                    .isEmpty();
            assertThat(contents).noneMatch(line -> line.matches("read_c.*\"(aborted|open) .*"));
        }
        Files.createDirectories(archive.tarFile().getParent());
        Files.copy(work.resolve("archive.tar.gz"), archive.tarFile(), REPLACE_EXISTING);
        List<String> lines = new ArrayList<>(contents);
        lines.addFirst(
                "# Made by: scripts/make-archives %s %s".formatted(archive.release(), commit));
        Files.write(archive.contentsFile(), lines);
    }

    private ClusterProcesses ofRelease(List<Path> directories) throws Exception {
        String host = System.getProperty("mlog.archives.host");
        ClusterProcesses cluster = ClusterProcesses.in(directories, _ -> host);
        for (int node : cluster.nodes()) {
            cluster.node(node)
                    .program(EarlierBuild.of(commit).bin("server"))
                    .jvmOptions("-Djdk.net.hosts.file=" + System.getProperty("jdk.net.hosts.file"))
                    .environment("LD_PRELOAD", clockLibrary)
                    .environment("CLOCK_OFFSET_SECONDS", Long.toString(clockOffsetSeconds))
                    .logTo(work.resolve(directories.get(node - 1).getFileName() + ".out"));
        }
        return cluster;
    }

    /** Makes the background work prompt, and gives small segments entries in their indexes. */
    private void configure(ClusterProcesses cluster) throws Exception {
        for (int node : cluster.nodes()) {
            archive.configure(cluster.node(node), data);
            cluster.node(node)
                    .flag("--auto-create-topics=false")
                    .flag("--index-interval-bytes", "256")
                    .flag("--retention-check-interval-ms", "200")
                    .flag("--compaction-check-interval-ms", "200");
            if (archive.has(Feature.REMOTE_STORE)) {
                Files.createDirectories(data.resolve("store"));
                cluster.node(node).flag("--remote-upload-ms", "1000");
            }
        }
    }

    /** Copies a topic and a group from a second cluster, with stored credentials. */
    private void link(ClusterProcesses cluster, Workload workload) throws Exception {
        try (ClusterProcesses source = ofRelease(List.of(data.resolve("source/node1")))) {
            archive.configureAccess(source.node(1));
            source.node(1).logTo(work.resolve("source.out"));
            source.start();
            try (Clients from = new Clients(source.addresses());
                    Clients to = new Clients(cluster.node(1).address());
                    Writer writer = new Writer(from.address, Map.of())) {
                from.admin.createTopics(List.of(new NewTopic("linked", 1, (short) 1))).all().get();
                workload.note(writer.write("linked", 0, 5, "linked"));
                var offsets = Map.of(new TopicPartition("linked", 0), new OffsetAndMetadata(3));
                from.admin.alterConsumerGroupOffsets("readers", offsets).all().get();
                workload.acknowledged.add("offset readers linked-0 3 \"\"");
                Workload.createUser(from.admin, Clients.LINK_USER, ScramMechanism.SCRAM_SHA_256);
                String address =
                        System.getProperty("mlog.archives.host") + ":" + source.node(1).rpcPort();
                to.mlog(
                        "link",
                        "create",
                        "primary",
                        "--from=" + address,
                        "--topics=linked",
                        "--source-config=" + Clients.writeLinkCredentials(work),
                        "--yes");
                Await.until(
                        Archive.LIMIT,
                        "the copy",
                        () ->
                                to.admin
                                                .listConsumerGroupOffsets("readers")
                                                .partitionsToOffsetAndMetadata()
                                                .get()
                                                .equals(offsets)
                                        && KafkaClients.readAll(to.address, "linked").size() == 5);
            }
            stop(source);
        }
    }

    private void end(ClusterProcesses cluster, Workload workload) throws Exception {
        if (archive.scenario() != Scenario.STOPPED) {
            new Crash(archive, cluster).after(workload);
            return;
        }
        workload.lastWrites("last");
        if (archive.has(Feature.REMOTE_STORE)) {
            try (Clients clients = new Clients(cluster.addresses())) {
                Set<String> untiered = new HashSet<>(clients.admin.listTopics().names().get());
                untiered.removeIf(name -> Workload.TIERED.contains(name) || name.startsWith("_"));
                new BackupStore(data.resolve("store")).awaitBackup(clients.address, untiered);
            }
        }
        stop(cluster);
    }

    private static void stop(ClusterProcesses cluster) throws Exception {
        for (int node : cluster.nodes()) {
            assertThat(cluster.node(node).stop()).as("exit code").isZero();
        }
    }

    /** The kernel has dated the files by the real clock, so they get the brokers' time instead. */
    private void redate() throws IOException {
        FileTime now = FileTime.from(Instant.now().plusSeconds(clockOffsetSeconds));
        for (Path file : Folders.files(data)) {
            Files.setLastModifiedTime(file, now);
        }
    }

    private void pack() throws Exception {
        for (String local : List.of(System.getProperty("user.home"), Checkout.root().toString())) {
            assertThat(Crash.contains(data, ".*", local)).as("a file has %s", local).isFalse();
        }
        Commands.run(
                        Archive.LIMIT,
                        Launch.of("tar", "czf", work.resolve("archive.tar.gz").toString())
                                .with("--sort=name", "--owner=0", "--group=0", "--numeric-owner")
                                .with("-C", data.toString(), "."))
                .ok();
    }
}
