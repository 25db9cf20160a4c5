package io.mlog.inspection;

import io.mlog.protocol.ListClients;
import io.mlog.services.security.Caller;
import io.mlog.services.security.ClientReport;

/** Builds the response to ListClients. */
final class ClientLookup {
    private ClientLookup() {}

    static ListClients.Response run(
            ClientReport report, ListClients.Request request, Caller caller) {
        return new ListClients.Response(
                report.clients().stream()
                        .filter(each ->
                                request.principal()
                                        .map(each.identity().principal()::equals)
                                        .orElse(true))
                        .map(each -> describe(each, caller))
                        .filter(each ->
                                request.topic().map(topic -> uses(each, topic)).orElse(true))
                        .toList(),
                report.unlisted());
    }

    /** A client that is denied a topic is one that an operator looks for. */
    private static boolean uses(ListClients.Client client, String topic) {
        return client.topics().stream().anyMatch(each -> each.topic().equals(topic))
                || client.lastError().filter(error -> error.topic().equals(topic)).isPresent();
    }

    private static ListClients.Client describe(ClientReport.Client client, Caller caller) {
        ClientReport.Identity who = client.identity();
        return new ListClients.Client(
                who.principal(),
                who.host(),
                who.clientId(),
                who.library(),
                client.connections(),
                client.lastSeenMs(),
                client.bytesIn(),
                client.bytesOut(),
                client.throttled(),
                client.lastError()
                        .map(last ->
                                new ListClients.Failure(
                                        last.error().name(),
                                        last.request(),
                                        caller.sees(last.topic()) ? last.topic() : "",
                                        last.atMs())),
                client.topics().stream()
                        .filter(use -> caller.sees(use.topic()))
                        .map(use ->
                                new ListClients.TopicUse(
                                        use.topic(),
                                        use.produces(),
                                        use.consumes(),
                                        use.bytesIn(),
                                        use.bytesOut()))
                        .toList(),
                client.moreTopics());
    }
}
