package io.mlog.kafka;

import io.mlog.kafka.api.ApiHandler;
import io.mlog.kafka.api.ApiVersionRange;
import io.mlog.kafka.api.Call;
import io.mlog.model.MlogException;
import io.mlog.services.groups.GroupApi;
import io.mlog.services.groups.GroupCaller;
import io.mlog.services.groups.GroupRequest;
import io.mlog.services.groups.GroupService;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Readable;
import org.jspecify.annotations.Nullable;

/**
 * One of the APIs about groups: passes the request's bytes to the group's coordinator, and its
 * answer back. The request is parsed here too, with the same limits as every other request, so that
 * the coordinator gets only requests within them.
 */
final class GroupRequestHandler implements ApiHandler<byte[]> {
    /** Most protocols of a JoinGroup: the coordinator reads no more. */
    private static final int MAX_PROTOCOLS = 100;

    /**
     * Most topics of an OffsetDelete or an AlterShareGroupOffsets: if all hashes collide, they take
     * some ten milliseconds.
     */
    private static final int MAX_HASHED = 256;

    private final ApiVersionRange versions;
    private final ApiKeys api;
    private final GroupService groups;

    GroupRequestHandler(GroupApi answered, GroupService groups) {
        this.api = ApiKeys.forId(answered.key());
        this.versions = ApiVersionRange.of(api, answered.minVersion(), answered.maxVersion());
        this.groups = groups;
    }

    @Override
    public ApiVersionRange versions() {
        return versions;
    }

    @Override
    public int maxOfFirstArray() {
        return switch (api) {
            case JOIN_GROUP -> MAX_PROTOCOLS;
            case OFFSET_DELETE, ALTER_SHARE_GROUP_OFFSETS -> MAX_HASHED;
            default -> Integer.MAX_VALUE;
        };
    }

    /**
     * A copy of the bytes: the frame may be used only during the call, and the coordinator reads
     * the request later.
     */
    @Override
    public byte[] parse(Readable request, short version) {
        Readable unread = request.slice();
        byte[] body = unread.readArray(unread.remaining());
        api.messageType.newRequest().read(request, version);
        return body;
    }

    @Override
    public void handle(byte[] request, Call call) {
        GroupCaller caller =
                new GroupCaller(
                        call.clientId(), call.connection().remoteAddress().host(), call.caller());
        CompletableFuture<ByteBuffer> response =
                groups.handle(
                        new GroupRequest(
                                versions.key(), call.version(), ByteBuffer.wrap(request), caller));
        response.whenComplete((body, failure) -> call.guard(() -> reply(body, failure, call)));
    }

    /** Only a request that cannot be read gets no answer. */
    private static void reply(@Nullable ByteBuffer body, @Nullable Throwable failure, Call call) {
        Throwable cause = failure == null ? null : MlogException.causeOf(failure);
        if (body != null) {
            call.replyBody(body);
        } else if (cause instanceof MlogException refusal) {
            call.close(refusal.reason());
        } else {
            throw new IllegalStateException("the group coordinator failed", cause);
        }
    }
}
