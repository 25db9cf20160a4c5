package io.mlog.broker.security;

import io.mlog.services.security.SecurityReport.Attempt;
import io.mlog.services.security.SecurityReport.Denial;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;

/**
 * The latest {@value #MAX_DENIALS} different operations that were denied. Guarded by its monitor.
 */
final class RecentDenials {
    static final int MAX_DENIALS = 100;

    /** An ACL cannot have a longer name or principal. */
    private static final int MAX_CHARS = 512;

    private final LinkedHashMap<Attempt, Denial> oldestFirst = new LinkedHashMap<>();

    synchronized void add(Attempt whole, long nowMs) {
        Attempt attempt =
                new Attempt(
                        cut(whole.principal()),
                        whole.host(),
                        whole.operation(),
                        whole.type(),
                        cut(whole.name()));
        Denial before = oldestFirst.remove(attempt);
        oldestFirst.put(
                attempt, new Denial(attempt, before == null ? 1 : before.count() + 1, nowMs));
        if (oldestFirst.size() > MAX_DENIALS) {
            oldestFirst.remove(oldestFirst.keySet().iterator().next());
        }
    }

    synchronized List<Denial> newestFirst() {
        List<Denial> denials = new ArrayList<>(oldestFirst.values());
        Collections.reverse(denials);
        return denials;
    }

    private static String cut(String text) {
        return text.length() <= MAX_CHARS ? text : text.substring(0, MAX_CHARS);
    }
}
