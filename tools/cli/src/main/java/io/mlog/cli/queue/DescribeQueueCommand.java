package io.mlog.cli.queue;

import io.mlog.cli.group.ShareDescription;
import io.mlog.cli.terminal.ConnectOptions;
import io.mlog.cli.terminal.OutputOption;
import io.mlog.cli.terminal.Table;
import io.mlog.client.AdminClient;
import io.mlog.services.text.Unit;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Describes the share group of a queue. */
@Command(
        name = "describe",
        description = "Show the backlog, workers, pending dead letters and configs of a queue.",
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {"  mlog queue describe jobs", "  mlog queue describe jobs --output json"})
final class DescribeQueueCommand implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();
    @Mixin private ConnectOptions connect = new ConnectOptions();
    @Mixin private OutputOption output = new OutputOption();
    @Mixin private QueueOption name = new QueueOption();

    @Override
    public Integer call() {
        name.check();
        try (AdminClient admin = AdminClient.connect(connect.connection())) {
            Queue queue = name.queue(admin);
            PrintWriter out = spec.commandLine().getOut();
            out.print(ShareDescription.of(admin, queue.lag(), queue.share(), output.isJson()));
            if (!output.isJson() && !queue.share().configs().isEmpty()) {
                Table configs = new Table("CONFIG", "VALUE");
                admin.describeGroupConfigs(queue.group()).configs().stream()
                        .filter(config -> config.source().equals("group"))
                        .forEach(config ->
                                configs.row(
                                        config.name(),
                                        Unit.exact(config.name(), config.value().orElse(""))));
                out.print("\n" + configs.text());
            }
            out.flush();
        }
        return 0;
    }
}
