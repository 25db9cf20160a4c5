package io.mlog.oracle;

import io.mlog.core.transaction.TransactionVersion;
import io.mlog.core.transaction.TransactionalProducer;
import io.mlog.model.TopicPartition;
import java.util.List;

/** What happens to a coordinator. */
sealed interface Event {
    /** An event that a producer waits for an answer to. */
    sealed interface Request extends Event {
        TransactionalProducer asker();

        default String id() {
            return asker().transactionalId();
        }
    }

    record Init(TransactionalProducer asker, int timeoutMs) implements Request {}

    record Add(
            TransactionalProducer asker,
            List<TopicPartition> partitions,
            TransactionVersion version)
            implements Request {}

    record Verify(TransactionalProducer asker, TopicPartition partition) implements Request {}

    record End(TransactionalProducer asker, boolean commit, TransactionVersion version)
            implements Request {}

    /** The pending batch with the records of these ids is committed, or its append has failed. */
    record Settle(List<String> ids, boolean committed) implements Event {}

    /** The markers that are due are written, and a COMPLETE that failed is appended again. */
    record WriteMarkers() implements Event {}

    record AbortTimedOut() implements Event {}

    record Expire() implements Event {}

    /** The first event of each coordinator: it reads its log. */
    record Load() implements Event {}
}
