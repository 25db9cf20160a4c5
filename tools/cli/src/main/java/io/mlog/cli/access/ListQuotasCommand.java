package io.mlog.cli.access;

import io.mlog.cli.terminal.AdminCommand;
import io.mlog.protocol.ListQuotas;
import io.mlog.services.text.Unit;
import java.math.BigDecimal;
import java.util.TreeMap;
import picocli.CommandLine.Command;

/** Lists quotas. */
@Command(
        name = "list",
        description = "List the quotas.",
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {"  mlog quota list"})
final class ListQuotasCommand extends AdminCommand {
    @Override
    protected int run() {
        Listing listing = new Listing("user", "clientId", "quota", "value");
        for (ListQuotas.Quota quota : admin().listQuotas()) {
            new TreeMap<>(quota.limits())
                    .forEach((key, value) ->
                            listing.row(
                                    quota.entity().user(),
                                    quota.entity().clientId(),
                                    key.kafkaName(),
                                    output.isJson()
                                            ? plain(value)
                                            : Unit.exact(
                                                    key.kafkaName(),
                                                    plain(value).toPlainString())));
        }
        listing.print(spec, output, "no quotas");
        return 0;
    }

    /** Without an exponent, and without a fraction of zero. */
    private static BigDecimal plain(double value) {
        return new BigDecimal(BigDecimal.valueOf(value).stripTrailingZeros().toPlainString());
    }
}
