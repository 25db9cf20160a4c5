package io.mlog.services.topics;

import io.mlog.core.kept.KeptHoldings;
import io.mlog.core.metadata.image.KeptTopic;
import java.util.concurrent.CompletableFuture;

/** The files of kept entries, on this broker and in the cluster. Any thread; does not block. */
public interface KeptData {
    KeptFiles local();

    /** Queries every broker. The future fails if too many requests are waiting. */
    CompletableFuture<KeptHoldings> survey(KeptTopic entry);
}
