package io.mlog.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.config.ConfigRefusedException;
import io.mlog.config.FlagWords;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/**
 * Every {@code mlog} command that the manual prints has existing subcommands and options. The
 * commands are not run and their values are not checked, because many values are placeholders.
 */
@Tag("long")
final class ManualCommandsTest {
    private static final Path ROOT = Path.of(System.getProperty("mlog.root", "../.."));
    private static final Pattern CODE =
            Pattern.compile("(?ms)^ *```(?<language>\\w*)\n(?<block>.*?)^ *```|`(?<span>[^`\n]+)`");

    /** A call starts a shell command, after any variables and sudo, and ends at an operator. */
    private static final Pattern CALL =
            Pattern.compile(
                    "(?:^|[|;&(]|\\bdo )\\s*(?:sudo (?:-u \\w+ )?)?(?:\\w+=\\S* )*(?:\\S*bin/)?"
                            + "mlog ([a-z-][^|;&<>)#]*)");

    @Test
    void theManualNamesOnlyCommandsAndOptionsThatExist() throws IOException {
        List<Path> pages = new ArrayList<>(List.of(ROOT.resolve("README.md")));
        try (Stream<Path> files = Files.walk(ROOT.resolve("docs"))) {
            files.filter(file -> file.toString().endsWith(".md")).forEach(pages::add);
        }
        List<String> calls = new ArrayList<>();
        for (Path page : pages) {
            calls.addAll(calls(Files.readString(page)));
        }

        assertThat(calls).hasSizeGreaterThan(200);
        assertThat(calls.stream().distinct().flatMap(call -> fault(call).stream())).isEmpty();
    }

    @Test
    void anUnknownCommandAndAnUnknownOptionAreFound() {
        String page =
                """
                Run `mlog topic erase`, `mlog topic create` or `mlog server --data-directory d`.
                ```sh
                echo 'a | mlog b' | sudo -u mlog bin/mlog produce t \\
                  --ack all
                ```
                ```console
                $ mlog why --output=json # mlog explains
                mlog is healthy
                ```
                """;

        assertThat(calls(page))
                .hasSize(5)
                .filteredOn(call -> fault(call).isPresent())
                .containsExactly("topic erase", "server --data-directory d", "produce t --ack all");
    }

    private static List<String> calls(String page) {
        return CODE.matcher(page.replace("\\\n", " "))
                .results()
                .flatMap(code ->
                        code.group("span") != null
                                ? Stream.of(code.group("span"))
                                : commandLines(code.group("language"), code.group("block")))
                .map(line -> line.replaceAll("'[^']*'|\"[^\"]*\"", "QUOTED"))
                .flatMap(line -> CALL.matcher(line).results())
                .map(call -> call.group(1).strip().replaceAll(" +", " "))
                .toList();
    }

    private static Stream<String> commandLines(String language, String block) {
        if (language.equals("sh")) {
            return block.lines();
        }
        return block.lines()
                .map(String::strip)
                .filter(line -> line.startsWith("$ "))
                .map(line -> line.substring(2));
    }

    private static Optional<String> fault(String call) {
        List<String> words = Mlog.arranged(List.of(call.split(" ")));
        CommandLine command = Mlog.commandLine(words);
        boolean afterOption = false;
        for (String word : words) {
            if (word.matches("--?[a-zA-Z].*")) {
                afterOption = true;
                if (!accepts(command, word.split("=")[0])) {
                    return Optional.of("mlog " + call + ": unknown option " + word);
                }
            } else if (command.getSubcommands().containsKey(word)) {
                command = command.getSubcommands().get(word);
            } else if (!afterOption && word.matches("[a-z-]+") && takesNoArguments(command)) {
                return Optional.of("mlog " + call + ": unknown command " + word);
            }
        }
        return Optional.empty();
    }

    private static boolean takesNoArguments(CommandLine command) {
        return command.getCommandSpec().positionalParameters().isEmpty();
    }

    /** A command that collects unmatched words reads them as broker settings. */
    private static boolean accepts(CommandLine command, String option) {
        if (option.equals("--help") || command.getCommandSpec().optionsMap().containsKey(option)) {
            return true;
        }
        try {
            FlagWords.parse(List.of(option + "=VALUE"));
            return !command.getCommandSpec().unmatchedArgsBindings().isEmpty();
        } catch (ConfigRefusedException e) {
            return false;
        }
    }
}
