package io.mlog.cli.login;

import io.mlog.cli.terminal.Contexts;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The context to which a login belongs. */
final class ContextOption {
    @Option(
            names = "--context",
            paramLabel = "CONTEXT",
            description =
                    "Cluster to use. Default: MLOG_CONTEXT, then the context that 'mlog context use' has selected.")
    private Optional<String> flag = Optional.empty();

    /** The name of a context that exists. */
    String name(Contexts contexts, CommandSpec command) {
        try {
            String name =
                    flag.or(contexts::current)
                            .filter(given -> !given.equals(Contexts.NONE))
                            .orElseThrow(() ->
                                    new IllegalArgumentException(
                                            "a login belongs to a context: run 'mlog context add NAME -b HOST:PORT --tls-ca FILE' and 'mlog context use NAME', or add --context"));
            var _ = contexts.read(name);
            return name;
        } catch (IllegalArgumentException e) {
            throw new ParameterException(command.commandLine(), e.getMessage(), e);
        }
    }
}
