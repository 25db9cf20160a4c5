package io.mlog.cli.remote;

import io.mlog.cli.terminal.BrokerOptions;
import io.mlog.cli.terminal.OutputOption;
import io.mlog.client.AdminClient;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Releases another cluster's claim on objects in the remote store. */
@Command(
        name = "release",
        description = {
            "Stop keeping objects in the remote store for another cluster.",
            "The objects that only that cluster needs are then permanently deleted."
                    + " 'mlog why cluster' lists the claims."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = "  mlog remote release --cluster=q1Sh-9_ISia_zwGINzRvyQ --yes")
final class ReleaseCommand implements Callable<Integer> {
    @Mixin private BrokerOptions connect = new BrokerOptions();
    @Mixin private OutputOption output = new OutputOption();

    @Option(
            names = "--cluster",
            paramLabel = "ID",
            required = true,
            description = "A restored cluster, or a cluster that this one has taken over.")
    private String cluster = "";

    @Option(
            names = {"-y", "--yes"},
            description = "Confirm that the other cluster may lose records.")
    private boolean yes;

    @Override
    public Integer call() {
        if (!yes) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    "nothing was changed: add --yes to confirm that cluster %s may lose records"
                            .formatted(cluster));
        }
        try (AdminClient admin = AdminClient.connect(connect.connection())) {
            admin.releaseClaim(cluster);
        }
        output.tell("released cluster " + cluster, "cluster", cluster);
        return 0;
    }
}
