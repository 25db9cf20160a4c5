package io.mlog.cli.topic;

import io.mlog.admin.Inspector;
import io.mlog.cli.apply.LossCheck;
import io.mlog.cli.terminal.ConfirmedCommand;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.DeleteRecords;
import io.mlog.protocol.PartitionOffset;
import java.util.List;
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
final class DeleteRecordsCommand extends ConfirmedCommand {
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
    protected int run() {
        String name = topic.name();
        // The request checks the ranges, with the names of its own fields.
        var _ = new DeleteRecords.Request(name, partition, beforeOffset);
        PartitionOffset before = new PartitionOffset(name, partition, beforeOffset);
        if (!confirm(before)) {
            return 1;
        }
        long start =
                new Inspector(admin())
                        .deletingRecords(
                                name,
                                () ->
                                        admin().deleteRecords(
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
        return 0;
    }

    /** Without a preview the deletion is expected to fail, but the topic may change meanwhile. */
    private boolean confirm(PartitionOffset before) {
        confirmation.about().topic(admin(), before.topic());
        List<String> preview = new LossCheck(admin()).ofRecords(before);
        return preview.isEmpty()
                ? confirmIfInteractive(
                        "This permanently deletes the records of %s below offset %d."
                                .formatted(before.topicPartition(), beforeOffset))
                : warnAndConfirm(preview);
    }
}
