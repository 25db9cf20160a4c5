package io.mlog.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.protocol.FetchedRecord;
import io.mlog.protocol.Search;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SearchMergeTest {
    @Test
    void aMatchWaitsForANodeThatMayStillFindANewerOne() {
        SearchMerge merge =
                new SearchMerge(List.of(answer(0, 0, 90, 30, 20), answer(1, 50)), 10, false);

        assertThat(merge.matches())
                .extracting(match -> match.record().offset())
                .containsExactly(90L);
        assertThat(merge.rest(0)).contains(new Search.Span(0, 0, 31, OptionalLong.of(30)));
    }

    @Test
    void twoLeadersOfAPartitionDoubleNothing() {
        assertThat(new SearchMerge(List.of(answer(0, 0, 7), answer(0, 0, 7)), 10, false).matches())
                .hasSize(1);
    }

    @Test
    void aBrokerThatCannotSearchOldestFirstIsReported() {
        assertThatThrownBy(() -> new SearchMerge(List.of(answer(0, 0, 7)), 10, true))
                .hasMessageContaining("upgrade all brokers");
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
                                        0))
                        .toList(),
                List.of(new Search.Span(partition, 0, stoppedAt, OptionalLong.of(stoppedAt))));
    }
}
