package io.mlog.rpc;

import io.mlog.protocol.CallSchemaRegistry;
import io.mlog.protocol.RpcResponse;
import io.mlog.services.RegistryApi;
import io.mlog.services.SchemaService;
import java.util.Locale;

/** CallSchemaRegistry. */
record SchemaHandler(SchemaService schemas) {
    /** A longer response is encoded outside the heap. */
    private static final int SMALL_CHARS = 8 << 10;

    void addTo(RequestHandlers requests) {
        requests.on(CallSchemaRegistry.Request.class, this::call);
    }

    private void call(CallSchemaRegistry.Request request, Call call) {
        RegistryApi.Request rest =
                new RegistryApi.Request(
                        request.method().toUpperCase(Locale.ROOT),
                        request.uri(),
                        request.body(),
                        call.caller(),
                        call.host());
        call.continueWhenDone(
                request.onBehalfOf()
                        .map(other -> schemas.forwarded(rest, other.principal(), other.host()))
                        .orElseGet(() -> schemas.call(rest)),
                done -> {
                    RpcResponse response =
                            new CallSchemaRegistry.Response(done.status(), done.body());
                    if (done.body().length() <= SMALL_CHARS) {
                        call.answer(response);
                    } else {
                        call.answerIfRoom(response);
                    }
                });
    }
}
