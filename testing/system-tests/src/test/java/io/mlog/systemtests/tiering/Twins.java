package io.mlog.systemtests.tiering;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.systemtests.harness.KafkaClients;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * Writes the same records at the same offsets to several topics. Two transactions always overlap,
 * so each upload ends inside one of them. Keys begin with "aborted" or "kept".
 */
final class Twins implements AutoCloseable {
    /** The records are later than all markers, whose timestamps differ between the topics. */
    final long firstMs = System.currentTimeMillis() + 1_800_000;

    private final List<TieredTopic> topics;
    private final int recordBytes;
    private final KafkaProducer<byte[], byte[]> plain;
    private final List<KafkaProducer<byte[], byte[]>> transactional;
    private final Random random = new Random(37);
    private final long firstOffset;
    private int written;
    private int rounds;

    Twins(String addresses, List<TieredTopic> topics, int recordBytes) throws Exception {
        this.topics = topics;
        this.firstOffset = topics.getFirst().end();
        this.recordBytes = recordBytes;
        this.plain = KafkaClients.producer(addresses, Map.of("compression.type", "gzip"));
        this.transactional = List.of(producer(addresses, "even"), producer(addresses, "odd"));
    }

    private KafkaProducer<byte[], byte[]> producer(String addresses, String id) {
        var producer =
                KafkaClients.producer(
                        addresses,
                        Map.of(
                                "transactional.id",
                                topics.getFirst().name() + id,
                                "transaction.timeout.ms",
                                600_000,
                                "retry.backoff.ms",
                                10));
        producer.initTransactions();
        return producer;
    }

    /** Begins a transaction, and ends the one of the round before. */
    void round(int records) throws Exception {
        transactional.get(rounds % 2).beginTransaction();
        write(rounds, records);
        write(plain, "kept", records);
        finish(records);
        rounds++;
    }

    /** Ends the last transaction that a completed round has begun. */
    void finish(int records) throws Exception {
        int round = rounds - 1;
        if (round < 0) {
            return;
        }
        write(round, records);
        if (isAborted(round)) {
            transactional.get(round % 2).abortTransaction();
        } else {
            transactional.get(round % 2).commitTransaction();
        }
        // The markers are written after the response, and must precede the next records.
        for (TieredTopic topic : topics) {
            topic.await(
                    "the marker is written",
                    () -> topic.end() == firstOffset + written + round + 1);
        }
    }

    /** The number of records, which does not include markers. */
    int written() {
        return written;
    }

    private static boolean isAborted(int round) {
        return round % 3 != 1;
    }

    private void write(int round, int records) throws Exception {
        write(transactional.get(round % 2), isAborted(round) ? "aborted" : "kept", records);
    }

    private void write(KafkaProducer<byte[], byte[]> producer, String kind, int records) {
        for (int i = 0; i < records; i++, written++) {
            // Timestamps rise on the whole, but neighbours are in any order.
            long timestampMs = firstMs + 10L * written + random.nextInt(500);
            byte[] key = (kind + "-" + written).getBytes(UTF_8);
            byte[] value = new byte[recordBytes];
            for (int at = 0; at < value.length; at++) {
                value[at] = (byte) ('a' + random.nextInt(26));
            }
            topics.forEach(topic ->
                    producer.send(new ProducerRecord<>(topic.name(), 0, timestampMs, key, value)));
        }
        producer.flush();
    }

    /** Appends one record outside any transaction, with the timestamp of the first. */
    void appendOldest() throws Exception {
        for (TieredTopic topic : topics) {
            plain.send(
                            new ProducerRecord<>(
                                    topic.name(),
                                    0,
                                    firstMs,
                                    "kept-last".getBytes(UTF_8),
                                    new byte[] {'z'}))
                    .get();
        }
        written++;
    }

    @Override
    public void close() {
        plain.close();
        transactional.forEach(KafkaProducer::close);
    }
}
