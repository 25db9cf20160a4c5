package io.mlog.systemtests.tiering;

import io.mlog.systemtests.harness.TestBroker;

/** Reads a broker's page of metrics. */
final class BrokerMetrics {
    private BrokerMetrics() {}

    /** The value of the first sample that begins with this text. */
    static double of(TestBroker broker, String sample) throws Exception {
        String line =
                broker.http("/metrics")
                        .body()
                        .lines()
                        .filter(each -> each.startsWith(sample))
                        .findFirst()
                        .orElseThrow(
                                () -> new IllegalStateException("there is no metric " + sample));
        return Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1));
    }
}
