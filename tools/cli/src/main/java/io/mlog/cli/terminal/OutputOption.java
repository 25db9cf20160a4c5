package io.mlog.cli.terminal;

import io.mlog.services.text.JsonText;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The form in which a command that changes something tells what it did. */
public final class OutputOption {
    @Option(
            names = "--output",
            paramLabel = "plain|json",
            description = "Output format (default: plain). json prints one object per line.")
    private Output output = Output.PLAIN;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command = CommandSpec.create();

    /** The format that the user has chosen. */
    public Output format() {
        return output;
    }

    /** Whether scripts read the output: sentences for people then go to stderr. */
    public boolean isJson() {
        return output == Output.JSON;
    }

    /**
     * Prints one thing on a line.
     *
     * @param sentence for people
     * @param fields for scripts: names and values in turn
     */
    public void tell(String sentence, Object... fields) {
        PrintWriter out = command.commandLine().getOut();
        out.println(isJson() ? JsonText.of(object(fields)) : printable(sentence));
        out.flush();
    }

    private static String printable(String lines) {
        return lines.lines().map(Printable::of).collect(Collectors.joining("\n"));
    }

    private static Map<String, Object> object(Object... fields) {
        Map<String, Object> object = new LinkedHashMap<>();
        for (int i = 0; i < fields.length; i += 2) {
            object.put(fields[i].toString(), fields[i + 1]);
        }
        return object;
    }
}
