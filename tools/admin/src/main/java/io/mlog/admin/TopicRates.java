package io.mlog.admin;

import io.mlog.protocol.DescribeLoad;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Computes write rates from two results of {@link Inspector#topics}. */
public final class TopicRates {
    private TopicRates() {}

    /**
     * Returns the records per second by topic. Omits a topic that is new, or whose two totals cover
     * different numbers of partitions.
     */
    public static Map<String, Double> between(
            List<DescribeLoad.Topic> before, List<DescribeLoad.Topic> now, long elapsedMs) {
        Map<String, DescribeLoad.Topic> earlier =
                before.stream().collect(Collectors.toMap(DescribeLoad.Topic::name, topic -> topic));
        Map<String, Double> rates = new HashMap<>();
        for (DescribeLoad.Topic topic : now) {
            DescribeLoad.Topic then = earlier.get(topic.name());
            if (then != null && then.led() == topic.led()) {
                double perSecond =
                        1000.0
                                * Math.max(0, topic.written() - then.written())
                                / Math.max(1, elapsedMs);
                rates.put(topic.name(), Math.rint(10 * perSecond) / 10);
            }
        }
        return rates;
    }
}
