package io.mlog.broker.security;

import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * One JSON object for each refusal and each change. Guarded by its monitor.
 *
 * <p>Clients choose how many refusals there are, so those are bounded: the same one is written once
 * a minute, and {@value #PER_SECOND} different ones in a second. The next line tells how many were
 * left out. A change is always written.
 */
public final class AuditLog {
    static final int PER_SECOND = 100;
    static final long REPEAT_MS = 60_000;
    private static final int MAX_REMEMBERED = 1000;
    private static final int MAX_CHARS = 1200;

    private final Consumer<String> lines;
    private final LongSupplier nowMs;
    private final LinkedHashMap<Event, Long> writtenAtMs = new LinkedHashMap<>();
    private long second;
    private int inSecond;
    private long omitted;
    private long refusals;

    private record Event(String outcome, String who, String from, String what, String on) {
        Event {
            who = cut(who);
            what = cut(what);
            on = cut(on);
        }

        private static String cut(String text) {
            return text.length() <= MAX_CHARS ? text : text.substring(0, MAX_CHARS) + "...";
        }
    }

    /** Why an operation was denied: the user's groups and roles, and the ACL that denies it. */
    record Cause(Optional<String> memberOf, Optional<String> acl) {
        static final Cause NONE = new Cause(Optional.empty(), Optional.empty());
    }

    AuditLog(Consumer<String> lines, LongSupplier nowMs) {
        this.lines = lines;
        this.nowMs = nowMs;
    }

    /** A principal from that host was not allowed to do something. */
    public void refused(String who, String from, String what, String on) {
        denied(false, who, from, what, on, () -> Cause.NONE);
    }

    /**
     * The same, or with {@code trial} for an operation that was permitted anyway. The cause is
     * computed only if it is written.
     */
    void denied(
            boolean trial, String who, String from, String what, String on, Supplier<Cause> cause) {
        bounded(new Event(trial ? "would-refuse" : "refused", who, from, what, on), cause);
    }

    synchronized void changed(String who, String from, String what, String on) {
        write(new Event("changed", who, from, what, on), Cause.NONE);
    }

    synchronized long refusals() {
        return refusals;
    }

    private synchronized void bounded(Event event, Supplier<Cause> cause) {
        refusals++;
        long now = nowMs.getAsLong();
        if (now / 1000 != second) {
            second = now / 1000;
            inSecond = 0;
        }
        Long last = writtenAtMs.get(event);
        if (inSecond == PER_SECOND || (last != null && now - last < REPEAT_MS)) {
            omitted++;
            return;
        }
        inSecond++;
        writtenAtMs.putLast(event, now);
        if (writtenAtMs.size() > MAX_REMEMBERED) {
            writtenAtMs.pollFirstEntry();
        }
        write(event, cause.get());
    }

    private void write(Event event, Cause cause) {
        lines.accept(
                "{\"outcome\":\"%s\",\"who\":%s,\"from\":%s,\"what\":%s,\"on\":%s%s%s%s}"
                        .formatted(
                                event.outcome(),
                                quoted(event.who()),
                                quoted(event.from()),
                                quoted(event.what()),
                                quoted(event.on()),
                                field("memberOf", cause.memberOf()),
                                field("acl", cause.acl()),
                                omitted == 0 ? "" : ",\"omitted\":" + omitted));
        omitted = 0;
    }

    private static String field(String name, Optional<String> value) {
        return value.map(text -> ",\"" + name + "\":" + quoted(Event.cut(text))).orElse("");
    }

    /** In visible ASCII, so that no name can break the line or steer a terminal. */
    private static String quoted(String text) {
        StringBuilder json = new StringBuilder("\"");
        text.chars()
                .forEach(c -> {
                    if (c < ' ' || c > '~' || c == '"' || c == '\\') {
                        json.append("\\u").append(HexFormat.of().toHexDigits((char) c));
                    } else {
                        json.append((char) c);
                    }
                });
        return json.append('"').toString();
    }
}
