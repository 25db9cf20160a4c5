package io.mlog.cli.access;

import io.mlog.cli.terminal.ConnectOptions;
import io.mlog.cli.terminal.OutputOption;
import io.mlog.client.AdminClient;
import io.mlog.protocol.ListQuotas;
import io.mlog.services.text.Unit;
import java.math.BigDecimal;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Lists quotas. */
@Command(
        name = "list",
        description = "List the quotas.",
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {"  mlog quota list"})
final class ListQuotasCommand implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();
    @Mixin private ConnectOptions connect = new ConnectOptions();
    @Mixin private OutputOption output = new OutputOption();

    @Override
    public Integer call() {
        Listing listing = new Listing("user", "clientId", "quota", "value");
        try (AdminClient admin = AdminClient.connect(connect.connection())) {
            for (ListQuotas.Quota quota : admin.listQuotas()) {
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
        }
        listing.print(spec, output, "no quotas");
        return 0;
    }

    /** Without an exponent, and without a fraction of zero. */
    private static BigDecimal plain(double value) {
        return new BigDecimal(BigDecimal.valueOf(value).stripTrailingZeros().toPlainString());
    }
}
