package io.mlog.cli.link;

import io.mlog.cli.terminal.ConfirmedCommand;
import io.mlog.client.ClientSettings;
import io.mlog.client.ConnectionConfig;
import io.mlog.model.ErrorCode;
import io.mlog.model.HostPort;
import io.mlog.model.MlogException;
import io.mlog.model.Plural;
import io.mlog.protocol.CreateLink;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Prints the migration report, and creates a link. */
@Command(
        name = "create",
        description = {
            "Start copying topics from Apache Kafka or mlog, with the same offsets.",
            "The command first prints a migration report, and exits with 1 if the report has a problem. It asks for confirmation only if the source enforces ACLs and this cluster does not. The source is not changed."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {
            "  mlog link create old --from kafka-1:9092 --dry-run",
            "  mlog link create old --from kafka-1:9092 --topics 'orders.*'",
            "  mlog link create old --source-config client.properties"
        })
final class CreateCommand extends ConfirmedCommand {
    @Mixin private ChangeOptions link = new ChangeOptions();
    @Mixin private SourceOptions source = new SourceOptions();

    @Override
    protected int run() {
        Optional<ClientSettings> settings = source.settings();
        Map<String, String> properties = SourceOptions.properties(settings, connect.connection());
        List<String> from = source.from.isEmpty() ? addressesIn(settings) : source.from;
        long limit = source.limit().orElse(0);
        BiFunction<Boolean, Boolean, CreateLink.Request> request =
                (dryRun, confirmed) ->
                        new CreateLink.Request(
                                link.name,
                                from,
                                properties,
                                source.topics(),
                                source.exclude(),
                                limit,
                                confirmed,
                                dryRun);
        CreateLink.Response report = admin().links().create(request.apply(true, false));
        print(report);
        if (!report.problems().isEmpty()) {
            throw new MlogException(
                    ErrorCode.POLICY_VIOLATION,
                    "nothing was changed, because the report has "
                            + Plural.of(report.problems().size(), "problem"));
        }
        if (link.dryRun) {
            output.tell(
                    "nothing prevents the link; nothing was changed",
                    "link",
                    link.name,
                    "created",
                    false);
            return 0;
        }
        if (report.unenforcedAcls() && !confirm()) {
            return 1;
        }
        admin().links().create(request.apply(false, report.unenforcedAcls()));
        output.tell(
                "link %1$s %2$s: follow its progress with 'mlog link describe %1$s'"
                        .formatted(link.name, report.existed() ? "already exists" : "is created"),
                "link",
                link.name,
                "created",
                !report.existed());
        return 0;
    }

    private List<String> addressesIn(Optional<ClientSettings> settings) {
        return settings
                .flatMap(ClientSettings::addresses)
                .map(list -> ConnectionConfig.builder().addresses(list).build().addresses())
                .orElseThrow(
                        () -> source.wrong("the source's address is missing: add --from HOST:PORT"))
                .stream()
                .map(HostPort::toString)
                .toList();
    }

    private void print(CreateLink.Response report) {
        List<String> lines = new ArrayList<>(report.summary());
        report.warnings().forEach(it -> lines.add("warning: " + it));
        report.problems().forEach(it -> lines.add("problem: " + it));
        output.tell(
                LinkText.lines(lines),
                "sourceClusterId",
                report.sourceClusterId(),
                "summary",
                report.summary(),
                "warnings",
                report.warnings(),
                "problems",
                report.problems());
    }
}
