package io.mlog.cli.access;

import io.mlog.cli.terminal.AdminCommand;
import io.mlog.cli.terminal.Names;
import io.mlog.cli.terminal.Printable;
import io.mlog.cli.terminal.Terminal;
import io.mlog.model.MlogException;
import io.mlog.model.Principals;
import io.mlog.model.RoleMember;
import io.mlog.protocol.UnicodeText;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** Makes a user or replaces its password. */
@Command(
        name = "set",
        description = {
            "Create a user or change its password.",
            "The password is valid for SCRAM-SHA-256, SCRAM-SHA-512 and PLAIN."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {
            "  mlog user set alice",
            "  mlog user set alice --new-password-file alice.password",
            "  # Reset a lost password, on the machine of a broker:",
            "  mlog user set admin --node-config /etc/mlog/mlog.conf"
        })
final class SetUserCommand extends AdminCommand {
    @Parameters(
            arity = "0..1",
            paramLabel = "USER",
            hideParamSyntax = true,
            description = "Name of the user.")
    private Optional<String> argument = Optional.empty();

    @Option(
            names = "--user",
            paramLabel = "USER",
            description = "Alternative to the USER argument.")
    private Optional<String> option = Optional.empty();

    @Option(
            names = "--new-password-file",
            paramLabel = "FILE",
            description =
                    "File whose first line is the new password, or - for stdin (default:"
                            + " prompt).")
    private Optional<String> file = Optional.empty();

    @Override
    protected int run() throws IOException {
        String user = Names.required(spec, "user", argument, option);
        String shown = Printable.of(user);
        boolean existed = admin().setUser(user, file.isPresent() ? read(file.get()) : asked(shown));
        output.tell(
                existed ? "changed the password of " + shown : "created user " + shown,
                "user",
                user,
                "existed",
                existed);
        if (!existed) {
            warnOfRoles(user);
        }
        return 0;
    }

    private void warnOfRoles(String user) {
        List<RoleMember> members;
        try {
            members = admin().listRoles();
        } catch (MlogException denied) {
            // The user has been created, so the command has succeeded.
            return;
        }
        List<String> roles =
                members.stream()
                        .filter(each -> each.member().equals(Principals.ofUser(user)))
                        .map(RoleMember::role)
                        .toList();
        if (!roles.isEmpty()) {
            PrintWriter err = spec.commandLine().getErr();
            err.println(
                    Printable.of(
                            "warning: this name already had roles, which the user gets: "
                                    + String.join(", ", roles)));
            err.flush();
        }
    }

    private String read(String name) throws IOException {
        int mostBytes = 4096;
        try (InputStream in = name.equals("-") ? System.in : Files.newInputStream(Path.of(name))) {
            byte[] bytes = in.readNBytes(mostBytes + 1);
            String text = UnicodeText.decodeLeniently(bytes);
            String line = text.lines().findFirst().orElse("");
            if (bytes.length > mostBytes
                    || line.isEmpty()
                    || line.indexOf(UnicodeText.INVALID) >= 0
                    || line.contains("\0")) {
                throw refused(
                        "'%s' contains no valid password: expected one line of UTF-8 text, 1 to %d bytes long"
                                .formatted(name, mostBytes));
            }
            if (text.lines().skip(1).anyMatch(rest -> !rest.isBlank())) {
                PrintWriter err = spec.commandLine().getErr();
                err.printf(
                        "%s: warning: '%s' has more than one line; only the first is used as the password%n",
                        spec.qualifiedName(), Printable.of(name));
                err.flush();
            }
            return line;
        }
    }

    private String asked(String user) {
        String typed =
                Terminal.askSecret("New password for " + user)
                        .orElseThrow(() ->
                                refused(
                                        "cannot prompt for the password without a terminal: use --new-password-file"));
        if (!Terminal.askSecret("Repeat the password").equals(Optional.of(typed))) {
            throw refused("the passwords do not match; nothing was changed");
        }
        return typed;
    }

    private ParameterException refused(String why) {
        return new ParameterException(spec.commandLine(), why);
    }
}
