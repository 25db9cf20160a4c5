package io.mlog.cli.completion;

import io.mlog.config.Setting;
import io.mlog.config.Settings;
import io.mlog.config.ValueKind;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Spec;

/**
 * Prints the completion script of all commands. The server's flags, which its command does not
 * declare, come from the table of settings.
 */
@Command(
        name = "completion",
        description = {
            "Print a completion script for bash or zsh.",
            "In zsh, run 'autoload -U bashcompinit && bashcompinit' first."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {
            "  source <(mlog completion)",
            "  mlog completion > ~/.local/share/bash-completion/completions/mlog"
        })
public final class CompletionCommand implements Callable<Integer> {
    private static final Pattern WORDS = Pattern.compile("(?<=_args=)\\(\".*\"\\)");

    @Spec private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() {
        CommandLine root = spec.root().commandLine();
        CommandSpec server =
                Objects.requireNonNull(root.getSubcommands().get("server")).getCommandSpec();
        for (Setting<?> setting : Settings.all()) {
            server.addOption(option(setting));
        }
        spec.commandLine()
                .getOut()
                .println(inLowerCase(AutoComplete.bash(root.getCommandName(), root)));
        spec.commandLine().getOut().flush();
        return 0;
    }

    /**
     * Words of options are typed in lower case, and the script has them as the program names them.
     */
    private static String inLowerCase(String script) {
        return WORDS.matcher(script)
                .replaceAll(
                        words -> Matcher.quoteReplacement(words.group().toLowerCase(Locale.ROOT)));
    }

    private static OptionSpec option(Setting<?> setting) {
        return OptionSpec.builder(setting.flag())
                .type(setting.isSwitch() ? boolean.class : String.class)
                .paramLabel(setting.name())
                .arity(setting.isSwitch() ? "0" : "1")
                .completionCandidates(words(setting.kind()))
                .build();
    }

    private static List<String> words(ValueKind<?> kind) {
        return kind instanceof ValueKind.Choice<?>
                ? Arrays.asList(kind.placeholder().split("\\|"))
                : List.of();
    }
}
