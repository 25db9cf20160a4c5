package io.mlog.cli.group;

import io.mlog.cli.terminal.ConfirmedCommand;
import io.mlog.cli.terminal.Printable;
import io.mlog.cli.terminal.Table;
import io.mlog.model.ReplayGroups;
import io.mlog.protocol.PartitionOffset;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Deletes a group's offsets in one topic. */
@Command(
        name = "delete-offsets",
        description = {
            "Delete a group's offsets in one topic.",
            "A consumer group must not be subscribed to the topic, and a share group must have no"
                    + " members. The command prints the deleted offsets, which 'mlog group seek' can set again."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = "  mlog group delete-offsets billing --topic orders")
final class DeleteOffsetsCommand extends ConfirmedCommand {
    @Mixin private GroupOption group = new GroupOption();

    @Option(
            names = "--topic",
            required = true,
            paramLabel = "NAME",
            description = "Topic whose offsets to delete.")
    private String topic = "";

    @Override
    protected int run() {
        String name = group.name();
        confirmation.about().group(admin(), name);
        confirmation.warn(ReplayGroups.warnings(name));
        if (!confirmIfInteractive(
                "This deletes the offsets of group %s in %s.".formatted(name, topic))) {
            return 1;
        }
        List<PartitionOffset> deleted = admin().deleteOffsets(name, topic);
        Table table = new Table("TOPIC", "PARTITION", "DELETED OFFSET");
        deleted.forEach(each -> table.row(topic, each.partition(), each.offset()));
        output.tell(
                deleted.isEmpty()
                        ? "group %s has no offsets in %s".formatted(Printable.of(name), topic)
                        : table.text(),
                "group",
                name,
                "topic",
                topic,
                "deleted",
                deleted);
        return 0;
    }
}
