package io.mlog.groups.api;

import io.mlog.groups.OffsetsTopic;
import io.mlog.services.groups.GroupRequest;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListGroupsRequest;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.OffsetFetchResponse;

/**
 * The answers of a broker that coordinates no group: it lists no groups, and answers every other
 * request with an error that makes the client look for the coordinator. No state, no threads.
 */
public final class NoGroups {
    private NoGroups() {}

    /**
     * Answers a request.
     *
     * @throws io.mlog.model.MlogException INVALID_REQUEST when the request cannot be read
     */
    public static ByteBuffer handle(GroupRequest request) {
        ParsedRequest parsed = ParsedRequest.of(request);
        return parsed.write(answer(parsed));
    }

    /**
     * The response to an OffsetFetch or ListGroups request while partitions of the offsets topic
     * cannot be read yet; empty when the request concerns none of them.
     *
     * @param loading the partitions that cannot be read yet
     * @param here the partitions for which no other coordinator is known
     */
    public static Optional<ByteBuffer> whileLoading(
            GroupRequest request, IntPredicate loading, IntPredicate here) {
        ParsedRequest parsed =
                ParsedRequest.of(
                        new GroupRequest(
                                request.apiKey(),
                                request.version(),
                                request.body().duplicate(),
                                request.caller()));
        if (!(parsed.message() instanceof OffsetFetchRequest fetch)) {
            return Optional.of(parsed.write(parsed.refusal(Errors.COORDINATOR_LOAD_IN_PROGRESS)));
        }
        if (fetch.groups().stream()
                .noneMatch(group -> loading.test(OffsetsTopic.partitionFor(group.groupId())))) {
            return Optional.empty();
        }
        List<OffsetFetchResponseGroup> groups = new ArrayList<>();
        for (OffsetFetchRequestGroup group : fetch.groups()) {
            Errors error =
                    here.test(OffsetsTopic.partitionFor(group.groupId()))
                            ? Errors.COORDINATOR_LOAD_IN_PROGRESS
                            : Errors.NOT_COORDINATOR;
            groups.add(OffsetFetchResponse.groupError(group, error, parsed.version()));
        }
        return Optional.of(
                parsed.write(
                        new OffsetFetchResponse.Builder(groups).build(parsed.version()).data()));
    }

    private static ApiMessage answer(ParsedRequest request) {
        return request.message() instanceof ListGroupsRequest
                ? new ListGroupsResponseData()
                : request.refusal(Errors.NOT_COORDINATOR);
    }
}
