package io.mlog.systemtests.transcripts;

import io.mlog.systemtests.harness.KafkaConnection;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.RequestHeader;
import org.jspecify.annotations.Nullable;

/**
 * A member that sends single requests on its own connection, and only keeps track of its epochs.
 */
final class WireMember implements Member {
    private static final int NEWEST_VERSION = 2;
    private static final int CLOSE = -1;

    private final Context context;
    private final String id = Uuid.randomUuid().toString();
    private final ShareRequests requests;
    private KafkaConnection connection;
    private int sessionEpoch;
    private int memberEpoch;
    private @Nullable Pending pending;

    private record Pending(RequestHeader header, int epoch, Arguments arguments) {}

    WireMember(Context context) throws IOException {
        this.context = context;
        this.requests = new ShareRequests(context, id);
        this.connection = new KafkaConnection(context.port());
    }

    @Override
    public String run(String verb, Arguments arguments) throws Exception {
        return switch (verb) {
            case "fetch" ->
                    context.repeat(
                            () -> fetchOnce(arguments),
                            said -> !said.equals(ShareResponses.NOTHING));
            case "fetch-once" -> fetchOnce(arguments);
            case "collect" -> collect(arguments);
            case "begin-fetch" -> {
                pending = send(arguments);
                yield "";
            }
            case "end-fetch" -> describe(Objects.requireNonNull(pending));
            case "ack" -> acknowledge(arguments);
            case "reconnect" -> {
                connection.close();
                connection = new KafkaConnection(context.port());
                yield "";
            }
            case "join" -> join(arguments);
            case "heartbeat" ->
                    describe(
                            heartbeat(arguments, arguments.number("epoch", memberEpoch)),
                            arguments);
            default -> throw new IllegalArgumentException("unknown verb " + verb);
        };
    }

    private String fetchOnce(Arguments arguments) throws IOException {
        return describe(send(arguments));
    }

    private String describe(Pending sent) throws IOException {
        return ShareResponses.describe(receive(sent), sent.arguments());
    }

    /** Fetches until it has a number of records. */
    private String collect(Arguments arguments) throws Exception {
        List<Delivered> all = new ArrayList<>();
        context.repeat(
                () -> all.addAll(ShareResponses.delivered(receive(send(arguments)))),
                _ ->
                        all.stream().mapToLong(Delivered::size).sum()
                                >= arguments.number("records", 1));
        return Delivered.joined(all);
    }

    private Pending send(Arguments arguments) throws IOException {
        int epoch = arguments.number("epoch", sessionEpoch);
        int version = arguments.number("version", NEWEST_VERSION);
        return new Pending(
                connection.send(requests.fetch(arguments, epoch), version), epoch, arguments);
    }

    private ShareFetchResponseData receive(Pending sent) throws IOException {
        var response = (ShareFetchResponseData) connection.receive(sent.header());
        advance(sent.epoch(), response.errorCode());
        return response;
    }

    private String acknowledge(Arguments arguments) throws IOException {
        int epoch = arguments.number("epoch", sessionEpoch);
        var response =
                connection.call(
                        requests.acknowledge(arguments, epoch),
                        arguments.number("version", NEWEST_VERSION),
                        ShareAcknowledgeResponseData.class);
        advance(epoch, response.errorCode());
        return ShareResponses.describe(response, arguments);
    }

    private void advance(int sentEpoch, short error) {
        if (error == 0) {
            sessionEpoch = sentEpoch == CLOSE ? 0 : sentEpoch + 1;
        }
    }

    /** Sends heartbeats until partitions are assigned. */
    String join(Arguments arguments) throws Exception {
        var response =
                context.repeat(
                        () -> heartbeat(arguments, memberEpoch),
                        each ->
                                each.errorCode() == 0
                                        ? !assigned(each).isEmpty()
                                        : !isCoordinatorStarting(each.errorCode()));
        return response.errorCode() == 0
                ? assigned(response).toString()
                : describe(response, arguments);
    }

    private static boolean isCoordinatorStarting(short error) {
        return List.of(
                        Errors.COORDINATOR_NOT_AVAILABLE,
                        Errors.COORDINATOR_LOAD_IN_PROGRESS,
                        Errors.NOT_COORDINATOR)
                .contains(Errors.forCode(error));
    }

    ShareGroupHeartbeatResponseData heartbeat(Arguments arguments, int epoch) throws IOException {
        var request =
                new ShareGroupHeartbeatRequestData()
                        .setGroupId(context.group(arguments))
                        .setMemberId(arguments.text("member", id))
                        .setMemberEpoch(epoch)
                        .setRackId(arguments.options().get("rack"))
                        .setSubscribedTopicNames(
                                epoch == 0 ? Arguments.split(context.topic(arguments)) : null);
        var response = connection.call(request, 1, ShareGroupHeartbeatResponseData.class);
        if (response.errorCode() == 0) {
            memberEpoch = Math.max(0, response.memberEpoch());
        }
        return response;
    }

    private static List<Integer> assigned(ShareGroupHeartbeatResponseData response) {
        return response.assignment() == null
                ? List.of()
                : response.assignment().topicPartitions().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .sorted()
                        .toList();
    }

    private static String describe(ShareGroupHeartbeatResponseData response, Arguments arguments) {
        return ShareResponses.error(response.errorCode())
                + (arguments.is("show", "interval")
                        ? " interval=" + response.heartbeatIntervalMs()
                        : "");
    }

    @Override
    public void close() throws IOException {
        connection.close();
    }
}
