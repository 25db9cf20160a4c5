package io.mlog.cli.topic;

import io.mlog.cli.terminal.ConfirmedCommand;
import io.mlog.cli.terminal.Printable;
import io.mlog.client.DeletedTopics;
import io.mlog.model.Plural;
import io.mlog.protocol.UndeleteTopic;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** Turns kept data into a topic again. */
@Command(
        name = "undelete",
        description = {
            "Bring back a deleted topic, or other data that 'mlog topic deleted' lists.",
            "If committed records are or may be missing, the command says so and asks first. It"
                    + " then waits for the partitions' leaders, and exits with 1 if one is missing"
                    + " after --timeout. You can repeat the command."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {
            "  mlog topic undelete orders",
            "  mlog topic undelete orders --as orders-old --dry-run",
            "  mlog topic undelete orders --reclaim-name"
        })
final class UndeleteTopicCommand extends ConfirmedCommand {
    private static final Duration LEADER_WAIT = Duration.ofSeconds(30);
    private static final long POLL_MS = 100;

    @Mixin private TopicOption topic = new TopicOption();
    @Mixin private EntryIdOption entry = new EntryIdOption();

    @Option(
            names = "--as",
            paramLabel = "NAME",
            description =
                    "Name of the undeleted topic. Default: the former name for a deleted topic"
                            + " whose name is free, and otherwise a name such as orders-undeleted.")
    private Optional<String> newName = Optional.empty();

    @Option(
            names = "--reclaim-name",
            description =
                    "Give the topic its former name, also if it is already back under another one."
                            + " A topic that has the name gets one such as orders-displaced.")
    private boolean reclaimName;

    @Option(names = "--dry-run", description = "Show what would come back, but change nothing.")
    private boolean dryRun;

    @Override
    protected int run() throws InterruptedException {
        String name = topic.name();
        if (reclaimName && newName.isPresent()) {
            throw new ParameterException(
                    spec.commandLine(), "--reclaim-name and --as cannot be used together");
        }
        UndeleteTopic.Response plan =
                reclaimName
                        ? admin().deletedTopics().planReclaimName(name, entry.id())
                        : admin().deletedTopics().planUndelete(name, entry.id(), newName);
        plan.warnings().forEach(warning -> say("Warning: " + warning));
        if (dryRun) {
            print(plan.done() ? "already undeleted" : "would undelete", plan);
            plan.notes().forEach(this::say);
            return 0;
        }
        if (!plan.warnings().isEmpty() && !confirm()) {
            return 1;
        }
        UndeleteTopic.Response result = undelete(admin().deletedTopics(), plan);
        print(plan.done() ? "already undeleted" : "undeleted", result);
        result.notes().forEach(this::say);
        result.waitingFor().forEach(this::say);
        return result.waitingFor().isEmpty() ? 0 : 1;
    }

    private UndeleteTopic.Response undelete(DeletedTopics deleted, UndeleteTopic.Response plan)
            throws InterruptedException {
        UndeleteTopic.Response result = plan;
        if (!plan.done()) {
            result = reclaimName ? deleted.reclaimName(plan) : deleted.undelete(plan);
        }
        long deadline = System.nanoTime() + requestTimeout().orElse(LEADER_WAIT).toNanos();
        while (!result.waitingFor().isEmpty() && System.nanoTime() - deadline < 0) {
            TimeUnit.MILLISECONDS.sleep(POLL_MS);
            // Only a dry run, so that a topic that was deleted again meanwhile stays deleted.
            result =
                    deleted.planUndelete(
                            plan.topic(), Optional.of(plan.topicId()), Optional.empty());
        }
        return new UndeleteTopic.Response(
                result.topic(),
                result.topicId(),
                result.newName(),
                result.partitions(),
                result.done(),
                plan.warnings(),
                result.waitingFor(),
                result.notes());
    }

    private void print(String verb, UndeleteTopic.Response result) {
        String as = result.newName().equals(result.topic()) ? "" : " as " + result.newName();
        String size = dryRun ? " with " + Plural.of(result.partitions(), "partition") : "";
        output.tell(
                verb + " " + result.topic() + as + size,
                "topic",
                result.topic(),
                "topicId",
                result.topicId(),
                "newName",
                result.newName(),
                "partitions",
                result.partitions(),
                "done",
                result.done(),
                "warnings",
                result.warnings(),
                "waitingFor",
                result.waitingFor(),
                "notes",
                result.notes());
    }

    private void say(String sentence) {
        PrintWriter err = spec.commandLine().getErr();
        err.println(Printable.of(sentence));
        err.flush();
    }
}
