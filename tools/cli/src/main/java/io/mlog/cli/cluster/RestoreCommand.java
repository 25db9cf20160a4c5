package io.mlog.cli.cluster;

import io.mlog.admin.Inspector;
import io.mlog.cli.terminal.BrokerOptions;
import io.mlog.cli.terminal.ConfirmedCommand;
import io.mlog.cli.terminal.Printable;
import io.mlog.cli.terminal.TimeSpan;
import io.mlog.client.AdminClient;
import io.mlog.client.ConnectionConfig;
import io.mlog.model.FindingCause;
import io.mlog.model.MlogException;
import io.mlog.model.Plural;
import io.mlog.protocol.RestoreCluster;
import io.mlog.protocol.RestoreCluster.Phase;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Rebuilds an empty cluster from a backup in the remote store. */
@Command(
        name = "restore",
        description = {
            "Rebuild an empty cluster from another cluster's backup in the remote store.",
            "Start the new brokers with the same remote-store and cluster-key as the source"
                    + " cluster. The command shows what it will restore and asks for confirmation."
                    + " If it is interrupted, run it again. Without --take-over, nothing of the"
                    + " source is changed or deleted."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {
            "  mlog cluster restore --from s3://backups/mlog --dry-run",
            "  mlog cluster restore --from s3://backups/mlog",
            "  mlog cluster restore --from s3://backups/mlog --without-records orders:0,orders:4",
            "  mlog cluster restore --from file:///mnt/mlog --take-over --yes"
        })
final class RestoreCommand extends ConfirmedCommand {
    private static final long POLL_MS = 250;

    @Option(
            names = "--from",
            paramLabel = "URL",
            required = true,
            description =
                    "The brokers' remote-store. Add /CLUSTER_ID if the store has backups of"
                            + " several clusters.")
    private String from = "";

    @Option(
            names = "--dry-run",
            description =
                    "Show what would be restored and check that its objects exist, but change"
                            + " nothing. The exit code is 1 if objects are missing.")
    private boolean dryRun;

    @Option(
            names = "--take-over",
            description =
                    "Declare that the source cluster never runs again. Its backups are then"
                            + " deleted, and its records follow this cluster's retention. Can also"
                            + " be given after the restore.")
    private boolean takeOver;

    @Option(
            names = "--without-users",
            description = "Do not restore users. Use it if the source's cluster-key is lost.")
    private boolean withoutUsers;

    @Option(
            names = "--without-records",
            paramLabel = "TOPIC[:N],...",
            split = ",",
            hideParamSyntax = true,
            description =
                    "Restore partition N of TOPIC, or the whole TOPIC, without its records. Use"
                            + " it if their objects are missing or corrupt. Can be repeated.")
    private List<String> withoutRecords = new ArrayList<>();

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            converter = TimeSpan.Seconds.class,
            defaultValue = "1h",
            description =
                    "How long to wait for the plan, and then for all partitions (default:"
                            + " ${DEFAULT-VALUE}).")
    private int timeoutSeconds;

    private final Set<String> warned = new HashSet<>();

    RestoreCommand() {
        super(new BrokerOptions());
    }

    @Override
    protected int run() throws InterruptedException {
        // Without a cluster, the command fails after the usual request timeout.
        var _ = admin().findRaftLeader();
        RestoreCluster.Response plan = plan();
        tell(RestoreText.plan(plan, takeOver), plan);
        if (dryRun) {
            return plan.incomplete() > 0 ? 1 : 0;
        }
        boolean changes =
                plan.phase() == Phase.PLANNED
                        || plan.phase() == Phase.CREATING
                        || (takeOver && !plan.takenOver());
        if (changes && !confirm()) {
            return 1;
        }
        return follow(plan);
    }

    /**
     * A plan reads many objects, and the controller makes one plan at a time. An early retry would
     * only queue more work, so these requests have their own timeouts.
     */
    private RestoreCluster.Response plan() {
        ConnectionConfig usual = connect.connection();
        long seconds =
                Math.clamp(
                        timeoutSeconds,
                        usual.requestTimeout().toSeconds(),
                        TimeUnit.DAYS.toSeconds(1));
        ConnectionConfig config =
                usual.toBuilder()
                        .patience(usual.requestTimeout())
                        .requestTimeout(Duration.ofSeconds(seconds))
                        .build();
        try (AdminClient admin = AdminClient.connect(config)) {
            RestoreCluster.Response plan = admin.restore(request(from, true, OptionalLong.empty()));
            while (dryRun && plan.unchecked() > 0 && plan.phase() == Phase.PLANNED) {
                say(
                        "checking objects: %s left"
                                .formatted(Plural.of(plan.unchecked(), "partition")));
                plan =
                        admin.restore(
                                request(
                                        sourceUrl(plan),
                                        true,
                                        OptionalLong.of(plan.backupIndex())));
            }
            return plan;
        }
    }

    /** Names the confirmed source, even if another cluster writes its first backup meanwhile. */
    private String sourceUrl(RestoreCluster.Response plan) {
        String url = from.strip().replaceAll("/+$", "");
        return url.endsWith("/" + plan.source()) ? url : url + "/" + plan.source();
    }

    private RestoreCluster.Request request(String url, boolean onlyPlan, OptionalLong backup) {
        return new RestoreCluster.Request(
                url, onlyPlan, backup, takeOver, withoutUsers, withoutRecords);
    }

    private int follow(RestoreCluster.Response plan) throws InterruptedException {
        RestoreCluster.Request request =
                request(sourceUrl(plan), false, OptionalLong.of(plan.backupIndex()));
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(timeoutSeconds);
        String told = "";
        while (true) {
            RestoreCluster.Response progress = admin().restore(request);
            String now = RestoreText.progress(progress, plan.topics());
            if (!now.equals(told)) {
                told = now;
                tell(now, progress);
            }
            warn(progress);
            if (progress.phase() == Phase.DONE) {
                sayGrace();
                return 0;
            }
            if (System.nanoTime() - deadline > 0) {
                say(
                        "the restore has not finished after %d s: run this command again to continue"
                                .formatted(timeoutSeconds));
                return 1;
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MS);
        }
    }

    /** Prints until when retention spares the restored topics. */
    private void sayGrace() {
        try {
            new Inspector(admin())
                    .survey(_ -> false).findings().stream()
                            .filter(each ->
                                    each.cause().equals(FindingCause.RETENTION_GRACE.name()))
                            .limit(1)
                            .forEach(each -> say(each.sentence()));
        } catch (MlogException _) {
            // The restore has succeeded, and it may have replaced this client's user.
        }
    }

    private void tell(String text, RestoreCluster.Response response) {
        output.tell(text, RestoreText.fields(response));
        warn(response);
    }

    private void warn(RestoreCluster.Response response) {
        response.warnings().stream().filter(warned::add).forEach(each -> say("warning: " + each));
    }

    private void say(String line) {
        PrintWriter err = spec.commandLine().getErr();
        err.println("mlog: " + Printable.line(line));
        err.flush();
    }
}
