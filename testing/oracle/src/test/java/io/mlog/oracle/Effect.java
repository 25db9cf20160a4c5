package io.mlog.oracle;

import io.mlog.core.transaction.Transaction;
import io.mlog.core.transaction.TransactionRecords;
import io.mlog.model.TopicPartition;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.coordinator.transaction.TransactionLog;
import org.jspecify.annotations.Nullable;

/** What a coordinator is seen to do. */
sealed interface Effect {
    /** What must be equal on both sides. */
    default Object meaning() {
        return this;
    }

    /** Producer id and epoch are -1 where the protocol's answer has none. */
    record Answer(Event.Request request, Errors error, long producerId, short epoch)
            implements Effect {
        Answer(Event.Request request, Errors error) {
            this(request, error, -1, (short) -1);
        }

        @Override
        public String toString() {
            return error + " " + producerId + "/" + epoch;
        }
    }

    /** A record of the log. */
    record Append(ByteBuffer key, @Nullable ByteBuffer value) implements Effect {
        static Append of(String id, @Nullable Transaction next) {
            return new Append(
                    TransactionRecords.key(id),
                    next == null ? null : TransactionRecords.value(next));
        }

        /** What each of the two codecs reads. Bytes may differ: Kafka does not sort partitions. */
        @Override
        public Object meaning() {
            var kafkas =
                    TransactionLog.read(key.duplicate(), value == null ? null : value.duplicate());
            return List.of(key, kafkas, transaction());
        }

        String id() {
            return TransactionRecords.id(key).orElseThrow();
        }

        Optional<Transaction> transaction() {
            return Optional.ofNullable(value)
                    .map(bytes -> TransactionRecords.transaction(id(), bytes));
        }

        @Override
        public String toString() {
            return transaction().map(Transaction::toString).orElse("tombstone of " + id());
        }
    }

    record Markers(
            long producerId,
            short epoch,
            boolean commit,
            int version,
            List<TopicPartition> partitions)
            implements Effect {}
}
