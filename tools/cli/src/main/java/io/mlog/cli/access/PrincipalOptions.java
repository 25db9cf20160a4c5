package io.mlog.cli.access;

import io.mlog.cli.terminal.Printable;
import io.mlog.model.Principals;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The options that name a user, a group or a role. */
final class PrincipalOptions {
    @Option(
            names = "--user",
            paramLabel = "NAME",
            description =
                    "User name such as alice, certificate subject such as CN=shop, or '*' for all users.")
    private Optional<String> user = Optional.empty();

    @Option(
            names = "--principal",
            paramLabel = "TYPE:NAME",
            description =
                    "Group:NAME for a group of a token, Role:NAME, or User:NAME. Replaces --user.")
    private Optional<String> principal = Optional.empty();

    /** Empty if neither option is given. */
    Optional<String> find(CommandSpec command) {
        if (user.isPresent() && principal.isPresent()) {
            throw new ParameterException(
                    command.commandLine(), "--user and --principal cannot be combined: keep one");
        }
        return user.map(PrincipalOptions::ofUser)
                .or(() -> principal.map(text -> parse(command, "--principal", text)));
    }

    /** The value of {@code --user} may have the prefix of a principal. */
    static String ofUser(String user) {
        return Principals.isWellFormed(user) ? user : Principals.ofUser(user);
    }

    /** Accepts the type in any letter case. */
    static String parse(CommandSpec command, String option, String text) {
        return Stream.of("User:", "Group:", "Role:")
                .filter(type ->
                        text.length() > type.length()
                                && text.regionMatches(true, 0, type, 0, type.length()))
                .map(type -> type + text.substring(type.length()))
                .findFirst()
                .orElseThrow(() ->
                        new ParameterException(
                                command.commandLine(),
                                "%s '%s' lacks its type: write User:NAME or Group:NAME, for example"
                                        .formatted(option, Printable.of(text))));
    }
}
