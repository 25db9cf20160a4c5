package io.mlog.rpc;

import io.mlog.core.access.UserGroups;
import io.mlog.protocol.CallSchemaRegistry;
import io.mlog.protocol.ForwardSchemaChange;
import io.mlog.protocol.RpcResponse;
import io.mlog.services.schemas.RegistryApi;
import io.mlog.services.schemas.SchemaService;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiFunction;

/** CallSchemaRegistry and ForwardSchemaChange. */
record SchemaHandler(SchemaService schemas) {
    /** A longer response is encoded outside the heap. */
    private static final int SMALL_CHARS = 8 << 10;

    void addTo(RequestHandlers requests) {
        requests.on(
                        CallSchemaRegistry.Request.class,
                        (request, call) ->
                                call(request, List.of(), call, CallSchemaRegistry.Response::new))
                .on(
                        ForwardSchemaChange.Request.class,
                        (request, call) ->
                                call(
                                        new CallSchemaRegistry.Request(
                                                request.method(),
                                                request.uri(),
                                                request.body(),
                                                Optional.of(request.onBehalfOf())),
                                        request.groups(),
                                        call,
                                        ForwardSchemaChange.Response::new));
    }

    private void call(
            CallSchemaRegistry.Request request,
            List<String> groups,
            Call call,
            BiFunction<Integer, String, RpcResponse> responses) {
        RegistryApi.Request rest =
                new RegistryApi.Request(
                        request.method().toUpperCase(Locale.ROOT),
                        request.uri(),
                        request.body(),
                        call.caller(),
                        call.host());
        call.continueWhenDone(
                request.onBehalfOf()
                        .map(other ->
                                schemas.forwarded(
                                        rest,
                                        UserGroups.of(other.principal(), groups),
                                        other.host()))
                        .orElseGet(() -> schemas.call(rest)),
                done -> {
                    RpcResponse response = responses.apply(done.status(), done.body());
                    if (done.body().length() <= SMALL_CHARS) {
                        call.answer(response);
                    } else {
                        call.answerIfRoom(response);
                    }
                });
    }
}
