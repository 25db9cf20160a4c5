package io.mlog.systemtests.conditions;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.model.AppendHeaders;
import io.mlog.systemtests.harness.KafkaClients;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.errors.RetriableException;
import org.jspecify.annotations.Nullable;

/** Writes one record at a time, and repeats it until its outcome is known. One thread. */
interface CheckedWriter extends AutoCloseable {
    /** Returns false if the condition has failed. */
    boolean write(Write write) throws Exception;

    @Override
    void close();

    /** A record, with the values of its two headers. */
    record Write(
            String topic,
            String key,
            String value,
            @Nullable String condition,
            @Nullable String id) {
        ProducerRecord<byte[], byte[]> forKafka() {
            var record = new ProducerRecord<>(topic, key.getBytes(UTF_8), value.getBytes(UTF_8));
            if (condition != null) {
                record.headers().add(AppendHeaders.IF_OFFSET, condition.getBytes(UTF_8));
            }
            if (id != null) {
                record.headers().add(AppendHeaders.ID, id.getBytes(UTF_8));
            }
            return record;
        }
    }

    /** Kafka's Java producer. */
    record Kafka(KafkaProducer<byte[], byte[]> producer) implements CheckedWriter {
        /** Without idempotence, only the ID protects a record that this class repeats. */
        Kafka(String addresses, boolean idempotent) {
            this(
                    KafkaClients.producer(
                            addresses,
                            Map.of(
                                    "enable.idempotence",
                                    idempotent,
                                    "retries",
                                    idempotent ? Integer.MAX_VALUE : 0,
                                    "linger.ms",
                                    0,
                                    "buffer.memory",
                                    1 << 20,
                                    "reconnect.backoff.max.ms",
                                    200)));
        }

        @Override
        public boolean write(Write write) throws InterruptedException, ExecutionException {
            while (true) {
                try {
                    producer.send(write.forKafka()).get();
                    return true;
                } catch (ExecutionException e) {
                    if (e.getCause() instanceof InvalidRecordException rejection
                            && String.valueOf(rejection.getMessage()).contains("its condition")) {
                        return false;
                    } else if (!(e.getCause() instanceof RetriableException)) {
                        throw e;
                    }
                }
            }
        }

        @Override
        public void close() {
            producer.close();
        }
    }
}
