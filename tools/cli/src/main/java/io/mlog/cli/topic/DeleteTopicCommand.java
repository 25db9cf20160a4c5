package io.mlog.cli.topic;

import io.mlog.cli.terminal.Confirmation;
import io.mlog.cli.terminal.ConnectOptions;
import io.mlog.cli.terminal.OutputOption;
import io.mlog.cli.terminal.Printable;
import io.mlog.client.AdminClient;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Deletes a topic with all its records. */
@Command(
        name = "delete",
        description = {
            "Delete a topic and all its records.",
            "This cannot be undone. A cluster link copies a following topic again, unless you first exclude the topic with 'mlog link alter'."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {"  mlog topic delete orders", "  mlog topic delete orders --if-exists"})
final class DeleteTopicCommand implements Callable<Integer> {
    @Mixin private ConnectOptions connect = new ConnectOptions();
    @Mixin private OutputOption output = new OutputOption();
    @Mixin private Confirmation confirmation = new Confirmation();
    @Mixin private TopicOption topic = new TopicOption();

    @Option(names = "--if-exists", description = "Succeed if the topic does not exist.")
    private boolean ifExists;

    @Override
    public Integer call() {
        String name = topic.name();
        try (AdminClient admin = AdminClient.connect(connect.connection())) {
            if (!confirmation.askIfInteractive(
                    connect,
                    admin,
                    "This permanently deletes topic %s and all its records.".formatted(name))) {
                return 1;
            }
            admin.deleteTopic(name);
            output.tell("deleted " + Printable.of(name), "topic", name, "deleted", true);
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
}
