package io.mlog.rpc;

import io.mlog.protocol.RpcRequest;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;

/** The handler of each request class. Filled while the RPC is built, then read by any thread. */
final class RequestHandlers {
    private final Map<Class<?>, BiConsumer<RpcRequest<?>, Call>> byRequest = new HashMap<>();

    /** Registers {@code handler} for all requests of a class. */
    <T extends RpcRequest<?>> RequestHandlers on(Class<T> request, BiConsumer<T, Call> handler) {
        byRequest.put(request, (each, call) -> handler.accept(request.cast(each), call));
        return this;
    }

    /** Passes a request to its handler, which must exist. */
    void serve(RpcRequest<?> request, Call call) {
        BiConsumer<RpcRequest<?>, Call> handler = byRequest.get(request.getClass());
        if (handler == null) {
            throw new IllegalStateException("no handler for " + request.type());
        }
        handler.accept(request, call);
    }

    /** Whether there is a handler for requests of this class. */
    boolean serves(Class<?> request) {
        return byRequest.containsKey(request);
    }
}
