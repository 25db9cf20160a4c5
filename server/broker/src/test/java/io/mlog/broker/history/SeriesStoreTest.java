package io.mlog.broker.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.services.cluster.HistoryService.Period;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import io.mlog.services.metrics.RequestMetrics;
import java.util.List;
import org.junit.jupiter.api.Test;

class SeriesStoreTest {
    private static final long START_MS = 1_800_000_000_000L;
    private static final long STEP_MS = 30_000;
    private static final SeriesStore.Key IN = new SeriesStore.Key(Metric.BYTES_IN, "orders");
    private static final SeriesStore.Key LAG = new SeriesStore.Key(Metric.LAG, "billing");

    private final MemoryBudget memory = new MemoryBudget(1_000_000);
    private final SeriesStore store = new SeriesStore(memory, START_MS);

    @Test
    void aRateIsTheSumOfItsIntervalDividedByTheTimeThatWasSampled() {
        store.begin(START_MS + 1000, 2000);
        store.record(IN, 1000);
        store.begin(START_MS + 9000, 8000);
        store.record(IN, 4000);
        interval(1);

        assertThat(values(Period.HOUR, IN)).hasSize(120).endsWith(-1L, 500L, 0L);
        assertThat(values(Period.DAY, IN)).hasSize(144).endsWith(-1L, 125L);
    }

    @Test
    void anUnknownLagIsAGapAndTheDayKeepsThePeak() {
        interval(0);
        store.record(LAG, 900);
        interval(1);
        interval(2);
        store.record(LAG, 0);

        assertThat(values(Period.HOUR, LAG)).endsWith(900L, -1L, 0L);
        assertThat(values(Period.DAY, LAG)).endsWith(900L);
    }

    @Test
    void valuesOfAnEarlierHourDoNotReappear() {
        for (int each = 0; each < 120; each++) {
            interval(each);
            store.record(IN, 30_000);
        }
        for (int each = 120; each < 239; each++) {
            interval(each);
        }
        interval(239);
        store.record(IN, 60);

        assertThat(values(Period.HOUR, IN).subList(0, 119)).containsOnly(0L);
        assertThat(values(Period.HOUR, IN)).endsWith(2L);
        assertThat(values(Period.DAY, IN)).contains(1000L);
    }

    @Test
    void idleTopicsTakeNoMemoryAndSeriesExpireAfterADay() {
        interval(0);
        store.record(IN, 0);
        store.record(new SeriesStore.Key(Metric.SIZE, "orders"), 0);
        assertThat(memory.usedBytes(MemoryKind.HISTORY)).isZero();

        store.record(IN, 1);
        interval(2880);
        store.expire();
        assertThat(memory.usedBytes(MemoryKind.HISTORY)).isPositive();
        interval(2881);
        store.expire();
        assertThat(memory.usedBytes(MemoryKind.HISTORY)).isZero();
    }

    @Test
    void activeTopicsLeaveRoomForAGroupAndReturnWhatTheyHaveBorrowed() {
        memory.onShortage(MemoryKind.HISTORY, store::shrink);
        for (int sample = 0; sample < 2; sample++) {
            interval(sample);
            for (int topic = 0; topic < 1000; topic++) {
                store.record(new SeriesStore.Key(Metric.SIZE, "topic-" + topic), 1);
            }
            store.record(LAG, 7 + sample);
        }
        long share = memory.shareBytes(MemoryKind.HISTORY);
        assertThat(memory.usedBytes(MemoryKind.HISTORY)).isGreaterThan(10 * share);

        memory.add(MemoryKind.PARTITIONS, memory.totalBytes());

        assertThat(memory.usedBytes(MemoryKind.HISTORY)).isBetween(share / 2, share);
        assertThat(values(Period.HOUR, LAG)).endsWith(7L, 8L);
    }

    @Test
    void manyGroupsStayWithinTheShareAndDisplaceOnlyIdleSeries() {
        interval(0);
        store.record(LAG, 7);
        for (int group = 0; group < 1000; group++) {
            store.record(new SeriesStore.Key(Metric.LAG, "group-" + group), 1);
        }
        SeriesStore.Key late = new SeriesStore.Key(Metric.LAG, "group-999");
        assertThat(memory.usedBytes(MemoryKind.HISTORY))
                .isLessThanOrEqualTo(memory.shareBytes(MemoryKind.HISTORY));
        assertThat(values(Period.HOUR, late)).containsOnly(-1L);
        assertThat(store.read(Period.HOUR, List.of(), _ -> true).incomplete()).isTrue();

        interval(21);
        store.record(LAG, 8);
        store.record(late, 9);
        assertThat(values(Period.HOUR, late)).endsWith(9L);
        assertThat(values(Period.HOUR, LAG)).contains(7L).endsWith(8L);
        assertThat(memory.usedBytes(MemoryKind.HISTORY))
                .isLessThanOrEqualTo(memory.shareBytes(MemoryKind.HISTORY));
    }

    @Test
    void theLagOfAGroupIsHiddenFromACallerWhoDoesNotSeeAllOfItsTopics() {
        interval(0);
        store.record(LAG, 5, 5, List.of("orders", "salaries"));

        assertThat(store.read(Period.HOUR, List.of(LAG), "orders"::equals).lines()).isEmpty();
        assertThat(values(Period.HOUR, LAG)).endsWith(5L);
    }

    @Test
    void theHistoryStartsAgainWhenTheClockIsSetBack() {
        interval(0);
        store.record(LAG, 5);
        interval(-10);
        store.record(LAG, 6);

        assertThat(values(Period.HOUR, LAG)).containsOnly(-1L, 6L).endsWith(6L);
        assertThat(store.read(Period.HOUR, List.of(), _ -> true).sinceMs())
                .isEqualTo(START_MS - 10 * STEP_MS);
    }

    @Test
    void produceLatencyCoversOnlyTheRequestsOfEachInterval() {
        RequestMetrics requests = new RequestMetrics();
        ProduceLatency latency = new ProduceLatency(requests);
        interval(0);
        for (int i = 0; i < 100; i++) {
            requests.of("kafka", "Produce").answered(i < 98 ? 700_000 : 70_000_000, false);
            requests.of("kafka", "Fetch").answered(400_000_000, false);
        }
        latency.sample(store);
        interval(1);
        latency.sample(store);
        interval(2);
        requests.of("json", "ProduceBatch").answered(7_000_000, false);
        latency.sample(store);

        assertThat(values(Period.HOUR, new SeriesStore.Key(Metric.PRODUCE_P50, "")))
                .endsWith(755L, -1L, 7500L);
        assertThat(values(Period.HOUR, new SeriesStore.Key(Metric.PRODUCE_P99, "")))
                .endsWith(75_000L, -1L, 9950L);
        assertThat(values(Period.DAY, new SeriesStore.Key(Metric.PRODUCE_P50, ""))).endsWith(758L);
    }

    private void interval(int number) {
        store.begin(START_MS + number * STEP_MS, STEP_MS);
    }

    private List<Long> values(Period period, SeriesStore.Key key) {
        return store.read(period, List.of(key), _ -> true).lines().getFirst().values();
    }
}
