package io.mlog.cli.schema;

import io.mlog.cli.terminal.AdminCommand;
import io.mlog.cli.terminal.Table;
import io.mlog.console.registry.Registry;
import io.mlog.console.registry.SubjectVersion;
import io.mlog.services.text.JsonText;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Lists the subjects with their latest versions. */
@Command(
        name = "list",
        description = "List the subjects with their latest version.",
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {"  mlog schema list", "  mlog schema list --prefix orders --output json"})
final class ListSchemasCommand extends AdminCommand {
    @Option(
            names = "--prefix",
            paramLabel = "TEXT",
            description = "List only the subjects whose name starts with this text.")
    private String prefix = "";

    @Override
    protected int run() {
        List<SubjectVersion.Summary> subjects = new ArrayList<>();
        new Registry(admin().schemas())
                .forEachLatest(prefix, latest -> subjects.add(latest.summary()));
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
