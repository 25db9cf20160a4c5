package io.mlog.cli.topic;

import io.mlog.model.TopicId;
import java.util.Optional;
import java.util.Stack;
import picocli.CommandLine.IParameterConsumer;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The option that selects one entry of {@code mlog topic deleted}. */
public final class EntryIdOption {
    @Option(
            names = "--id",
            paramLabel = "ID",
            parameterConsumer = Reader.class,
            description = "Select the entry with this ID from 'mlog topic deleted'.")
    private Optional<TopicId> id = Optional.empty();

    Optional<TopicId> id() {
        return id;
    }

    /** Takes the next word even if it looks like an option, because an ID can start with a dash. */
    public static final class Reader implements IParameterConsumer {
        /** For the command line library. */
        public Reader() {}

        @Override
        public void consumeParameters(Stack<String> words, ArgSpec option, CommandSpec command) {
            String word = words.isEmpty() ? "" : words.pop();
            try {
                option.setValue(Optional.of(TopicId.parse(word)));
            } catch (IllegalArgumentException e) {
                throw new ParameterException(
                        command.commandLine(),
                        "'%s' is not a valid ID: use the 22 characters that 'mlog topic deleted' prints"
                                .formatted(word),
                        e);
            }
        }
    }
}
