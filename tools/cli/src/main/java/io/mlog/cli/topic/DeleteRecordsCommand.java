package io.mlog.cli.topic;

import io.mlog.cli.terminal.Confirmation;
import io.mlog.cli.terminal.ConnectOptions;
import io.mlog.cli.terminal.OutputOption;
import io.mlog.client.AdminClient;
import io.mlog.model.TopicPartition;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Deletes the oldest records of a partition. */
@Command(
        name = "delete-records",
        description = {
            "Permanently delete the records of a partition below an offset.",
            "The topic's cleanup.policy must include 'delete'."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {"  mlog topic delete-records orders --partition 0 --before-offset 1000"})
final class DeleteRecordsCommand implements Callable<Integer> {
    @Mixin private ConnectOptions connect = new ConnectOptions();
    @Mixin private OutputOption output = new OutputOption();
    @Mixin private Confirmation confirmation = new Confirmation();
    @Mixin private TopicOption topic = new TopicOption();

    @Option(
            names = "--partition",
            required = true,
            paramLabel = "N",
            description = "Number of the partition.")
    private int partition;

    @Option(
            names = "--before-offset",
            required = true,
            paramLabel = "N",
            description = "The first offset to keep, at most the high watermark.")
    private long beforeOffset;

    @Override
    public Integer call() {
        String name = topic.name();
        try (AdminClient admin = AdminClient.connect(connect.connection())) {
            if (!confirmation.askIfInteractive(
                    connect,
                    admin,
                    "This permanently deletes the records of %s-%d below offset %d."
                            .formatted(name, partition, beforeOffset))) {
                return 1;
            }
            long start = admin.deleteRecords(new TopicPartition(name, partition), beforeOffset);
            output.tell(
                    "%s-%d now starts at offset %d".formatted(name, partition, start),
                    "topic",
                    name,
                    "partition",
                    partition,
                    "logStartOffset",
                    start);
        }
        return 0;
    }
}
