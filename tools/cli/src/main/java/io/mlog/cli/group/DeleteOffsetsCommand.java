package io.mlog.cli.group;

import io.mlog.cli.terminal.Confirmation;
import io.mlog.cli.terminal.ConnectOptions;
import io.mlog.cli.terminal.OutputOption;
import io.mlog.cli.terminal.Printable;
import io.mlog.cli.terminal.Table;
import io.mlog.client.AdminClient;
import io.mlog.protocol.PartitionOffset;
import java.util.List;
import java.util.concurrent.Callable;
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
final class DeleteOffsetsCommand implements Callable<Integer> {
    @Mixin private ConnectOptions connect = new ConnectOptions();
    @Mixin private OutputOption output = new OutputOption();
    @Mixin private GroupOption group = new GroupOption();
    @Mixin private Confirmation confirmation = new Confirmation();

    @Option(
            names = "--topic",
            required = true,
            paramLabel = "NAME",
            description = "Topic whose offsets to delete.")
    private String topic = "";

    @Override
    public Integer call() {
        String name = group.name();
        try (AdminClient admin = AdminClient.connect(connect.connection())) {
            if (!confirmation.askIfInteractive(
                    connect,
                    admin,
                    "This deletes the offsets of group %s in %s.".formatted(name, topic))) {
                return 1;
            }
            List<PartitionOffset> deleted = admin.deleteOffsets(name, topic);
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
        }
        return 0;
    }
}
