package io.mlog.console;

import io.mlog.client.ClientList;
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

    /**
     * The parameters {@code topic} and {@code user} are parts of names. With {@code producers}, the
     * list has the producers of exactly that topic.
     */
    static Clients list(Visit visit, Query query) {
        Optional<String> produced = query.optional("topic").filter(_ -> query.flag("producers"));
        ClientList list =
                visit.inspect().clients(new ListClients.Request(produced, Optional.empty()));
        List<Client> shown =
                list.clients().stream()
                        .filter(client -> query.isPartOf("user", client.principal()))
                        .filter(client ->
                                produced.map(topic -> produces(client, topic))
                                        .orElseGet(() -> usesTopic(client, query)))
                        .toList();
        return new Clients(
                Rows.of(shown, query, COLUMNS, client -> client),
                list.gaps(),
                System.currentTimeMillis());
    }

    private static boolean produces(Client client, String topic) {
        return client.topics().stream()
                .anyMatch(use -> use.produces() && use.topic().equals(topic));
    }

    private static boolean usesTopic(Client client, Query query) {
        return !query.flag("topic")
                || client.topics().stream().anyMatch(use -> query.isPartOf("topic", use.topic()));
    }
}
