package io.mlog.protocol;

import io.mlog.model.Operation;
import java.util.List;
import java.util.Optional;

/**
 * Lists the clients that are connected to the responding broker, or that have left it recently.
 * Connections with the same principal, address, client ID and library are one client.
 */
public final class ListClients {
    private ListClients() {}

    /**
     * The request.
     *
     * @param topic selects the clients that have used this topic
     * @param principal selects the clients of this principal, such as {@code User:alice}
     */
    @Sent(to = Destination.EACH_BROKER, impact = Impact.READ)
    @Requires.Cluster(Operation.DESCRIBE)
    public record Request(Optional<String> topic, Optional<String> principal)
            implements RpcRequest<Response> {}

    /**
     * The clients, in no order.
     *
     * @param unlisted the number of connections that the broker had no room to list
     */
    public record Response(@Default List<Client> clients, @OmitDefault int unlisted)
            implements RpcResponse {
        public Response {
            clients = List.copyOf(clients);
        }
    }

    /**
     * A client.
     *
     * @param library its name and version; empty if the client has not sent them
     * @param connections 0 if the client has left
     * @param lastSeenMs the time of its last request, in ms since the epoch
     * @param throttled whether a quota has delayed it during the last minute
     * @param topics those that the requester may describe
     * @param moreTopics whether it has used more topics than the broker remembers
     */
    public record Client(
            String principal,
            String host,
            String clientId,
            String library,
            int connections,
            long lastSeenMs,
            long bytesInPerSecond,
            long bytesOutPerSecond,
            @OmitDefault boolean throttled,
            Optional<Failure> lastError,
            @Default List<TopicUse> topics,
            @OmitDefault boolean moreTopics) {
        public Client {
            topics = List.copyOf(topics);
        }
    }

    /** What a client has done with a topic, and its rates during the last 10 to 20 seconds. */
    public record TopicUse(
            String topic,
            @OmitDefault boolean produces,
            @OmitDefault boolean consumes,
            long bytesInPerSecond,
            long bytesOutPerSecond) {}

    /**
     * An error that a client has received.
     *
     * @param error the name of the error code
     * @param request the type of the request
     * @param topic empty if the error concerns no topic, or the requester may not describe it
     * @param atMs in ms since the epoch
     */
    public record Failure(String error, String request, @OmitDefault String topic, long atMs) {}
}
