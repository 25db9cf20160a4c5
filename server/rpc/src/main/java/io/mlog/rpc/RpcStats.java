package io.mlog.rpc;

import io.mlog.services.metrics.RequestMetrics;
import io.mlog.services.metrics.RequestStats;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Statistics of JSON requests by type. Any thread. */
final class RpcStats {
    private final RequestMetrics requests;
    private final Map<String, RequestStats> byType = new ConcurrentHashMap<>();

    RpcStats(RequestMetrics requests) {
        this.requests = requests;
    }

    /** The statistics of one of our request types; never of a name that a client sent. */
    RequestStats of(String type) {
        RequestStats known = byType.get(type);
        return known == null
                ? byType.computeIfAbsent(type, each -> requests.of("json", each))
                : known;
    }

    /** The statistics of requests that could not be decoded. */
    RequestStats ofUnreadable() {
        return of("unreadable");
    }
}
