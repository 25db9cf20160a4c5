package io.mlog.cli.topic;

import io.mlog.cli.terminal.ConfirmedCommand;
import io.mlog.cli.terminal.Names;
import io.mlog.model.Plural;
import io.mlog.model.TopicId;
import io.mlog.protocol.ListDeletedTopics;
import io.mlog.protocol.ListDeletedTopics.Discard;
import io.mlog.protocol.ListDeletedTopics.Entry;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** Permanently deletes the data that could be undeleted. */
@Command(
        name = "discard",
        description = {
            "Permanently delete data that 'mlog topic deleted' lists.",
            "The command discards every entry with the name, on all brokers and in the remote"
                    + " store. It waits 5 s or --timeout, and names the places that are still"
                    + " pending. An offline broker deletes its files when it returns, except for"
                    + " data that it has set aside."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {"  mlog topic discard orders", "  mlog topic discard --all --yes"})
final class DiscardTopicCommand extends ConfirmedCommand {
    @Mixin private EntryIdOption entry = new EntryIdOption();

    @Parameters(arity = "0..1", paramLabel = "TOPIC", description = "Former name of the topic.")
    private Optional<String> argument = Optional.empty();

    @Option(
            names = "--topic",
            paramLabel = "NAME",
            description = "Alternative to the TOPIC argument.")
    private Optional<String> option = Optional.empty();

    @Option(names = "--all", description = "Discard the entries of all topics.")
    private boolean all;

    @Option(
            names = "--set-aside",
            description =
                    "Also discard data that brokers have set aside, which may be the only copy of"
                            + " its records. --id implies this.")
    private boolean setAside;

    @Override
    protected int run() throws InterruptedException {
        Optional<String> topic = Names.optional(spec, "topic", argument, option);
        if (all == topic.isPresent() || (all && entry.id().isPresent())) {
            throw new ParameterException(
                    spec.commandLine(), "give either a topic name, with or without --id, or --all");
        }
        ListDeletedTopics.Response listed = admin().deletedTopics().list(topic);
        List<Entry> selected = listed.entries().stream().filter(this::selects).toList();
        boolean withSetAside = setAside || entry.id().isPresent();
        List<Entry> entries =
                selected.stream().filter(each -> withSetAside || !each.isSetAside()).toList();
        DeletedText.unreachable(listed.unreachable()).ifPresent(this::say);
        if (entries.size() < selected.size()) {
            int kept = selected.size() - entries.size();
            say(
                    "This keeps %s of data that brokers have set aside: add --set-aside to discard that too."
                            .formatted(Plural.of(kept, "entry", "entries")));
        }
        if (!entries.isEmpty() && !confirmDiscard(entries, listed.unreachable().isEmpty())) {
            return 1;
        }
        Discards discards =
                new Discards(
                        admin().deletedTopics(),
                        output,
                        requestTimeout().orElse(Discards.DEFAULT_WAIT));
        int exit = discards.run(entries);
        List<Discard> earlier =
                listed.discards().stream().filter(each -> selects(each.topicId())).toList();
        earlier.forEach(each -> discards.print(each, List.of()));
        if (setAside && !listed.unreachable().isEmpty()) {
            say(
                    "Data that is set aside on %s may remain: repeat the command when every broker is online."
                            .formatted(String.join(", ", listed.unreachable())));
            return 1;
        }
        if (entries.isEmpty() && earlier.isEmpty()) {
            say("Nothing was discarded: 'mlog topic deleted' lists what is kept.");
            return all ? 0 : 1;
        }
        return exit;
    }

    /** The discard of a deleted topic includes the records that its retention had removed. */
    private boolean selects(Entry each) {
        return selects(each.topicId()) || each.sourceId().filter(this::selects).isPresent();
    }

    private boolean selects(TopicId id) {
        return entry.id().map(id::equals).orElse(true);
    }

    private boolean confirmDiscard(List<Entry> entries, boolean complete) {
        say("This permanently deletes the following data. It cannot be undeleted afterwards.");
        say(DeletedText.table(entries, complete).stripTrailing());
        if (entries.stream().anyMatch(Entry::isSetAside)) {
            say("Data that was set aside may be the only copy of its records.");
        }
        return confirm();
    }

    private void say(String lines) {
        PrintWriter err = spec.commandLine().getErr();
        err.println(lines);
        err.flush();
    }
}
