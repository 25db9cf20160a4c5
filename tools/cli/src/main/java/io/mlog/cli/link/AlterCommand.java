package io.mlog.cli.link;

import io.mlog.cli.terminal.AdminCommand;
import io.mlog.protocol.AlterLink;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Changes a link's definition. */
@Command(
        name = "alter",
        description = {
            "Change a link's addresses, credentials, topics or bandwidth limit.",
            "Each given option replaces its previous value; --exclude '' removes all exclusions. New addresses and credentials are tested first."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {
            "  mlog link alter old --limit 50MB",
            "  mlog link alter old --source-config new.properties",
            "  mlog link alter old --exclude 'tmp-.*'"
        })
final class AlterCommand extends AdminCommand {
    @Mixin private ChangeOptions link = new ChangeOptions();
    @Mixin private SourceOptions source = new SourceOptions();

    @Override
    protected int run() {
        AlterLink.Request request =
                new AlterLink.Request(
                        link.name,
                        source.from,
                        SourceOptions.properties(source.settings(), connect.connection()),
                        source.topics(),
                        source.exclude(),
                        source.limit(),
                        false,
                        false,
                        link.dryRun);
        if (request.from().isEmpty()
                && request.properties().isEmpty()
                && request.topics().isEmpty()
                && request.exclude().isEmpty()
                && request.limitBytesPerSecond().isEmpty()) {
            throw source.wrong(
                    "nothing to change: add --from, --source-config, --topics, --exclude or --limit");
        }
        return link.show(output, admin().links().alter(request), "changed");
    }
}
