package io.mlog.inspection;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.fixtures.Unused;
import io.mlog.model.ErrorCode;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.DataFormat;
import io.mlog.protocol.RecordFilter;
import io.mlog.protocol.Refusal;
import io.mlog.protocol.Search;
import io.mlog.records.LogRecord;
import io.mlog.services.schemas.SchemaService;
import io.mlog.services.security.Caller;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Searches for a key in a topic with an index. The key is in both partitions. */
final class KeySearchTest {
    private static final Map<String, String> INDEXED =
            Map.of("key.partitioner", "murmur2", "key.index", "true");
    private static final RecordFilter ANN = RecordFilter.ofKey(Bytes.utf8("ann"));

    @AutoClose private final InspectedBroker broker = new InspectedBroker(withoutSchemas());
    private final List<MemoryLog> logs =
            List.of(broker.addPartition("accounts"), broker.addPartition("accounts"));
    private final List<String> written = new ArrayList<>();

    @BeforeEach
    void write() {
        broker.topics.metadataVersion = MetadataLevel.KEYED_TOPICS;
        broker.topics.byName.compute("accounts", (_, topic) -> topic.withConfigs(INDEXED));
        for (int i = 0; i < 120; i++) {
            String key = i % 3 == 0 ? "ann" : "bob";
            logs.get(i % 2).append(i, key, List.of("event " + i));
            broker.keys.add(
                    new TopicPartition("accounts", i % 2),
                    new LogRecord(
                            i / 2, i, UTF_8.encode(key), UTF_8.encode("event " + i), List.of()));
            if (key.equals("ann")) {
                written.add("event " + i);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theIndexGivesTheMatchesOfAllPartitionsInTimeOrderWithoutAScan(boolean oldestFirst) {
        logs.forEach(log -> log.readError = ErrorCode.STORAGE_ERROR);
        assertThat(search(ANN, oldestFirst)).isEqualTo(oldestFirst ? written : written.reversed());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aScanTakesOverWhereTheIndexBecomesIncomplete(boolean oldestFirst) {
        for (int pages = 0; pages < 12; pages++) {
            broker.keys.readsLeft.set(pages);
            assertThat(search(ANN, oldestFirst))
                    .as("after %s pages", pages)
                    .isEqualTo(oldestFirst ? written : written.reversed());
        }
    }

    @Test
    void aSearchDoesNotWaitForAnIndexThatIsBeingBuilt() {
        broker.keys.complete = false;
        assertThat(search(ANN, true)).isEqualTo(written);
        assertThat(broker.keys.readsLeft).hasValue(Integer.MAX_VALUE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aDecodingSearchScansOnlyIfAKeyMayHaveASchema(boolean schemaKeys) {
        broker.keys.schemaKeys = schemaKeys;
        logs.getFirst().append(200, "ann", List.of("not in the index"));
        assertThat(search(ANN.decoding(), true).contains("not in the index")).isEqualTo(schemaKeys);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theOtherConditionsStillApply(boolean oldestFirst) {
        assertThat(search(filter("ann", "event 11", DataFormat.AUTO), oldestFirst))
                .containsExactlyInAnyOrder("event 111", "event 114", "event 117");
    }

    @Test
    void aKeyInAnotherFormatIsFoundAlthoughTheIndexHasOnlyItsBytes() {
        logs.getFirst().append(200, "\0\0\0\7", List.of("binary"));
        assertThat(search(filter("7", "binary", DataFormat.INTEGER), true))
                .containsExactly("binary");
    }

    @Test
    void aFilteredFetchStillReportsDeletedOffsets() {
        logs.getFirst().startOffset = 10;
        var request =
                new Search.Request(
                        "accounts",
                        ANN,
                        List.of(new Search.Span(0, 5, 60, OptionalLong.empty())),
                        7,
                        OptionalInt.empty(),
                        true,
                        List.of(),
                        OptionalInt.of(1000));
        Search.Response response = broker.inspections.search(request, Caller.UNRESTRICTED).join();
        assertThat(response.matches()).isEmpty();
        assertThat(response.rest().getFirst().error().map(Refusal::code))
                .contains(ErrorCode.OFFSET_OUT_OF_RANGE);
    }

    /** No record has a schema ID, so the decoder is not used. */
    private static SchemaService withoutSchemas() {
        return (SchemaService)
                Proxy.newProxyInstance(
                        SchemaService.class.getClassLoader(),
                        new Class<?>[] {SchemaService.class},
                        (_, _, _) -> Unused.service(SchemaService.Decoder.class));
    }

    private static RecordFilter filter(String key, String text, DataFormat keyFormat) {
        return new RecordFilter(
                Optional.of(Bytes.utf8(key)),
                Optional.of(text),
                Optional.empty(),
                Optional.empty(),
                OptionalLong.empty(),
                OptionalLong.empty(),
                false,
                Optional.empty(),
                keyFormat,
                DataFormat.AUTO);
    }

    private List<String> search(RecordFilter filter, boolean oldestFirst) {
        List<String> values = new ArrayList<>();
        List<Search.Span> rest = List.of();
        do {
            var request =
                    new Search.Request(
                            "accounts",
                            filter,
                            rest,
                            7,
                            OptionalInt.empty(),
                            oldestFirst,
                            List.of());
            Search.Response page = broker.inspections.search(request, Caller.UNRESTRICTED).join();
            page.matches().forEach(it -> values.add(requireNonNull(it.record().value()).utf8()));
            assertThat(page.rest()).allMatch(span -> span.error().isEmpty());
            rest = page.rest().stream().filter(span -> span.size() > 0).toList();
        } while (!rest.isEmpty());
        return values;
    }
}
