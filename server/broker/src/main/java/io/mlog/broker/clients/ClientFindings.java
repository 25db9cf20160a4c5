package io.mlog.broker.clients;

import io.mlog.model.FindingCause;
import io.mlog.model.Plural;
import io.mlog.model.Remedy;
import io.mlog.services.Feature;
import io.mlog.services.cluster.FindingReport;
import io.mlog.services.security.ClientReport;
import io.mlog.services.security.ClientReport.Client;
import io.mlog.services.security.ClientReport.Failure;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;

/**
 * Names the clients that keep failing or are throttled. These are notes, because the cluster is
 * healthy, and a stranger must not be able to raise an alert. Any thread.
 */
public record ClientFindings(ClientTable table) implements Feature {
    @Override
    public void report(FindingReport report) {
        if (!report.coversCluster()) {
            return;
        }
        List<Client> all = table.report().clients();
        report(
                report,
                FindingCause.CLIENT_FAILING,
                all.stream().filter(Client::keepsFailing).toList(),
                client -> {
                    Failure last = client.lastError().orElseThrow();
                    return "keeps failing: its last %s request%s got %s"
                            .formatted(
                                    last.request(),
                                    !last.topic().isEmpty() && report.covers(last.topic())
                                            ? " for topic " + last.topic()
                                            : "",
                                    last.error());
                });
        report(
                report,
                FindingCause.CLIENT_THROTTLED,
                all.stream().filter(Client::throttled).toList(),
                _ -> "is throttled by a quota");
    }

    private static void report(
            FindingReport report,
            FindingCause cause,
            List<Client> clients,
            Function<Client, String> what) {
        clients.stream()
                .min(Comparator.comparing(each -> each.identity().toString()))
                .ifPresent(first -> {
                    ClientReport.Identity who = first.identity();
                    Remedy list = Remedy.of("clients");
                    report.cluster(
                            FindingReport.Level.ADVICE,
                            cause,
                            "The client '%s' of %s at %s %s%s. For the details, run %s."
                                    .formatted(
                                            who.clientId(),
                                            who.principal(),
                                            who.host(),
                                            what.apply(first),
                                            clients.size() > 1
                                                    ? ". The same applies to "
                                                            + Plural.of(
                                                                    clients.size() - 1,
                                                                    "other client")
                                                    : "",
                                            list),
                            list);
                });
    }
}
