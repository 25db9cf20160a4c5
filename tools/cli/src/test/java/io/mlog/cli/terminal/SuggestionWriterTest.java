package io.mlog.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.cli.Mlog;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

class SuggestionWriterTest {
    /** An asterisk marks where the options belong. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "the topic's leader is offline: run 'mlog* why cluster'",
                "mlog* topic create a && mlog* config --group=g --set a=b",
                "move the group with 'mlog* group seek'",
                "run 'mlog* role list', or mlog* clients",
                "Group 'mlog queue' lags: mlog* config --group='it'\\''s mlog queue' --set a=b",
                "mlog server, mlog remote check and mlog cluster recover do not connect",
                "see 'mlog* clients', 'mlog* whoami' and 'mlog context list'",
                "an mlog cluster has mlog topics",
                "mlog topic describe: check the name with 'mlog* topic list'"
            })
    void onlyCommandsThatConnectGetTheOptions(String marked) {
        StringWriter printed = new StringWriter();
        String options = "--client-config '$1\\a'";

        new SuggestionWriter(new PrintWriter(printed), Mlog.COMMANDS, () -> options)
                .print(marked.replace("*", ""));

        assertThat(printed).hasToString(marked.replace("*", " " + options));
    }

    @Test
    void everyCommandWithTheOptionsGetsThem() {
        assertThat(runnable(Mlog.commandLine()))
                .hasSizeGreaterThan(50)
                .allSatisfy(command -> {
                    StringWriter printed = new StringWriter();
                    new SuggestionWriter(
                                    new PrintWriter(printed), Mlog.COMMANDS, () -> "--context=prod")
                            .print("run '%s'".formatted(command.qualifiedName()));

                    assertThat(printed.toString().contains("--context=prod"))
                            .as(command.qualifiedName())
                            .isEqualTo(
                                    command.findOption("--brokers") != null
                                            && command.findOption("--context") != null);
                });
    }

    private static Stream<CommandSpec> runnable(CommandLine line) {
        return Stream.concat(
                        Stream.of(line)
                                .filter(each -> each.getCommand() instanceof Callable)
                                .map(CommandLine::getCommandSpec),
                        line.getSubcommands().values().stream()
                                .distinct()
                                .flatMap(SuggestionWriterTest::runnable))
                .filter(command -> !command.usageMessage().hidden());
    }
}
