package io.mlog.cli.access;

import io.mlog.cli.terminal.AdminCommand;
import io.mlog.cli.terminal.ByteCount;
import io.mlog.model.QuotaEntity;
import io.mlog.model.QuotaKey;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** Sets quotas. */
@Command(
        name = "set",
        description = {
            "Set quotas for a user, a client id, or a combination of both.",
            "Each broker enforces the quota separately."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {
            "  mlog quota set --user shop --producer-byte-rate 1MB",
            "  mlog quota set --default-user --request-percentage 50"
        })
final class SetQuotaCommand extends AdminCommand {
    @Mixin private EntityOptions who = new EntityOptions();

    @Option(
            names = "--producer-byte-rate",
            paramLabel = "BYTES",
            converter = ByteCount.PerSecond.class,
            description = "Maximum bytes produced per second, such as 5MB.")
    private Optional<Long> in = Optional.empty();

    @Option(
            names = "--consumer-byte-rate",
            paramLabel = "BYTES",
            converter = ByteCount.PerSecond.class,
            description = "Maximum bytes fetched per second, such as 5MB.")
    private Optional<Long> out = Optional.empty();

    @Option(
            names = "--request-percentage",
            paramLabel = "PERCENT",
            description = "Maximum request processing time, as a percentage of one thread.")
    private Optional<Double> time = Optional.empty();

    @Override
    protected int run() {
        QuotaEntity entity = who.entity(spec);
        Map<QuotaKey, Double> limits = new EnumMap<>(QuotaKey.class);
        in.ifPresent(rate -> limits.put(QuotaKey.PRODUCER_BYTE_RATE, rate.doubleValue()));
        out.ifPresent(rate -> limits.put(QuotaKey.CONSUMER_BYTE_RATE, rate.doubleValue()));
        time.ifPresent(percent -> limits.put(QuotaKey.REQUEST_PERCENTAGE, percent));
        if (limits.isEmpty()) {
            throw new ParameterException(
                    spec.commandLine(),
                    "nothing to set: use --producer-byte-rate, --consumer-byte-rate or --request-percentage");
        }
        admin().alterQuota(entity, limits, List.of());
        limits.keySet().forEach(key -> EntityOptions.tell("set", key, entity, output));
        return 0;
    }
}
