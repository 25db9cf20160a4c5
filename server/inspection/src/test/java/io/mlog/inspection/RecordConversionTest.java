package io.mlog.inspection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.core.access.UserGroups;
import io.mlog.model.MlogException;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.DecodeRecords;
import io.mlog.protocol.FetchedRecord;
import io.mlog.services.memory.MemoryKind;
import io.mlog.services.runtime.Turns;
import io.mlog.services.schemas.SchemaService;
import io.mlog.services.security.Caller;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** A record's schema ID is the size of its JSON. */
final class RecordConversionTest implements SchemaService {
    @AutoClose private final InspectedBroker broker = new InspectedBroker(this);
    private final List<String> topics = new ArrayList<>();
    private CompletableFuture<Void> registry = CompletableFuture.completedFuture(null);

    @Test
    void aResponseHasOnlyTheRecordsThatFit() {
        assertThat(decode("a", OptionalInt.of(100), 100, 1).join().records()).hasSize(1);
        assertThat(decode("a", OptionalInt.of(100), 101, 1).join().records()).isEmpty();
        assertThat(decode("a", OptionalInt.empty(), MAX_CONVERTED_BYTES, 1).join().records())
                .hasSize(1);
    }

    @Test
    void anotherTopicIsAdmittedToAFullQueueAndOvertakesIt() {
        registry = new CompletableFuture<>();
        List<CompletableFuture<?>> all = new ArrayList<>();
        assertThatThrownBy(() ->
                        IntStream.range(0, 1000)
                                .forEach(_ -> all.add(decode("busy", OptionalInt.empty(), 1))))
                .isInstanceOf(MlogException.class);
        all.add(decode("other", OptionalInt.empty(), 1));

        registry.complete(null);
        all.forEach(CompletableFuture::join);

        assertThat(topics.indexOf("other")).isOne();
    }

    private CompletableFuture<DecodeRecords.Response> decode(
            String topic, OptionalInt maxBytes, int... sizes) {
        List<FetchedRecord> records =
                IntStream.of(sizes)
                        .mapToObj(size ->
                                new FetchedRecord(
                                        0,
                                        0,
                                        null,
                                        Bytes.of(ByteBuffer.allocate(5).putInt(1, size).array()),
                                        List.of()))
                        .toList();
        return broker.inspections.decode(
                new DecodeRecords.Request(topic, records, maxBytes), Caller.UNRESTRICTED);
    }

    /** The first request uses up its turn. */
    @Override
    public Decoder decoder(String topic, Caller caller) {
        if (topics.isEmpty()) {
            registry.thenRunAsync(
                            () -> {},
                            CompletableFuture.delayedExecutor(
                                    2 * Turns.TURN_MS, TimeUnit.MILLISECONDS))
                    .join();
        }
        topics.add(topic);
        return (_, _, bytes, maxBytes) -> {
            assertThat(broker.memory.usedBytes(MemoryKind.WORK))
                    .as("counted before it is built")
                    .isGreaterThan(maxBytes);
            if (bytes.getInt(1) > maxBytes) {
                throw new NeedsMoreRoom();
            }
            return Optional.of(new Decoded(OptionalInt.empty(), new byte[bytes.getInt(1)], null));
        };
    }

    @Override
    public Encoder encoder(
            String topic, OptionalInt schemaId, Optional<String> message, Caller caller) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Response> call(Request request) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Response> forwarded(Request request, UserGroups user, String host) {
        throw new UnsupportedOperationException();
    }
}
