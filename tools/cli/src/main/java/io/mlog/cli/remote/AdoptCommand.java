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

/** Lets a cluster continue on a remote store that it cannot confirm. */
@Command(
        name = "adopt",
        description = {
            "Continue with the remote store that the controller sees now.",
            "Use it if the cluster's store is lost for good, or to choose this cluster over a copy"
                    + " that has written to the same store. The copy's backups, and later the"
                    + " records that only the copy has uploaded, are permanently deleted."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = "  mlog remote adopt --yes")
final class AdoptCommand implements Callable<Integer> {
    @Mixin private BrokerOptions connect = new BrokerOptions();
    @Mixin private OutputOption output = new OutputOption();

    @Option(
            names = {"-y", "--yes"},
            description =
                    "Confirm that records in another store, or of another copy, are given up.")
    private boolean yes;

    @Override
    public Integer call() {
        if (!yes) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    "nothing was changed: add --yes to give up the records that only another store, or another copy of this cluster, has");
        }
        try (AdminClient admin = AdminClient.connect(connect.connection())) {
            admin.adoptStore();
        }
        output.tell("the cluster has adopted the controller's remote store", "adopted", true);
        return 0;
    }
}
