package io.mlog.cli.top;

import io.mlog.cli.terminal.ConnectOptions;
import io.mlog.cli.terminal.OutputOption;
import io.mlog.cli.terminal.Terminal;
import io.mlog.cli.terminal.TimeSpan;
import io.mlog.services.text.JsonText;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Shows a cluster's rates, lag and findings. */
@Command(
        name = "top",
        description = {
            "Show live rates, lag and findings.",
            "Without a terminal, or with --output json, the command measures for one interval"
                    + " and prints one sample. IN/S and OUT/S are averages over up to 30 seconds."
                    + " The default timeout of this command is 5s."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {"  mlog top", "  mlog top --interval 10s --output json"})
public final class TopCommand implements Callable<Integer> {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final long MIN_INTERVAL_MS = 100;

    @Spec private CommandSpec spec = CommandSpec.create();
    @Mixin private ConnectOptions connect = new ConnectOptions();
    @Mixin private OutputOption output = new OutputOption();

    @Option(
            names = "--interval",
            paramLabel = "TIME",
            converter = TimeSpan.class,
            description = "Time between samples (default: 2s).")
    private Duration interval = Duration.ofSeconds(2);

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (interval.toMillis() < MIN_INTERVAL_MS) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--interval is %dms: use at least %dms"
                            .formatted(interval.toMillis(), MIN_INTERVAL_MS));
        }
        PrintWriter out = spec.commandLine().getOut();
        try (ClusterSampler sampler = new ClusterSampler(connect.quietConnection(TIMEOUT))) {
            Sample first = sampler.take();
            if (isLive()) {
                new LiveView(sampler, first, interval).run(out);
            } else {
                Thread.sleep(interval);
                Sample sample = sampler.take();
                out.println(
                        output.isJson()
                                ? JsonText.of(sample)
                                : String.join("\n", SampleText.of(sample)));
                out.flush();
            }
        }
        return 0;
    }

    private boolean isLive() {
        return !output.isJson()
                && Terminal.is(Terminal.Stream.OUT)
                && !"dumb".equals(System.getenv("TERM"));
    }
}
