package io.mlog.cli.access;

import io.mlog.cli.terminal.OutputOption;
import io.mlog.cli.terminal.Printable;
import io.mlog.model.MlogException;
import io.mlog.model.Principals;
import io.mlog.model.QuotaEntity;
import io.mlog.model.QuotaKey;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The options that say whom a quota is for. */
final class EntityOptions {
    @Option(names = "--user", paramLabel = "NAME", description = "User that the quota applies to.")
    private Optional<String> user = Optional.empty();

    @Option(
            names = "--default-user",
            description = "The default quota for each user that has no quota of its own.")
    private boolean defaultUser;

    @Option(
            names = "--client-id",
            paramLabel = "ID",
            description = "client.id of the Kafka clients that the quota applies to.")
    private Optional<String> clientId = Optional.empty();

    @Option(
            names = "--default-client-id",
            description = "The default quota for each client id that has no quota of its own.")
    private boolean defaultClientId;

    QuotaEntity entity(CommandSpec command) {
        if ((defaultUser && user.isPresent()) || (defaultClientId && clientId.isPresent())) {
            throw new ParameterException(
                    command.commandLine(),
                    defaultUser && user.isPresent()
                            ? "use --user or --default-user, not both"
                            : "use --client-id or --default-client-id, not both");
        }
        Optional<String> each = Optional.of(QuotaEntity.DEFAULT);
        try {
            return new QuotaEntity(
                    defaultUser ? each : user.map(PrincipalOptions::ofUser).map(Principals::userOf),
                    defaultClientId ? each : clientId);
        } catch (MlogException e) {
            throw new ParameterException(command.commandLine(), e.reason(), e);
        }
    }

    static void tell(String done, QuotaKey key, QuotaEntity entity, OutputOption output) {
        output.tell(
                Printable.of(done + " " + key.kafkaName() + " for " + entity),
                "user",
                entity.user(),
                "clientId",
                entity.clientId(),
                done,
                key.kafkaName());
    }
}
