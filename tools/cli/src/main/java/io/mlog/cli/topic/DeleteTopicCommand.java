package io.mlog.cli.topic;

import io.mlog.cli.apply.LossCheck;
import io.mlog.cli.terminal.Confirmation;
import io.mlog.cli.terminal.ConnectOptions;
import io.mlog.cli.terminal.OutputOption;
import io.mlog.cli.terminal.Printable;
import io.mlog.client.AdminClient;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicId;
import io.mlog.protocol.ListDeletedTopics.Entry;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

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
final class DeleteTopicCommand implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();
    @Mixin private ConnectOptions connect = new ConnectOptions();
    @Mixin private OutputOption output = new OutputOption();
    @Mixin private Confirmation confirmation = new Confirmation();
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
    public Integer call() throws InterruptedException {
        List<String> names = topics.names();
        try (AdminClient admin = AdminClient.connect(connect.connection())) {
            // A permanent deletion has its own question for each topic, which may already be
            // deleted.
            if (!permanently && !confirm(admin, names)) {
                return 1;
            }
            return topics.each(name -> deleteIfPresent(admin, name));
        }
    }

    private int deleteIfPresent(AdminClient admin, String name) throws InterruptedException {
        try {
            AfterDeletion after = new AfterDeletion(admin.deletedTopics(), name);
            if (permanently) {
                return deletePermanently(admin, after);
            }
            delete(admin, name);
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

    private int deletePermanently(AdminClient admin, AfterDeletion after)
            throws InterruptedException {
        String name = after.name();
        TopicId id;
        try {
            id = admin.describeTopic(name).topicId();
        } catch (MlogException e) {
            if (e.code() != ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
                throw e;
            }
            // This may also be an earlier topic of that name, so a script must confirm too.
            Entry deleted = after.interrupted().orElseThrow(() -> e);
            say(
                    "Topic %s was already deleted at %s. This permanently deletes its records."
                            .formatted(name, DeletedText.time(deleted.sinceMs()).orElseThrow()));
            return confirmation.ask(connect, admin) ? discard(after, deleted.topicId()) : 1;
        }
        if (!confirm(admin, List.of(name))) {
            return 1;
        }
        delete(admin, name);
        return discard(after, id);
    }

    /** Without a preview the deletion is expected to fail, but the topic may appear meanwhile. */
    private boolean confirm(AdminClient admin, List<String> names) {
        List<String> preview = new LossCheck(admin).ofDeletion(names, permanently);
        return preview.isEmpty()
                ? confirmation.askIfInteractive(
                        connect,
                        admin,
                        (names.size() == 1
                                        ? "This deletes topic %s and all its records."
                                        : "This deletes the topics %s and all their records.")
                                .formatted(String.join(", ", names)))
                : confirmation.warnAndAsk(connect, admin, preview);
    }

    private void delete(AdminClient admin, String name) {
        admin.deleteTopic(name);
        output.tell("deleted " + Printable.of(name), "topic", name, "deleted", true);
    }

    private int discard(AfterDeletion after, TopicId id) throws InterruptedException {
        List<Entry> entries = after.entries();
        int exit =
                new Discards(
                                after.deleted(),
                                output,
                                connect.timeout().orElse(Discards.DEFAULT_WAIT))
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
