package io.mlog.console;

import io.mlog.client.AdminClient;
import io.mlog.client.Inspector;
import io.mlog.client.Survey;
import io.mlog.model.HostPort;
import io.mlog.protocol.DescribeLoad;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The cluster as one visitor may see it. A survey serves all of the visitor's pages for a second,
 * or longer when it was dear. Any thread; the monitor guards the survey and is held while it is
 * made.
 */
final class Visit {
    private static final long MIN_KEEP_MS = 1000;
    private static final long MAX_KEEP_MS = 5000;

    /** Surveys that lie further apart say nothing about the present rate. */
    private static final long MAX_RATE_MS = 60_000;

    private final AdminClient admin;
    private final HostPort address;
    private final boolean logins;
    private @Nullable Look last;
    private long keepMs;

    /** A survey, with the records a second of each topic since the one before. */
    record Look(Survey survey, Map<String, Double> rates, long atMs) {
        double rate(DescribeLoad.Topic topic) {
            return rates.getOrDefault(topic.name(), 0.0);
        }
    }

    Visit(AdminClient admin, HostPort address, boolean logins) {
        this.address = address;
        this.admin = admin;
        this.logins = logins;
    }

    AdminClient admin() {
        return admin;
    }

    Inspector inspect() {
        return admin.inspect();
    }

    /** The address of the broker that serves the console, as clients are told. */
    HostPort address() {
        return address;
    }

    /** Whether the broker knows logins. */
    boolean logins() {
        return logins;
    }

    synchronized Look look() {
        long nowMs = risingMs();
        if (last == null || nowMs - last.atMs >= keepMs) {
            Survey survey = inspect().survey();
            long tookMs = risingMs() - nowMs;
            keepMs = tookMs + Math.clamp(4 * tookMs, MIN_KEEP_MS, MAX_KEEP_MS);
            last =
                    new Look(
                            survey,
                            last == null || nowMs - last.atMs > MAX_RATE_MS
                                    ? Map.of()
                                    : rates(last, survey, nowMs),
                            nowMs);
        }
        return last;
    }

    /** The next look is a new one. */
    synchronized void forget() {
        keepMs = 0;
    }

    private static Map<String, Double> rates(Look before, Survey now, long nowMs) {
        Map<String, DescribeLoad.Topic> earlier =
                before.survey.topics().stream()
                        .collect(Collectors.toMap(DescribeLoad.Topic::name, topic -> topic));
        Map<String, Double> rates = new HashMap<>();
        for (DescribeLoad.Topic topic : now.topics()) {
            DescribeLoad.Topic then = earlier.get(topic.name());
            if (then != null && then.led() == topic.led()) {
                double perSecond =
                        1000.0
                                * Math.max(0, topic.written() - then.written())
                                / Math.max(1, nowMs - before.atMs);
                rates.put(topic.name(), Math.rint(10 * perSecond) / 10);
            }
        }
        return rates;
    }

    private static long risingMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }
}
