package io.mlog.broker.net;

import io.mlog.kafka.api.KafkaConnection;
import io.mlog.kafka.api.KafkaReply;
import io.mlog.services.records.WaitingFetch;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/** Answers Kafka requests, by the contract of {@link io.mlog.kafka.KafkaApi}. */
@FunctionalInterface
public interface KafkaService {
    /** Takes one request; runs on the event loop of the connection and does not block. */
    WaitingFetch handle(ByteBuffer request, KafkaConnection connection, Consumer<KafkaReply> reply);

    /** Refuses a request of which only the beginning is there; replies before it returns. */
    default void reject(
            ByteBuffer beginning,
            String why,
            KafkaConnection connection,
            Consumer<KafkaReply> reply) {
        reply.accept(new KafkaReply.Close("Unknown", why));
    }
}
