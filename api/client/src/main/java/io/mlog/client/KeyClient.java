package io.mlog.client;

import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.LookUpKey;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Reads topics by key. A topic needs the config {@code key.index}. Thread-safe.
 *
 * <p>A result has only committed records, and reflects every write that was acknowledged before the
 * call. Methods block for at most the request timeout. Streams read one page at a time while they
 * are consumed, and need not be closed.
 *
 * <p>Methods and streams throw {@link MlogException}. The code is INVALID_CONFIG if the topic has
 * no index, and OFFSET_NOT_AVAILABLE if the index stayed incomplete. A method without a partition
 * fails with MISPLACED_KEYS if a key of the topic can be in several partitions.
 *
 * <pre>{@code
 * try (KeyClient keys = KeyClient.connect("127.0.0.1:9094")) {
 *     keys.latest("accounts", "ann").ifPresent(record -> System.out.println(record.value().utf8()));
 * }
 * }</pre>
 */
public final class KeyClient implements AutoCloseable {
    private static final int PAGE_RECORDS = 1000;

    private final AdminClient admin;

    private KeyClient(AdminClient admin) {
        this.admin = admin;
    }

    /**
     * Creates a client with the defaults of {@link ConnectionConfig}.
     *
     * @param addresses one or more bootstrap brokers, each as {@code HOST[:PORT]}
     */
    public static KeyClient connect(String... addresses) {
        return new KeyClient(AdminClient.connect(addresses));
    }

    /** Creates a client. It connects on the first request. */
    public static KeyClient connect(ConnectionConfig config) {
        return new KeyClient(AdminClient.connect(config));
    }

    /**
     * Creates a client that uses the connections of another, and closes that client at its end.
     *
     * @hidden For mlog's own modules.
     */
    public static KeyClient using(AdminClient admin) {
        return new KeyClient(admin);
    }

    /** As {@link #latest(String, Bytes)}, for a key in UTF-8. */
    public Optional<ConsumedRecord> latest(String topic, String key) {
        return latest(topic, Bytes.utf8(key));
    }

    /** The last record of a key; empty if the key has none, or was deleted with a tombstone. */
    public Optional<ConsumedRecord> latest(String topic, Bytes key) {
        return latest(topic, OptionalInt.empty(), key);
    }

    /** As {@link #latest(String, Bytes)}, in one partition. */
    public Optional<ConsumedRecord> latest(TopicPartition partition, Bytes key) {
        return latest(partition.topic(), OptionalInt.of(partition.partition()), key);
    }

    /** As {@link #history(String, Bytes, long)}, for a key in UTF-8. */
    public Stream<ConsumedRecord> history(String topic, String key, long fromOffset) {
        return history(topic, Bytes.utf8(key), fromOffset);
    }

    /**
     * The retained records of a key, oldest first, including tombstones.
     *
     * @param fromOffset the first offset of interest; 0 for the whole history
     */
    public Stream<ConsumedRecord> history(String topic, Bytes key, long fromOffset) {
        return pages(topic, OptionalInt.empty(), Optional.of(key), fromOffset, 0);
    }

    /** As {@link #history(String, Bytes, long)}, in one partition. */
    public Stream<ConsumedRecord> history(TopicPartition partition, Bytes key, long fromOffset) {
        return pages(
                partition.topic(),
                OptionalInt.of(partition.partition()),
                Optional.of(key),
                fromOffset,
                0);
    }

    /**
     * The last record of every key that is not deleted, partition by partition. A key that is
     * written meanwhile can appear twice, and its later record is then the newer one.
     */
    public Stream<ConsumedRecord> currentValues(String topic) {
        // Only a request without a partition fails if the topic has misplaced records.
        var _ = latest(topic, Bytes.EMPTY);
        int partitions = admin.describeTopic(topic).partitions().size();
        return pages(topic, OptionalInt.of(0), Optional.empty(), 0, partitions);
    }

    /** As {@link #currentValues(String)}, in one partition and in the order of the offsets. */
    public Stream<ConsumedRecord> currentValues(TopicPartition partition) {
        return pages(
                partition.topic(), OptionalInt.of(partition.partition()), Optional.empty(), 0, 0);
    }

    private Optional<ConsumedRecord> latest(String topic, OptionalInt partition, Bytes key) {
        var request = new LookUpKey.Request(topic, partition, Optional.of(key), Optional.empty());
        return records(topic, send(request)).filter(record -> record.value() != null).findFirst();
    }

    /**
     * Continues with the following partitions below {@code endPartition}. A stream for each
     * partition would be simpler, but an iterator would then buffer a whole partition.
     */
    private Stream<ConsumedRecord> pages(
            String topic,
            OptionalInt partition,
            Optional<Bytes> key,
            long fromOffset,
            int endPartition) {
        var first = Optional.of(new LookUpKey.Page(fromOffset, OptionalLong.empty(), PAGE_RECORDS));
        Function<LookUpKey.Response, Optional<LookUpKey.Response>> following =
                page -> {
                    int next = page.partition() + (page.next().isPresent() ? 0 : 1);
                    if (page.next().isEmpty() && next >= endPartition) {
                        return Optional.empty();
                    }
                    Optional<LookUpKey.Page> range = page.next().or(() -> first);
                    return Optional.of(
                            send(new LookUpKey.Request(topic, OptionalInt.of(next), key, range)));
                };
        return Stream.iterate(
                        Optional.of(send(new LookUpKey.Request(topic, partition, key, first))),
                        Optional::isPresent,
                        page -> page.flatMap(following))
                .flatMap(page -> records(topic, page.orElseThrow()));
    }

    private LookUpKey.Response send(LookUpKey.Request request) {
        return admin.caller().await(admin.records().lookUp(request));
    }

    private static Stream<ConsumedRecord> records(String topic, LookUpKey.Response response) {
        var partition = new TopicPartition(topic, response.partition());
        return response.records().stream().map(record -> ConsumedRecord.of(partition, record));
    }

    /** Closes this client's connections and stops its thread. Idempotent. */
    @Override
    public void close() {
        admin.close();
    }
}
