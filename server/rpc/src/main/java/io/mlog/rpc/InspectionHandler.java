package io.mlog.rpc;

import io.mlog.inspection.Inspections;
import io.mlog.protocol.DecodeRecords;
import io.mlog.protocol.DescribeLag;
import io.mlog.protocol.DescribeLoad;
import io.mlog.protocol.DescribeVolume;
import io.mlog.protocol.Diagnose;
import io.mlog.protocol.EncodeValues;
import io.mlog.protocol.ListClients;
import io.mlog.protocol.ListFindings;
import io.mlog.protocol.PreviewChanges;
import io.mlog.protocol.RpcResponse;
import io.mlog.protocol.Search;
import io.mlog.services.security.Caller;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;

/**
 * Search, DecodeRecords, EncodeValues, DescribeVolume, DescribeLag, DescribeLoad, ListFindings,
 * Diagnose, ListClients and PreviewChanges.
 */
record InspectionHandler(Inspections inspections) {
    void addTo(RequestHandlers requests) {
        requests.on(Search.Request.class, answerLarge(inspections::search))
                .on(DecodeRecords.Request.class, answerLarge(inspections::decode))
                .on(EncodeValues.Request.class, answerLarge(inspections::encode))
                .on(
                        DescribeVolume.Request.class,
                        answer((request, _) -> inspections.volume(request)))
                .on(PreviewChanges.Request.class, answerLarge(inspections::preview))
                .on(DescribeLag.Request.class, answer(inspections::lag))
                .on(DescribeLoad.Request.class, answer((_, caller) -> inspections.load(caller)))
                .on(ListClients.Request.class, answerLarge(inspections::clients))
                .on(Diagnose.Request.class, answer(inspections::diagnose))
                .on(ListFindings.Request.class, answer(inspections::findings));
    }

    /**
     * The thread that has built a result also encodes it, so that results cannot pile up on the
     * heap.
     */
    private static <T> BiConsumer<T, Call> answerLarge(
            BiFunction<T, Caller, CompletableFuture<? extends RpcResponse>> work) {
        return (request, call) -> {
            var _ =
                    work.apply(request, call.caller())
                            .thenAccept(call::answerIfRoom)
                            .exceptionally(failure -> {
                                call.fail(failure);
                                return null;
                            });
        };
    }

    private static <T> BiConsumer<T, Call> answer(
            BiFunction<T, Caller, CompletableFuture<? extends RpcResponse>> work) {
        return (request, call) ->
                call.answerWhenDone(work.apply(request, call.caller()), response -> response);
    }
}
