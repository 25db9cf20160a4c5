package io.mlog.rpc;

import io.mlog.protocol.RpcRequest;
import io.mlog.protocol.RpcResponse;
import io.mlog.services.security.Caller;
import java.util.concurrent.CompletableFuture;

/** Serves the requests about links. Any thread; does not block. */
public interface LinkService {
    /** Throws, or fails the future, with {@link io.mlog.model.MlogException}. */
    <R extends RpcResponse> CompletableFuture<R> serve(RpcRequest<R> request, Caller caller);
}
