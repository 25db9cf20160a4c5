package io.mlog.cli.security;

import io.mlog.broker.pki.Validity;
import java.nio.file.Path;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * What every command about certificates is told: where the files are, and how long new ones hold.
 */
final class FolderOptions {
    private static final int AUTHORITY_DAYS = 3650;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command = CommandSpec.create();

    @Option(
            names = "--dir",
            required = true,
            paramLabel = "DIR",
            description = "Directory that contains the CA and the generated files.")
    private Path dir = Path.of("");

    @Option(
            names = "--days",
            paramLabel = "N",
            description = "Validity of broker and client certificates, in days (default: 730).")
    private int days = 730;

    SecurityFolder folder() {
        return new SecurityFolder(dir.toAbsolutePath().normalize());
    }

    Validity validity() {
        if (days < 1 || days > AUTHORITY_DAYS) {
            throw new ParameterException(
                    command.commandLine(),
                    "--days %d is out of range: use 1 to %d, the validity of the CA"
                            .formatted(days, AUTHORITY_DAYS));
        }
        return Validity.forDays(days);
    }

    static Validity authorityValidity() {
        return Validity.forDays(AUTHORITY_DAYS);
    }
}
