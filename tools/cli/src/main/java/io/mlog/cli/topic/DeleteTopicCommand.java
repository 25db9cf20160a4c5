package io.mlog.cli.topic;

import io.mlog.cli.apply.LossCheck;
import io.mlog.cli.terminal.ConfirmedCommand;
import io.mlog.cli.terminal.Printable;
import io.mlog.model.ErrorCode;
import io.mlog.model.InternalTopics;
import io.mlog.model.MlogException;
import io.mlog.model.TopicId;
import io.mlog.protocol.ListDeletedTopics.Entry;
import java.io.PrintWriter;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Deletes topics with all their records. */
@Command(
        name = "delete",
        description = {
            "Delete topics and all their records.",
            "'mlog topic undelete' brings it back during undelete-window-ms. A cluster link copies a following topic again, unless you first exclude the topic with 'mlog link alter'."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {
            "  mlog topic delete orders",
            "  mlog topic delete orders payments --if-exists",
            "  mlog topic delete orders --permanently"
        })
final class DeleteTopicCommand extends ConfirmedCommand {
    @Mixin private TopicsOption topics = new TopicsOption();

    @Option(names = "--if-exists", description = "Succeed if the topic does not exist.")
    private boolean ifExists;

    @Option(
            names = "--permanently",
            description =
                    "Also discard the topic's data at once, so that it cannot be undeleted. If the"
                            + " topic is already deleted, discard it after a confirmation.")
    private boolean permanently;

    @Override
    protected int run() throws InterruptedException {
        List<String> names = topics.names();
        // A permanent deletion has its own question for each topic, which may already be
        // deleted.
        if (!permanently && !confirmDeletion(names)) {
            return 1;
        }
        return topics.each(this::deleteIfPresent);
    }

    private int deleteIfPresent(String name) throws InterruptedException {
        try {
            AfterDeletion after = new AfterDeletion(admin().deletedTopics(), name);
            if (permanently) {
                return deletePermanently(after);
            }
            delete(name);
            after.undoHint().ifPresent(this::say);
        } catch (MlogException e) {
            if (!ifExists || e.code() != ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
                throw e;
            }
            output.tell(
                    "topic " + Printable.of(name) + " does not exist",
                    "topic",
                    name,
                    "deleted",
                    false);
        }
        return 0;
    }

    private int deletePermanently(AfterDeletion after) throws InterruptedException {
        String name = after.name();
        TopicId id;
        try {
            id = admin().describeTopic(name).topicId();
        } catch (MlogException e) {
            if (e.code() != ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
                throw e;
            }
            // This may also be an earlier topic of that name, so a script must confirm too.
            Entry deleted = after.interrupted().orElseThrow(() -> e);
            say(
                    "Topic %s was already deleted at %s. This permanently deletes its records."
                            .formatted(name, DeletedText.time(deleted.sinceMs()).orElseThrow()));
            return confirm() ? discard(after, deleted.topicId()) : 1;
        }
        if (!confirmDeletion(List.of(name))) {
            return 1;
        }
        delete(name);
        return discard(after, id);
    }

    /** Without a preview the deletion is expected to fail, but the topic may appear meanwhile. */
    private boolean confirmDeletion(List<String> names) {
        confirmation.about().topics(admin(), names);
        confirmation.warn(InternalTopics.deletionWarnings(names));
        List<String> preview = new LossCheck(admin()).ofDeletion(names, permanently);
        return preview.isEmpty()
                ? confirmIfInteractive(
                        (names.size() == 1
                                        ? "This deletes topic %s and all its records."
                                        : "This deletes the topics %s and all their records.")
                                .formatted(String.join(", ", names)))
                : warnAndConfirm(preview);
    }

    private void delete(String name) {
        admin().deleteTopic(name);
        output.tell("deleted " + Printable.of(name), "topic", name, "deleted", true);
    }

    private int discard(AfterDeletion after, TopicId id) throws InterruptedException {
        List<Entry> entries = after.entries();
        int exit =
                new Discards(
                                after.deleted(),
                                output,
                                requestTimeout().orElse(Discards.DEFAULT_WAIT))
                        .run(
                                entries.stream()
                                        .filter(each -> AfterDeletion.belongsTo(each, id))
                                        .toList());
        if (entries.stream()
                .anyMatch(each ->
                        each.topic().equals(after.name()) && !AfterDeletion.belongsTo(each, id))) {
            say("Other data with this name is still kept: see mlog topic deleted " + after.name());
        }
        return exit;
    }

    private void say(String sentence) {
        PrintWriter err = spec.commandLine().getErr();
        err.println(Printable.of(sentence));
        err.flush();
    }
}
