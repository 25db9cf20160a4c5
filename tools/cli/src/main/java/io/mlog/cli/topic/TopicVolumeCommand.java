package io.mlog.cli.topic;

import io.mlog.admin.Inspector;
import io.mlog.admin.Volume;
import io.mlog.cli.terminal.AdminCommand;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Plural;
import io.mlog.protocol.DescribeVolume;
import java.time.Instant;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** Tells how much of a topic was written when. */
@Command(
        name = "volume",
        description = {
            "Show how many records were written to a topic over time.",
            "Each line has the start of a time interval and the number of records in it."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {"  mlog topic volume orders --bars 24"})
final class TopicVolumeCommand extends AdminCommand {
    @Mixin private TopicOption topic = new TopicOption();

    @Option(
            names = "--bars",
            paramLabel = "N",
            description =
                    "Number of intervals between the first and the latest record, 1 to 100"
                            + " (default: 20).")
    private int bars = 20;

    @Override
    protected int run() {
        String name = topic.name();
        if (bars < 1 || bars > DescribeVolume.MAX_TIMES) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--bars must be between 1 and %d, but is %d"
                            .formatted(DescribeVolume.MAX_TIMES, bars));
        }
        Volume volume = new Inspector(admin()).volume(name, bars);
        long fromMs = volume.fromMs();
        for (long records : volume.bars()) {
            output.tell(
                    "%-24s %12d".formatted(Instant.ofEpochMilli(fromMs), records),
                    "fromMs",
                    fromMs,
                    "toMs",
                    fromMs + volume.barMs(),
                    "records",
                    records);
            fromMs += volume.barMs();
        }
        if (volume.missing() > 0) {
            throw new MlogException(
                    ErrorCode.LEADER_NOT_AVAILABLE,
                    "%s not counted: run 'mlog why topic %s' for the reason"
                            .formatted(
                                    Plural.of(volume.missing(), "partition is", "partitions are"),
                                    name));
        }
        if (volume.bars().isEmpty() && !output.isJson()) {
            output.tell("no records with a timestamp");
        }
        return 0;
    }
}
