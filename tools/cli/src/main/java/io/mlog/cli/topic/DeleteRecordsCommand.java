package io.mlog.cli.topic;

import io.mlog.admin.Inspector;
import io.mlog.cli.apply.LossCheck;
import io.mlog.cli.terminal.Confirmation;
import io.mlog.cli.terminal.ConnectOptions;
import io.mlog.cli.terminal.OutputOption;
import io.mlog.client.AdminClient;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.DeleteRecords;
import io.mlog.protocol.PartitionOffset;
import java.util.List;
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
            // The request checks the ranges, with the names of its own fields.
            var _ = new DeleteRecords.Request(name, partition, beforeOffset);
            PartitionOffset before = new PartitionOffset(name, partition, beforeOffset);
            if (!confirm(admin, before)) {
                return 1;
            }
            long start =
                    new Inspector(admin)
                            .deletingRecords(
                                    name,
                                    () ->
                                            admin.deleteRecords(
                                                    new TopicPartition(name, partition),
                                                    beforeOffset));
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

    /** Without a preview the deletion is expected to fail, but the topic may change meanwhile. */
    private boolean confirm(AdminClient admin, PartitionOffset before) {
        confirmation.about().topic(admin, before.topic());
        List<String> preview = new LossCheck(admin).ofRecords(before);
        return preview.isEmpty()
                ? confirmation.askIfInteractive(
                        connect,
                        admin,
                        "This permanently deletes the records of %s below offset %d."
                                .formatted(before.topicPartition(), beforeOffset))
                : confirmation.warnAndAsk(connect, admin, preview);
    }
}
