package io.mlog.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.protocol.DataFormat;
import io.mlog.protocol.FetchedRecord;
import io.mlog.protocol.RecordFilter;
import io.mlog.protocol.Search;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SearchMergeTest {
    @Test
    void aMatchWaitsForANodeThatMayStillFindANewerOne() {
        SearchMerge merge =
                new SearchMerge(List.of(answer(0, 0, 90, 30, 20), answer(1, 50)), request(false));

        assertThat(merge.matches())
                .extracting(match -> match.record().offset())
                .containsExactly(90L);
        assertThat(merge.rest(0)).contains(new Search.Span(0, 0, 31, OptionalLong.of(30)));
    }

    @Test
    void twoLeadersOfAPartitionDoubleNothing() {
        assertThat(
                        new SearchMerge(List.of(answer(0, 0, 7), answer(0, 0, 7)), request(false))
                                .matches())
                .hasSize(1);
    }

    @Test
    void aBrokerThatCannotSearchOldestFirstIsReported() {
        assertThatThrownBy(() -> new SearchMerge(List.of(answer(0, 0, 7)), request(true)))
                .hasMessageContaining("upgrade all brokers");
    }

    @Test
    void aLeaderThatIgnoresAnExpressionAFormatOrAColumnIsReported() {
        for (Search.Request request :
                List.of(
                        request(Optional.of("a = 1"), DataFormat.AUTO),
                        request(Optional.empty(), DataFormat.INTEGER),
                        request(Optional.empty(), DataFormat.AUTO, "a"))) {
            Search.Response old = answer(0, 0, 7);
            Search.Response upgraded = new Search.Response(old.matches(), old.rest(), false, true);
            Search.Response oldFollower = new Search.Response(List.of(), List.of(), false, false);

            assertThatThrownBy(() -> new SearchMerge(List.of(upgraded, answer(1, 0)), request))
                    .hasMessageContaining("upgrade all brokers");
            assertThat(new SearchMerge(List.of(upgraded, oldFollower), request).matches())
                    .hasSize(1);
        }
    }

    private static Search.Request request(boolean oldestFirst) {
        return new Search.Request(
                "orders",
                RecordFilter.ALL,
                List.of(),
                10,
                OptionalInt.empty(),
                oldestFirst,
                List.of());
    }

    private static Search.Request request(
            Optional<String> where, DataFormat format, String... columns) {
        RecordFilter filter =
                new RecordFilter(
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        OptionalLong.empty(),
                        OptionalLong.empty(),
                        false,
                        where,
                        format,
                        DataFormat.AUTO);
        return new Search.Request(
                "orders", filter, List.of(), 10, OptionalInt.empty(), false, List.of(columns));
    }

    /** Of a node with one partition, in which offsets are times. */
    private static Search.Response answer(int partition, long stoppedAt, long... found) {
        return new Search.Response(
                LongStream.of(found)
                        .mapToObj(at ->
                                new Search.Match(
                                        partition,
                                        new FetchedRecord(at, at, null, null, List.of()),
                                        0,
                                        0,
                                        Optional.empty(),
                                        List.of()))
                        .toList(),
                List.of(new Search.Span(partition, 0, stoppedAt, OptionalLong.of(stoppedAt))),
                false,
                false);
    }
}
