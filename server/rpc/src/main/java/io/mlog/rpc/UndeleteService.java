package io.mlog.rpc;

import io.mlog.protocol.ChangeKeptFiles;
import io.mlog.protocol.DiscardDeletedTopics;
import io.mlog.protocol.ListDeletedTopics;
import io.mlog.protocol.ReadKeptFiles;
import io.mlog.protocol.SurveyKeptFiles;
import io.mlog.protocol.UndeleteTopic;
import io.mlog.services.security.Caller;
import java.util.concurrent.CompletableFuture;

/**
 * Serves the requests about kept data. Any thread; does not block. The methods throw, or fail their
 * futures, with {@link io.mlog.model.MlogException}.
 *
 * <p>{@link RpcAccess} has checked the names in a request. The service checks the other names that
 * are involved, and writes the audit lines.
 */
public interface UndeleteService {
    CompletableFuture<ListDeletedTopics.Response> list(
            ListDeletedTopics.Request request, Caller caller);

    CompletableFuture<UndeleteTopic.Response> undelete(
            UndeleteTopic.Request request, Caller caller);

    CompletableFuture<DiscardDeletedTopics.Response> discard(
            DiscardDeletedTopics.Request request, Caller caller);

    CompletableFuture<SurveyKeptFiles.Response> survey(SurveyKeptFiles.Request request);

    CompletableFuture<ReadKeptFiles.Response> read(ReadKeptFiles.Request request);

    CompletableFuture<ChangeKeptFiles.Response> change(ChangeKeptFiles.Request request);
}
