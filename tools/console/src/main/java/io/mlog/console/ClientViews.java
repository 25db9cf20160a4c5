package io.mlog.console;

import io.mlog.client.ClientList;
import io.mlog.model.Principals;
import io.mlog.protocol.ListClients;
import io.mlog.protocol.ListClients.Client;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The list of clients. */
final class ClientViews {
    private static final Map<String, Comparator<Client>> COLUMNS =
            Map.of(
                    "clientId", Comparator.comparing(Client::clientId),
                    "principal", Comparator.comparing(Client::principal),
                    "host", Comparator.comparing(Client::host),
                    "library", Comparator.comparing(Client::library),
                    "bytesInPerSecond", Comparator.comparingLong(Client::bytesInPerSecond),
                    "bytesOutPerSecond", Comparator.comparingLong(Client::bytesOutPerSecond));

    private ClientViews() {}

    /** {@code gaps} says what the list may lack. */
    record Clients(Rows<Client> clients, List<String> gaps, long nowMs) {}

    static Clients list(Visit visit, Query query) {
        Optional<String> topic = query.optional("topic");
        ClientList list =
                visit.inspect()
                        .clients(
                                new ListClients.Request(
                                        topic,
                                        query.optional("user")
                                                .map(name ->
                                                        Principals.isWellFormed(name)
                                                                ? name
                                                                : Principals.ofUser(name))));
        List<Client> shown =
                list.clients().stream()
                        .filter(client ->
                                !query.flag("producers")
                                        || client.topics().stream()
                                                .anyMatch(use ->
                                                        use.produces()
                                                                && topic.orElse(use.topic())
                                                                        .equals(use.topic())))
                        .toList();
        return new Clients(
                Rows.of(shown, query, COLUMNS, client -> client),
                list.gaps(),
                System.currentTimeMillis());
    }
}
