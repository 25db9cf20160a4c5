package io.mlog.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.protocol.DescribeHistory.Response;
import io.mlog.protocol.DescribeHistory.Series;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ChartsTest {
    private static final int STEP_MS = 30_000;

    @Test
    void throughputIsAddedLatencyIsTheHighestAndDisksStaySeparate() {
        Charts charts =
                Charts.of(
                        new TreeMap<>(
                                Map.of(
                                        "a",
                                                history(
                                                        0,
                                                        0,
                                                        series("bytesIn", "", -1, 1, 2),
                                                        series("produceP99", "", 9, -1, 1),
                                                        series("diskUsed", "", 1, 1, 1)),
                                        "b",
                                                history(
                                                        0,
                                                        0,
                                                        series("bytesIn", "", -1, -1, 5),
                                                        series("produceP99", "", 3, -1, 4),
                                                        series("diskUsed", "", 2, 2, 2)))),
                        List.of("a", "b"));

        assertThat(charts.lines())
                .containsExactly(
                        series("bytesIn", "", -1, 1, 7),
                        series("produceP99", "", 9, -1, 4),
                        series("diskUsed", "a", 1, 1, 1),
                        series("diskUsed", "b", 2, 2, 2));
    }

    @Test
    void brokersInDifferentIntervalsAreAligned() {
        Charts charts =
                Charts.of(
                        Map.of(
                                "a",
                                history(0, 0, series("size", "t", 1, 2, 3)),
                                "b",
                                history(STEP_MS, 0, series("size", "t", 20, 30, 40))),
                        List.of("a", "b"));

        assertThat(charts.startMs()).isEqualTo(STEP_MS);
        assertThat(charts.lines()).containsExactly(series("size", "t", 22, 33, 40));
    }

    @Test
    void brokersThatAreMissingOrStartedLaterAreNamed() {
        Charts charts =
                Charts.of(
                        Map.of("a", history(0, 0), "b", history(0, 5000), "c", history(0, 900_000)),
                        List.of("a", "b", "c", "d"));

        assertThat(charts.missing()).containsExactly("d");
        assertThat(charts.restarted()).containsExactly(new Charts.Restart("c", 900_000));
    }

    @Test
    void aSmallFullDiskIsShownBeforeLargeDisksWithMoreData() {
        Map<String, Response> byNode = new TreeMap<>();
        for (int i = 0; i < 6; i++) {
            byNode.put(
                    "large" + i,
                    history(0, 0, series("diskUsed", "", 28), series("diskSize", "", 100)));
        }
        byNode.put("small", history(0, 0, series("diskUsed", "", 9), series("diskSize", "", 10)));

        assertThat(Charts.of(byNode, List.of()).lines()).contains(series("diskUsed", "small", 9));
    }

    private static Response history(long startMs, long sinceMs, Series... series) {
        return new Response(startMs, STEP_MS, sinceMs, false, List.of(series));
    }

    private static Series series(String metric, String name, long... values) {
        return new Series(metric, name, LongStream.of(values).boxed().toList());
    }
}
