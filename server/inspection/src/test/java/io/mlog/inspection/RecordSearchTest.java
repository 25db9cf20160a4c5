package io.mlog.inspection;

import static io.mlog.inspection.InspectedBroker.ALL;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.model.ErrorCode;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.RecordFilter;
import io.mlog.protocol.Refusal;
import io.mlog.protocol.Search;
import io.mlog.records.Codec;
import io.mlog.services.memory.MemoryKind;
import io.mlog.services.security.Caller;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RecordSearchTest {
    @AutoClose private final InspectedBroker broker = new InspectedBroker();
    private final MemoryLog log = broker.addPartition("orders");

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void pagesReturnEachRecordOfAllPartitionsOnceInTimeOrder(boolean oldestFirst) {
        List<MemoryLog> logs =
                List.of(log, broker.addPartition("orders"), broker.addPartition("orders"));
        Random random = new Random(1);
        List<String> written = new ArrayList<>();
        while (written.size() < 300) {
            String[] values =
                    IntStream.rangeClosed(written.size(), written.size() + random.nextInt(9))
                            .mapToObj(i -> "order " + i)
                            .toArray(String[]::new);
            logs.get(random.nextInt(3))
                    .append(random.nextBoolean() ? Codec.GZIP : Codec.NONE, written.size(), values);
            written.addAll(List.of(values));
        }

        List<Search.Response> pages = search(RecordFilter.ALL, oldestFirst);

        assertThat(values(pages)).isEqualTo(oldestFirst ? written : written.reversed());
        assertThat(pages).allMatch(page -> page.matches().size() <= 7);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aFilterFindsOneRecordAmongManyBatches(boolean oldestFirst) {
        for (int i = 0; i < 1000; i++) {
            log.append(i, "order " + i);
        }

        assertThat(values(search(RecordFilter.ofKey(Bytes.utf8("k500")), oldestFirst)))
                .containsExactly("order 500");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void onlyCommittedRecordsAreFound(boolean oldestFirst) {
        log.beginTransaction(10, "aborted");
        log.append(20, "plain");
        log.abort();
        log.beginTransaction(30, "committed");
        log.commit();
        log.beginTransaction(40, "open");
        log.append(50, "after the last stable offset");

        assertThat(values(search(RecordFilter.ALL, oldestFirst)))
                .containsExactlyInAnyOrder("plain", "committed");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSpanMayBeginAndEndInsideABatch(boolean oldestFirst) {
        log.append(10, "a", "b", "c", "d");

        assertThat(
                        values(
                                search(
                                        RecordFilter.ALL,
                                        oldestFirst,
                                        new Search.Span(0, 1, 3, OptionalLong.empty()))))
                .containsExactlyInAnyOrder("b", "c");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void deletedRecordsAreSkippedWithoutAnError(boolean oldestFirst) {
        log.append(10, "deleted", "kept");
        log.startOffset = 1;

        List<Search.Response> pages = search(RecordFilter.ALL, oldestFirst);

        assertThat(values(pages)).containsExactly("kept");
        assertThat(errors(pages)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSearchReturnsTheRecordsUpToACorruptBatchAndReportsIt(boolean oldestFirst) {
        log.append(10, "older");
        log.append(20, "corrupt");
        log.corruptLastBatch();
        log.append(30, "newer");

        List<Search.Response> pages = search(RecordFilter.ALL, oldestFirst);

        assertThat(values(pages)).containsExactly(oldestFirst ? "older" : "newer");
        assertThat(errors(pages)).containsExactly(ErrorCode.CORRUPT_MESSAGE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anOfflinePartitionIsReportedAndAFollowerIsNotSearched(boolean oldestFirst) {
        log.append(10, "led");
        broker.addPartition("orders", 2, ALL, ALL).append(20, "followed");
        broker.addPartition("orders").online = false;

        List<Search.Response> pages = search(RecordFilter.ALL, oldestFirst);

        assertThat(values(pages)).containsExactly("led");
        assertThat(errors(pages)).containsExactly(ErrorCode.STORAGE_ERROR);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRecordAboveTheResponseLimitGetsItsOwnPage(boolean oldestFirst) {
        String large = "x".repeat(RecordTest.MAX_MATCH_BYTES);
        log.append(10, large, large, large);

        assertThat(search(RecordFilter.ALL, oldestFirst))
                .map(page -> page.matches().size())
                .filteredOn(size -> size > 0)
                .containsExactly(1, 1, 1);
    }

    @Test
    void aTruncatedMatchReportsItsFullSizeAndHasNoHeaders() {
        log.append(10, "two apples");

        Search.Match match = preview("orders").join().matches().getFirst();

        assertThat(match.record().value()).isEqualTo(Bytes.utf8("two"));
        assertThat(match.valueBytes()).isEqualTo(10);
        assertThat(match.record().headers()).isEmpty();
    }

    @Test
    void aTopicIsUnknownOnlyAfterTheMetadataHasCaughtUp() {
        broker.topics.createdElsewhere.put("new", 1);

        assertThat(preview("new").join().matches()).isEmpty();
        assertThatThrownBy(preview("missing")::join)
                .cause()
                .hasFieldOrPropertyWithValue("code", ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    }

    @Test
    void pendingSearchesAreBoundedAndDoNotDelayOtherRequests() {
        log.append(10, "a");
        broker.disk = new CompletableFuture<>();
        List<CompletableFuture<Search.Response>> pending = new ArrayList<>();

        assertThatThrownBy(
                        () -> IntStream.range(0, 100).forEach(_ -> pending.add(preview("orders"))))
                .hasFieldOrPropertyWithValue("code", ErrorCode.REQUEST_TIMED_OUT);
        assertThat(broker.inspections.load(Caller.UNRESTRICTED).join().topics()).hasSize(1);

        broker.disk.complete(null);
        assertThat(pending).isNotEmpty().allMatch(each -> each.join().matches().size() == 1);
    }

    @Test
    void aFilteredFetchReportsDeletedOffsetsAndTheTopicId() {
        log.append(10, "deleted");
        log.append(20, "kept");
        log.startOffset = 1;

        Search.Response response = fetch(1000).join();

        assertThat(response.matches()).isEmpty();
        assertThat(errors(List.of(response))).containsExactly(ErrorCode.OFFSET_OUT_OF_RANGE);
        assertThat(response.topicId()).contains(broker.topics.byName.get("orders").id());
    }

    @Test
    void aFilteredFetchEndsWithTheMatchThatReachesItsSize() {
        String value = "x".repeat(1000);
        log.append(10, value, value, value, value);

        Search.Response response = fetch(1500).join();

        assertThat(response.matches()).hasSize(2);
        assertThat(response.rest().getFirst().from()).isEqualTo(2);
    }

    @Test
    void aFilteredFetchOpensABatchThatIsTooLargeForASearch() {
        log.append(Codec.GZIP, 10, "small", "x".repeat(17 << 20));

        assertThat(errors(search(RecordFilter.ALL, true)))
                .containsExactly(ErrorCode.MESSAGE_TOO_LARGE);
        assertThat(fetch(1 << 20).join().matches()).hasSize(2);
    }

    @Test
    void filteredFetchesAreAdmittedWhileTheQueueOfSearchesIsFull() {
        log.append(10, "a");
        broker.disk = new CompletableFuture<>();
        List<CompletableFuture<Search.Response>> pending = new ArrayList<>();
        assertThatThrownBy(
                        () -> IntStream.range(0, 100).forEach(_ -> pending.add(preview("orders"))))
                .hasFieldOrPropertyWithValue("code", ErrorCode.REQUEST_TIMED_OUT);

        IntStream.range(0, 100).forEach(_ -> pending.add(fetch(1000)));

        assertThat(broker.memory.usedBytes(MemoryKind.WAITING_REQUESTS)).isPositive();
        broker.disk.complete(null);
        assertThat(pending).allMatch(each -> each.join().matches().size() == 1);
    }

    private CompletableFuture<Search.Response> fetch(int bytes) {
        return broker.inspections.search(
                new Search.Request(
                        "orders",
                        RecordFilter.ALL,
                        List.of(),
                        7,
                        OptionalInt.empty(),
                        true,
                        List.of(),
                        OptionalInt.of(bytes)),
                Caller.UNRESTRICTED);
    }

    private CompletableFuture<Search.Response> preview(String topic) {
        return broker.inspections.search(
                new Search.Request(
                        topic, RecordFilter.ALL, List.of(), 1, OptionalInt.of(3), false, List.of()),
                Caller.UNRESTRICTED);
    }

    /** Continues as a client does, seven matches at a time, until each span has ended or failed. */
    private List<Search.Response> search(
            RecordFilter filter, boolean oldestFirst, Search.Span... spans) {
        List<Search.Response> pages = new ArrayList<>();
        List<Search.Span> rest = List.of(spans);
        do {
            var request =
                    new Search.Request(
                            "orders", filter, rest, 7, OptionalInt.empty(), oldestFirst, List.of());
            pages.add(broker.inspections.search(request, Caller.UNRESTRICTED).join());
            rest =
                    pages.getLast().rest().stream()
                            .filter(span -> span.size() > 0 && span.error().isEmpty())
                            .toList();
        } while (!rest.isEmpty());
        return pages;
    }

    private static List<String> values(List<Search.Response> pages) {
        return pages.stream()
                .flatMap(page -> page.matches().stream())
                .map(match -> requireNonNull(match.record().value()).utf8())
                .toList();
    }

    private static List<ErrorCode> errors(List<Search.Response> pages) {
        return pages.stream()
                .flatMap(page -> page.rest().stream())
                .flatMap(span -> span.error().stream())
                .map(Refusal::code)
                .toList();
    }
}
