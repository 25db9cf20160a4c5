package io.mlog.cli.cluster;

import io.mlog.cli.terminal.Confirmation;
import io.mlog.cli.terminal.Printable;
import io.mlog.cluster.raft.files.QuorumRecovery;
import io.mlog.core.metadata.RecoveryPlan;
import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.model.PeerId;
import io.mlog.model.TopicPartition;
import io.mlog.storage.DataDirectory;
import io.mlog.storage.DirectoryMetadata;
import io.mlog.storage.file.HeldLockException;
import io.mlog.storage.file.RealFileStore;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Makes a stopped broker the only voter of its cluster. */
@Command(
        name = "recover",
        description = {
            "Make a stopped broker the only voter, after the quorum is permanently lost.",
            "The command shows what may be lost, asks for confirmation, and keeps the old metadata. Stop all remaining brokers first, and run it on only one of them."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = "  mlog cluster recover /var/lib/mlog")
public final class RecoverCommand implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();

    @Parameters(paramLabel = "DIR", description = "The surviving broker's data directory.")
    private Path directory = Path.of("");

    @Mixin private Confirmation confirmation = new Confirmation();

    @Option(
            names = "--keep",
            paramLabel = "NODE",
            description =
                    "Another surviving voter, which keeps its replicas and rejoins. Can be repeated. Voters that are not named count as lost.")
    private Set<String> kept = new HashSet<>();

    @Option(
            names = "--finish-upgrade",
            description = "Allow raising an older metadata version, which rules out a rollback.")
    private boolean finishUpgrade;

    @Option(
            names = "--force",
            description =
                    "Recover although the surviving voters are a majority, because some have lost metadata entries and do not vote.")
    private boolean force;

    @Override
    public Integer call() throws IOException {
        RealFileStore files = new RealFileStore();
        Path identityFile = directory.resolve(DirectoryMetadata.IDENTITY);
        if (!Files.exists(identityFile)) {
            throw new IOException(directory + " is not a data directory: it has no identity file");
        }
        try (Closeable _ = files.lock(directory.resolve(DataDirectory.LOCK))) {
            var identity = new DirectoryMetadata(files, directory).readIdentity(identityFile);
            return recover(
                    directory.resolve("raft"),
                    new PeerId(identity.nodeId(), identity.directoryId()));
        } catch (HeldLockException e) {
            throw new IOException(directory + " is in use: stop the broker first", e);
        }
    }

    private int recover(Path raft, PeerId self) throws IOException {
        if (QuorumRecovery.finishInterrupted(raft)) {
            say("Finished an interrupted recovery. Wipe the lost voters, and start this broker.");
            return 0;
        }
        QuorumRecovery recovery = new QuorumRecovery(raft, self, kept, force);
        describe(self, recovery.before(), recovery.plan());
        if (recovery.plan().image().level() > recovery.before().level() && !finishUpgrade) {
            throw new IOException(
                    "nothing was changed, because a recovery needs metadata version %d: install this release on all surviving brokers, and add --finish-upgrade"
                            .formatted(MetadataLevel.SAFEGUARDS));
        }
        if (!confirmation.ask(recovery.before().clusterId() + " in " + directory)) {
            return 1;
        }
        say(
                "%s is now the only voter. The old metadata is in %s."
                        .formatted(self.nodeId(), recovery.apply()));
        say(
                "Start the surviving brokers, and add brokers with empty data directories. Then run mlog why cluster, which names the topics that still lack replicas.");
        return 0;
    }

    private void describe(PeerId self, MetadataImage before, RecoveryPlan plan) {
        String lost =
                plan.image().brokers().values().stream()
                        .filter(BrokerImage::lost)
                        .map(BrokerImage::nodeId)
                        .sorted()
                        .collect(Collectors.joining(", "));
        say(
                "%s becomes the only voter of cluster %s%s."
                        .formatted(
                                self.nodeId(),
                                before.clusterId(),
                                lost.isEmpty() ? "" : ", without " + lost + " and their replicas"));
        say(
                "Metadata changes after entry %d are lost. If the cluster continued without this broker, any partition may lack the records of that time."
                        .formatted(before.appliedIndex()));
        list(
                "Partitions that may lack acknowledged records, because no surviving replica was in sync",
                plan.outOfSync());
        list("Partitions that stay offline, because no replica survives", plan.withoutReplica());
        if (plan.image().remote().identity().contested()) {
            say(
                    "The remote store may have records that the surviving brokers lack, so uploads stay stopped until you decide: run mlog why cluster after the start.");
        }
        if (plan.image().level() > before.level()) {
            say(
                    "The metadata version rises from %d to %d, which rules out a rollback."
                            .formatted(before.level(), plan.image().level()));
        }
        if (!lost.isEmpty()) {
            say(
                    "Warning: the data directories of %s must be wiped before those brokers start again. Together they may still be a majority, and would run a second cluster with the same ID."
                            .formatted(lost));
        }
    }

    private void list(String heading, List<TopicPartition> partitions) {
        say(heading + ": " + partitions.size());
        partitions.forEach(partition -> say("  " + partition));
    }

    private void say(String line) {
        PrintWriter out = spec.commandLine().getOut();
        out.println(Printable.of(line));
        out.flush();
    }
}
