package io.mlog.cli.access;

import io.mlog.cli.terminal.AdminCommand;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.QuotaEntity;
import io.mlog.model.QuotaKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Removes quotas. */
@Command(
        name = "remove",
        description = {
            "Remove the quotas of a user or a client id.",
            "The exit code is 1 if no quota matches."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {
            "  mlog quota remove --user shop",
            "  mlog quota remove --user shop --quota producer_byte_rate"
        })
final class RemoveQuotaCommand extends AdminCommand {
    @Mixin private EntityOptions who = new EntityOptions();

    @Option(
            names = "--quota",
            paramLabel = "NAME",
            split = ",",
            description =
                    "Remove only these quotas: producer_byte_rate, consumer_byte_rate or"
                            + " request_percentage (default: all).")
    private List<QuotaKey> only = new ArrayList<>();

    @Override
    protected int run() {
        QuotaEntity entity = who.entity(spec);
        List<QuotaKey> present =
                admin().listQuotas().stream()
                        .filter(quota -> quota.entity().equals(entity))
                        .flatMap(quota -> quota.limits().keySet().stream())
                        .filter(key -> only.isEmpty() || only.contains(key))
                        .sorted()
                        .toList();
        if (present.isEmpty()) {
            throw new MlogException(
                    ErrorCode.RESOURCE_NOT_FOUND,
                    entity + " has no such quota: run 'mlog quota list' to see the quotas");
        }
        admin().alterQuota(entity, Map.of(), present);
        present.forEach(key -> EntityOptions.tell("removed", key, entity, output));
        return 0;
    }
}
