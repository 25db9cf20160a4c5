package io.mlog.cli.link;

import io.mlog.cli.terminal.ConfirmedCommand;
import io.mlog.protocol.RecopyLink;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Copies the stopped partitions of a link again. */
@Command(
        name = "recopy",
        description = {
            "Truncate the stopped partitions of a link, and copy them again.",
            "Each replica first sets aside the records that the source may lack in *-cut-*.log files. The command shows the partitions and asks for confirmation."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {"  mlog link recopy old --dry-run", "  mlog link recopy old --topics orders"})
final class RecopyCommand extends ConfirmedCommand {
    @Mixin private ChangeOptions link = new ChangeOptions();

    @Option(
            names = "--topics",
            paramLabel = "REGEX",
            description = "Only the topics whose whole name matches. Can be repeated.")
    private List<String> topics = new ArrayList<>();

    @Override
    protected int run() {
        return link.confirmAndRun(
                output,
                confirmation.about().link(admin(), link.name),
                this::confirm,
                dryRun ->
                        admin().links()
                                .recopy(
                                        new RecopyLink.Request(
                                                link.name, SourceOptions.patterns(topics), dryRun)),
                "no selected partition of link %s is stopped".formatted(link.name),
                "the partitions are being copied again");
    }
}
