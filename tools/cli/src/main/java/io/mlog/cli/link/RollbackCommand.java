package io.mlog.cli.link;

import io.mlog.protocol.ReverseLink;
import io.mlog.protocol.SwitchLink.Kind;
import io.mlog.protocol.SwitchLink.Request;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** Returns promoted topics to their source. */
@Command(
        name = "rollback",
        description = {
            "Return promoted topics to the source, with the same offsets.",
            "The topics become read-only here, and the source receives the records that were written"
                    + " since the cutover. The command first shows each change to the source and asks"
                    + " for confirmation."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {"  mlog link rollback old --dry-run", "  mlog link rollback old"})
final class RollbackCommand extends SwitchCommand {
    @Option(
            names = "--abort",
            description = "End an unfinished rollback, and make the topics writable here again.")
    private boolean abort;

    @Option(
            names = "--no-fence",
            description =
                    "With --abort: do not contact the source, because it is lost. Both clusters may then accept writes.")
    private boolean noFence;

    @Option(
            names = "--reverse-from",
            paramLabel = "HOST:PORT,...",
            split = ",",
            hideParamSyntax = true,
            description =
                    "Addresses at which an mlog source reaches this cluster (default: the advertised addresses).")
    private List<String> reverseFrom = new ArrayList<>();

    @Option(
            names = "--reverse-config",
            paramLabel = "FILE",
            description =
                    "TLS and SASL settings with which an mlog source reads from this cluster. They are sent to the source.")
    private Optional<Path> reverseConfig = Optional.empty();

    @Override
    Request request() {
        if (noFence && !abort) {
            throw new ParameterException(
                    spec.commandLine(), "--no-fence applies only together with --abort");
        }
        Request request = request(Kind.ROLLBACK, abort, noFence);
        return reverseFrom.isEmpty() && reverseConfig.isEmpty()
                ? request
                : request.withReverse(
                        new ReverseLink.Connection(
                                reverseFrom,
                                SourceOptions.properties(
                                        reverseConfig.map(SourceOptions::read),
                                        connect.connection())));
    }
}
