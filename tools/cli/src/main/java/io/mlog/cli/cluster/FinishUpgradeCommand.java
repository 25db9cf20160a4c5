package io.mlog.cli.cluster;

import io.mlog.cli.terminal.ConfirmedCommand;
import io.mlog.client.AdminClient;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.protocol.AlterConfigs;
import io.mlog.protocol.DescribeCluster;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;

/** Raises {@code max-metadata-version} to the version that the brokers support. */
@Command(
        name = "finish-upgrade",
        description = {
            "Raise a metadata version that max-metadata-version holds back.",
            "This is final: afterwards the brokers cannot be rolled back. The command sets max-metadata-version for all brokers, so the next upgrade is held too."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = "  mlog cluster finish-upgrade")
public final class FinishUpgradeCommand extends ConfirmedCommand {
    private static final String SETTING = "max-metadata-version";

    @Override
    protected int run() {
        List<DescribeCluster.Node> nodes = admin().describeCluster().nodes();
        int version = commonVersion(nodes);
        String warning =
                "finishing the upgrade is final: once the cluster has metadata version %d, the brokers cannot be rolled back to a release that lacks it."
                        .formatted(version);
        if (!warnAndConfirm(List.of(warning))) {
            return 1;
        }
        set(admin(), Optional.empty(), Optional.of(Integer.toString(version)));
        nodes.forEach(node -> set(admin(), Optional.of(node.id()), Optional.empty()));
        output.tell(
                "%s is now %d: the controller raises the metadata version within a few seconds"
                        .formatted(SETTING, version),
                "version",
                version);
        return 0;
    }

    private static int commonVersion(List<DescribeCluster.Node> nodes) {
        int newest =
                nodes.stream()
                        .mapToInt(node -> MetadataLevel.knownTo(node.version()))
                        .max()
                        .orElseThrow();
        for (DescribeCluster.Node node : nodes) {
            int known = MetadataLevel.knownTo(node.version());
            // A full stop has left this broker behind: it cannot return without an upgrade.
            boolean leftBehind = known < MetadataLevel.OLDEST && newest > MetadataLevel.OLDEST;
            if (known < newest && !leftBehind) {
                throw new MlogException(
                        ErrorCode.UNSUPPORTED_VERSION,
                        "%s runs %s, which does not support metadata version %d: upgrade or decommission that broker first"
                                .formatted(node.id(), node.version(), newest));
            }
        }
        return newest;
    }

    private static void set(AdminClient admin, Optional<String> node, Optional<String> value) {
        admin.alterConfigs(
                new AlterConfigs.Request(node, Optional.empty(), Map.of(SETTING, value)));
    }
}
