package io.mlog.cli.topic;

import io.mlog.admin.Inspector;
import io.mlog.cli.terminal.ConfirmedCommand;
import io.mlog.model.Plural;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Deletes the records of all partitions of a topic. */
@Command(
        name = "purge",
        description = {
            "Permanently delete all records of a topic, but keep the topic.",
            "The topic's cleanup.policy must include 'delete'. If a transaction is open, its"
                    + " records and all later ones are kept, and the command exits with 1."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {"  mlog topic purge orders", "  mlog topic purge orders --yes"})
final class PurgeTopicCommand extends ConfirmedCommand {
    @Mixin private TopicOption topic = new TopicOption();

    @Override
    protected int run() {
        String name = topic.name();
        Purge purge = Purge.plan(admin(), name);
        List<String> preview = admin().previewChanges(purge.preview()).lines();
        confirmation.warn(preview);
        if (preview.isEmpty()) {
            say(
                    "This permanently deletes up to %s from %s of %s, even if consumers have not read them."
                            .formatted(
                                    Plural.of(purge.records(), "record"),
                                    Plural.of(purge.ranges().size(), "partition"),
                                    name));
        }
        List<Purge.Range> held = purge.ranges().stream().filter(Purge.Range::heldBack).toList();
        held.forEach(range ->
                say(
                        "%s keeps its records from offset %d, where a transaction is open."
                                .formatted(range.partition(), range.end())));
        if (!confirm()) {
            return 1;
        }
        new Inspector(admin()).deletingRecords(name, () -> purge.run(admin()));
        output.tell(
                held.isEmpty()
                        ? "purged " + name
                        : "partly purged %s; repeat the command when the transactions in 'mlog transaction list' have ended"
                                .formatted(name),
                "topic",
                name,
                "purged",
                held.isEmpty(),
                "logStartOffsets",
                purge.ranges().stream().map(Purge.Range::end).toList());
        return held.isEmpty() ? 0 : 1;
    }

    private void say(String sentence) {
        spec.commandLine().getErr().println(sentence);
        spec.commandLine().getErr().flush();
    }
}
