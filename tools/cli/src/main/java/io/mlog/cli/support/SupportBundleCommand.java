package io.mlog.cli.support;

import io.mlog.cli.terminal.ConnectOptions;
import io.mlog.cli.terminal.OutputOption;
import io.mlog.cli.terminal.ProcessEnd;
import io.mlog.cli.terminal.Version;
import io.mlog.client.AdminClient;
import io.mlog.client.ConnectionConfig;
import io.mlog.model.ByteSize;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Writes the diagnostics of all brokers to one file. */
@Command(
        name = "support-bundle",
        description = {
            "Collect diagnostics from all brokers in a ZIP file.",
            "The file contains findings, settings, metrics, recent log lines and thread dumps,"
                    + " without secrets or record contents. The command lists what it could not collect."
                    + " It requires ALTER and DESCRIBE_CONFIGS on the cluster. Its default timeout is 10s."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {"  mlog support-bundle", "  mlog support-bundle incident.zip -b log1,log2,log3"})
public final class SupportBundleCommand implements Callable<Integer> {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    @Spec private CommandSpec spec = CommandSpec.create();
    @Mixin private ConnectOptions connect = new ConnectOptions();
    @Mixin private OutputOption output = new OutputOption();

    @Parameters(
            arity = "0..1",
            paramLabel = "FILE",
            description = "New file, or a directory for it (default: mlog-support-TIME.zip).")
    private Path target = Path.of("");

    @Override
    public Integer call() throws IOException {
        if (target.toString().equals("-")) {
            throw new ParameterException(
                    spec.commandLine(), "a bundle cannot be written to stdout: give a file name");
        }
        ConnectionConfig config = connect.quietConnection(TIMEOUT);
        String time = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
        Path path =
                Files.isDirectory(target)
                        ? target.resolve("mlog-support-" + time.replaceAll("[-:]", "") + ".zip")
                        : target;
        Map<String, String> missing;
        try (AdminClient admin = AdminClient.connect(config);
                BundleFile bundle = new BundleFile(path);
                ProcessEnd.Watch _ = ProcessEnd.onSignal(TIMEOUT, () -> abandon(bundle))) {
            missing = new BundleCollector(admin, bundle).collect(config.addresses());
            bundle.add(
                    "summary.txt",
                    "Collected at %s by %s\n%s".formatted(time, Version.line(), describe(missing)));
            bundle.finish();
        }
        long bytes = Files.size(path);
        output.tell(
                "wrote %s (%s)\n%sThe bundle names hosts, topics, groups and users. Review it before you share it."
                        .formatted(path, ByteSize.of(bytes), describe(missing)),
                "file",
                path,
                "bytes",
                bytes,
                "missing",
                missing);
        return 0;
    }

    private static OptionalInt abandon(BundleFile bundle) {
        bundle.close();
        return OptionalInt.of(1);
    }

    private static String describe(Map<String, String> missing) {
        StringBuilder text =
                new StringBuilder(missing.isEmpty() ? "Nothing is missing.\n" : "Missing:\n");
        missing.forEach((file, reason) -> text.append("  %s: %s\n".formatted(file, reason)));
        return text.toString();
    }
}
