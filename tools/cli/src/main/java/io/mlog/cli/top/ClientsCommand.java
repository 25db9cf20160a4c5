package io.mlog.cli.top;

import io.mlog.admin.Inspector;
import io.mlog.cli.terminal.AdminCommand;
import io.mlog.cli.terminal.Printable;
import io.mlog.cli.terminal.Table;
import io.mlog.client.ClientList;
import io.mlog.model.ByteSize;
import io.mlog.model.Elapsed;
import io.mlog.model.Principals;
import io.mlog.protocol.ListClients;
import io.mlog.protocol.ListClients.Client;
import io.mlog.services.text.JsonText;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Lists who is connected. */
@Command(
        name = "clients",
        description = {
            "List the connected clients, and those that have left within the last hour.",
            "A row adds up the connections with the same principal, address, client ID and library. In TOPICS, > marks a topic that the client produces to, and < one that it consumes. The command needs DESCRIBE on the cluster."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {
            "  mlog clients",
            "  mlog clients --topic orders",
            "  mlog clients --user billing --output json"
        })
public final class ClientsCommand extends AdminCommand {
    private static final int MAX_TOPICS = 3;

    @Option(
            names = "--topic",
            paramLabel = "NAME",
            description = "Show only the clients that have used this topic.")
    private Optional<String> topic = Optional.empty();

    @Option(
            names = "--user",
            paramLabel = "NAME",
            description = "Show only the clients of this user.")
    private Optional<String> user = Optional.empty();

    @Override
    protected int run() {
        ClientList list =
                new Inspector(admin())
                        .clients(
                                new ListClients.Request(
                                        topic,
                                        user.map(name ->
                                                Principals.isWellFormed(name)
                                                        ? name
                                                        : Principals.ofUser(name))));
        PrintWriter out = spec.commandLine().getOut();
        if (output.isJson()) {
            list.clients().forEach(client -> out.println(JsonText.of(client)));
        } else if (!list.clients().isEmpty() || list.gaps().isEmpty()) {
            out.print(
                    list.clients().isEmpty()
                            ? "no clients\n"
                            : table(list.clients(), System.currentTimeMillis()));
        }
        out.flush();
        list.gaps()
                .forEach(gap ->
                        spec.commandLine().getErr().println("warning: " + Printable.of(gap)));
        spec.commandLine().getErr().flush();
        return 0;
    }

    private static String table(List<Client> clients, long nowMs) {
        Table table =
                new Table(
                        "PRINCIPAL",
                        "ADDRESS",
                        "CLIENT ID",
                        "LIBRARY",
                        "STATE",
                        "IN/S",
                        "OUT/S",
                        "TOPICS",
                        "LAST ERROR");
        for (Client client : clients) {
            table.row(
                    client.principal(),
                    client.host(),
                    orNone(client.clientId()),
                    orNone(client.library()),
                    state(client, nowMs),
                    ByteSize.of(client.bytesInPerSecond()),
                    ByteSize.of(client.bytesOutPerSecond()),
                    orNone(topics(client)),
                    client.lastError()
                            .map(last ->
                                    "%s in %s%s, %s ago"
                                            .formatted(
                                                    last.error(),
                                                    last.request(),
                                                    last.topic().isEmpty()
                                                            ? ""
                                                            : " for " + last.topic(),
                                                    Elapsed.of(nowMs - last.atMs())))
                            .orElse("-"));
        }
        return table.text();
    }

    private static String state(Client client, long nowMs) {
        if (client.connections() == 0) {
            return "left, seen " + Elapsed.of(nowMs - client.lastSeenMs()) + " ago";
        }
        return client.throttled() ? "throttled" : "connected";
    }

    private static String topics(Client client) {
        return client.topics().stream()
                        .limit(MAX_TOPICS)
                        .map(use ->
                                (use.produces() ? ">" : "")
                                        + (use.consumes() ? "<" : "")
                                        + use.topic())
                        .collect(Collectors.joining(","))
                + (client.topics().size() > MAX_TOPICS || client.moreTopics() ? ",..." : "");
    }

    private static String orNone(String text) {
        return text.isEmpty() ? "-" : text;
    }
}
