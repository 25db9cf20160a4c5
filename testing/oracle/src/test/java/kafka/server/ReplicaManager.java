package kafka.server;

import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.ProduceResponse.PartitionResponse;
import org.apache.kafka.server.common.RequestLocal;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.UnifiedLog;
import scala.Function1;
import scala.Option;

/**
 * Stands in for Kafka's replicas. The methods named {@code $default$} are how Scala asks for
 * arguments that a call leaves out.
 *
 * @param log what the coordinator loads
 * @param appends takes each batch, with the way to tell its outcome later
 */
public record ReplicaManager(UnifiedLog log, BiConsumer<MemoryRecords, Consumer<Errors>> appends) {
    private static final LogConfig CONFIG = new LogConfig(Map.of());

    public void appendRecords(
            long timeoutMs,
            short acks,
            boolean internal,
            AppendOrigin origin,
            scala.collection.Map<TopicIdPartition, MemoryRecords> batches,
            Function1<Map<TopicIdPartition, PartitionResponse>, ?> answer,
            Function1<?, ?> statistics,
            RequestLocal local,
            scala.collection.Map<?, ?> guards,
            short version) {
        var batch = batches.head();
        appends.accept(
                batch._2(),
                error -> answer.apply(Map.of(batch._1(), new PartitionResponse(error))));
    }

    public Function1<?, ?> appendRecords$default$7() {
        return statistics -> statistics;
    }

    public scala.collection.Map<?, ?> appendRecords$default$9() {
        return new scala.collection.mutable.HashMap<>();
    }

    public short appendRecords$default$10() {
        return 0;
    }

    public TopicIdPartition topicIdPartition(TopicPartition partition) {
        return new TopicIdPartition(Uuid.ONE_UUID, partition);
    }

    public Option<UnifiedLog> getLog(TopicPartition partition) {
        return Option.apply(log);
    }

    public Option<LogConfig> getLogConfig(TopicPartition partition) {
        return Option.apply(CONFIG);
    }

    public Option<Long> getLogEndOffset(TopicPartition partition) {
        return Option.apply((long) log.records().size());
    }
}
