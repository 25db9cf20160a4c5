package io.mlog.kafka.shares;

import io.mlog.kafka.api.ApiHandler;
import io.mlog.kafka.api.ApiVersionRange;
import io.mlog.kafka.api.Call;
import io.mlog.model.MlogException;
import io.mlog.services.shares.ShareService;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.Readable;
import org.apache.kafka.common.requests.AbstractRequest;

/**
 * The requests between brokers about the stored state of share groups. They are passed on as bytes.
 */
final class ShareStateHandler implements ApiHandler<ShareStateHandler.Request> {
    private final ApiVersionRange versions;
    private final Supplier<ShareService> shares;

    /** The request's body, and the result of parsing it within the limits of every request. */
    record Request(ByteBuffer body, AbstractRequest parsed) {}

    ShareStateHandler(ApiVersionRange versions, Supplier<ShareService> shares) {
        this.versions = versions;
        this.shares = shares;
    }

    @Override
    public ApiVersionRange versions() {
        return versions;
    }

    @Override
    public Request parse(Readable request, short version) {
        Readable unread = request.slice();
        ByteBuffer body = ByteBuffer.wrap(unread.readArray(unread.remaining()));
        return new Request(
                body,
                AbstractRequest.parseRequest(ApiKeys.forId(versions.key()), version, request)
                        .request);
    }

    @Override
    public void handle(Request request, Call call) {
        if (!call.allowsAsBroker()) {
            call.reply(rejection(request, Errors.CLUSTER_AUTHORIZATION_FAILED));
            return;
        }
        CompletableFuture<ByteBuffer> response;
        try {
            response = shares.get().handleState(versions.key(), call.version(), request.body());
        } catch (MlogException unavailable) {
            call.reply(rejection(request, Errors.COORDINATOR_NOT_AVAILABLE));
            return;
        }
        var _ =
                response.whenComplete((body, failure) ->
                        call.guard(() -> {
                            if (failure != null) {
                                throw new IllegalStateException(
                                        "the share coordinator failed", failure);
                            }
                            call.replyBody(body);
                        }));
    }

    private static ApiMessage rejection(Request request, Errors error) {
        return request.parsed().getErrorResponse(error.exception()).data();
    }
}
