package io.mlog.cli.schema;

import io.mlog.cli.terminal.ConnectOptions;
import io.mlog.cli.terminal.OutputOption;
import io.mlog.cli.terminal.Table;
import io.mlog.client.AdminClient;
import io.mlog.console.registry.Registry;
import io.mlog.console.registry.SubjectVersion;
import io.mlog.services.text.JsonText;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Lists the subjects with their latest versions. */
@Command(
        name = "list",
        description = "List the subjects with their latest version.",
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {"  mlog schema list", "  mlog schema list --prefix orders --output json"})
final class ListSchemasCommand implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();
    @Mixin private ConnectOptions connect = new ConnectOptions();
    @Mixin private OutputOption output = new OutputOption();

    @Option(
            names = "--prefix",
            paramLabel = "TEXT",
            description = "List only the subjects whose name starts with this text.")
    private String prefix = "";

    @Override
    public Integer call() {
        List<SubjectVersion.Summary> subjects = new ArrayList<>();
        try (AdminClient admin = AdminClient.connect(connect.connection())) {
            new Registry(admin.schemas())
                    .forEachLatest(prefix, latest -> subjects.add(latest.summary()));
        }
        PrintWriter out = spec.commandLine().getOut();
        if (output.isJson()) {
            subjects.forEach(subject -> out.println(JsonText.of(subject)));
        } else {
            Table table = new Table("SUBJECT", "VERSION", "ID", "TYPE");
            subjects.forEach(each ->
                    table.row(each.subject(), each.version(), each.id(), each.schemaType()));
            out.print(table.text());
        }
        out.flush();
        return 0;
    }
}
