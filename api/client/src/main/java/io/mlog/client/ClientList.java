package io.mlog.client;

import io.mlog.model.Plural;
import io.mlog.protocol.DescribeCluster;
import io.mlog.protocol.ListClients;
import io.mlog.protocol.ListClients.Client;
import io.mlog.protocol.ListClients.TopicUse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The clients of a cluster, added up over its brokers.
 *
 * @param clients the connected ones first, and among them the busiest
 * @param unknownBrokers the node IDs of the brokers that are too old to list their clients, or did
 *     not respond
 * @param unlisted the number of connections that the brokers had no room to list
 * @hidden For mlog's own modules.
 */
public record ClientList(List<Client> clients, List<String> unknownBrokers, int unlisted) {
    private static final int MAX_NAMED = 5;

    public ClientList {
        clients = List.copyOf(clients);
        unknownBrokers = List.copyOf(unknownBrokers);
    }

    /** Sentences that say what the list may lack. */
    public List<String> gaps() {
        List<String> gaps = new ArrayList<>();
        if (!unknownBrokers.isEmpty()) {
            gaps.add(
                    "The clients of %s are unknown, because of an outage or a version before 0.4.0."
                            .formatted(String.join(", ", unknownBrokers)));
        }
        if (unlisted > 0) {
            gaps.add(
                    "%s not listed, because the table of clients is full."
                            .formatted(Plural.of(unlisted, "connection is", "connections are")));
        }
        return gaps;
    }

    public static ClientList of(LiveNodes nodes, ListClients.Request request) {
        var responses = nodes.ask(request);
        Map<List<String>, Client> merged = new HashMap<>();
        responses.values().stream()
                .flatMap(each -> each.clients().stream())
                .forEach(each ->
                        merged.merge(
                                List.of(
                                        each.principal(),
                                        each.host(),
                                        each.clientId(),
                                        each.library()),
                                each,
                                ClientList::sum));
        return new ClientList(
                merged.values().stream()
                        .sorted(
                                Comparator.comparing((Client each) -> each.connections() == 0)
                                        .thenComparingLong(each ->
                                                -each.bytesInPerSecond() - each.bytesOutPerSecond())
                                        .thenComparing(Client::clientId)
                                        .thenComparing(Client::host))
                        .toList(),
                nodes.members().stream()
                        .filter(node -> !responses.containsKey(node))
                        .map(DescribeCluster.Node::id)
                        .toList(),
                responses.values().stream().mapToInt(ListClients.Response::unlisted).sum());
    }

    /** A line for each of the topics that connected clients use. */
    List<String> uses(List<String> topics) {
        Map<String, List<String>> users = new TreeMap<>();
        topics.forEach(topic -> users.put(topic, new ArrayList<>()));
        for (Client client : clients) {
            for (TopicUse use : client.topics()) {
                List<String> names = users.get(use.topic());
                if (names != null && client.connections() > 0) {
                    names.add(
                            "%s '%s' (%s at %s)"
                                    .formatted(
                                            use.produces() ? "producer" : "consumer",
                                            client.clientId(),
                                            client.principal(),
                                            client.host()));
                }
            }
        }
        List<String> lines = new ArrayList<>();
        users.forEach((topic, names) -> {
            if (!names.isEmpty()) {
                lines.add(
                        "topic %s: it is still used by %s%s."
                                .formatted(
                                        topic,
                                        String.join(
                                                ", ",
                                                names.subList(
                                                        0, Math.min(MAX_NAMED, names.size()))),
                                        names.size() > MAX_NAMED
                                                ? " and "
                                                        + Plural.of(
                                                                names.size() - MAX_NAMED,
                                                                "other client")
                                                : ""));
            }
        });
        return lines;
    }

    private static Client sum(Client one, Client other) {
        Map<String, TopicUse> topics = new TreeMap<>();
        Stream.concat(one.topics().stream(), other.topics().stream())
                .forEach(use -> topics.merge(use.topic(), use, ClientList::sum));
        return new Client(
                one.principal(),
                one.host(),
                one.clientId(),
                one.library(),
                one.connections() + other.connections(),
                Math.max(one.lastSeenMs(), other.lastSeenMs()),
                one.bytesInPerSecond() + other.bytesInPerSecond(),
                one.bytesOutPerSecond() + other.bytesOutPerSecond(),
                one.throttled() || other.throttled(),
                Stream.concat(one.lastError().stream(), other.lastError().stream())
                        .max(Comparator.comparingLong(ListClients.Failure::atMs)),
                List.copyOf(topics.values()),
                one.moreTopics() || other.moreTopics());
    }

    private static TopicUse sum(TopicUse one, TopicUse other) {
        return new TopicUse(
                one.topic(),
                one.produces() || other.produces(),
                one.consumes() || other.consumes(),
                one.bytesInPerSecond() + other.bytesInPerSecond(),
                one.bytesOutPerSecond() + other.bytesOutPerSecond());
    }
}
