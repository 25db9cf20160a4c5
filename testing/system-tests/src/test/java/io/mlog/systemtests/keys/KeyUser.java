package io.mlog.systemtests.keys;

import static io.mlog.systemtests.keys.KeyHistory.ABSENT;

import io.mlog.admin.Inspector;
import io.mlog.client.AdminClient;
import io.mlog.client.ConnectionConfig;
import io.mlog.client.KeyClient;
import io.mlog.client.ProducerClient;
import io.mlog.model.Acks;
import io.mlog.model.ErrorCode;
import io.mlog.model.HostPort;
import io.mlog.model.MlogException;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.LookUpKey;
import io.mlog.protocol.NewRecord;
import io.mlog.protocol.ProduceBatch;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.keys.KeyHistory.Outcome.Read;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.jspecify.annotations.Nullable;

/** One way to read and write the key. An exception means that the outcome is unknown. */
interface KeyUser extends AutoCloseable {
    Bytes KEY = Bytes.utf8("the key");

    Read read();

    /** Returns the offset; empty if the condition has failed. */
    OptionalLong write(NewRecord record) throws ExecutionException, InterruptedException;

    @Override
    void close();

    private static Read found(long offset, @Nullable Bytes value) {
        return value == null ? new Read(ABSENT, 0) : new Read(offset, Long.parseLong(value.utf8()));
    }

    private static Read latest(KeyClient keys, String topic) {
        return keys.latest(topic, KEY)
                .map(record -> found(record.offset(), record.value()))
                .orElse(new Read(ABSENT, 0));
    }

    private static OptionalLong conflict(Throwable failure) throws ExecutionException {
        if (failure instanceof MlogException error && error.code() == ErrorCode.CONDITION_FAILED) {
            return OptionalLong.empty();
        }
        throw new ExecutionException(failure);
    }

    /** mlog's Java clients, which find the leader and retry. */
    record OfMlog(String topic, KeyClient keys, ProducerClient producer) implements KeyUser {
        OfMlog(String topic, String[] addresses) {
            this(topic, KeyClient.connect(addresses), ProducerClient.connect(addresses));
        }

        @Override
        public Read read() {
            return latest(keys, topic);
        }

        @Override
        public OptionalLong write(NewRecord record)
                throws ExecutionException, InterruptedException {
            try {
                return OptionalLong.of(producer.send(topic, record).get().offset());
            } catch (ExecutionException e) {
                return conflict(MlogException.causeOf(e));
            }
        }

        @Override
        public void close() {
            producer.close(Duration.ZERO);
            keys.close();
        }
    }

    /** Kafka's producer, which has only the record's headers. */
    record OfKafka(String topic, KeyClient keys, KafkaProducer<byte[], byte[]> producer)
            implements KeyUser {
        OfKafka(String topic, String[] addresses) {
            this(
                    topic,
                    KeyClient.connect(addresses),
                    KafkaClients.producer(
                            String.join(",", addresses),
                            Map.of("linger.ms", 0, "request.timeout.ms", 3000)));
        }

        @Override
        public Read read() {
            return latest(keys, topic);
        }

        @Override
        public OptionalLong write(NewRecord record)
                throws ExecutionException, InterruptedException {
            Bytes value = record.value();
            var sent =
                    new ProducerRecord<>(
                            topic, KEY.toByteArray(), value == null ? null : value.toByteArray());
            record.headers()
                    .forEach(each ->
                            sent.headers()
                                    .add(
                                            each.key(),
                                            Objects.requireNonNull(each.value()).toByteArray()));
            try {
                return OptionalLong.of(producer.send(sent).get().offset());
            } catch (ExecutionException e) {
                if (e.getCause() instanceof InvalidRecordException) {
                    return OptionalLong.empty();
                }
                throw e;
            }
        }

        @Override
        public void close() {
            producer.close(Duration.ZERO);
            keys.close();
        }
    }

    /** Sends each request once to one broker, also after that broker has lost its leadership. */
    record OfBroker(String topic, HostPort broker, AdminClient admin) implements KeyUser {
        private static final int TIMEOUT_MS = 1000;

        OfBroker(String topic, HostPort broker) {
            this(
                    topic,
                    broker,
                    AdminClient.connect(
                            ConnectionConfig.builder()
                                    .addresses(List.of(broker))
                                    .requestTimeout(Duration.ofMillis(TIMEOUT_MS))
                                    .build()));
        }

        @Override
        public Read read() {
            var request =
                    new LookUpKey.Request(
                            topic, OptionalInt.empty(), Optional.of(KEY), Optional.empty());
            return new Inspector(admin)
                    .query(broker, request).records().stream()
                            .map(record -> found(record.offset(), record.value()))
                            .findFirst()
                            .orElse(new Read(ABSENT, 0));
        }

        @Override
        public OptionalLong write(NewRecord record) throws ExecutionException {
            var request =
                    new ProduceBatch.Request(
                            topic,
                            List.of(record),
                            OptionalInt.empty(),
                            Acks.ALL,
                            Optional.empty(),
                            TIMEOUT_MS,
                            Optional.empty());
            try {
                return OptionalLong.of(new Inspector(admin).query(broker, request).baseOffset());
            } catch (MlogException e) {
                return conflict(e);
            }
        }

        @Override
        public void close() {
            admin.close();
        }
    }
}
