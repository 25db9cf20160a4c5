package io.mlog.rest;

import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The parameters of a request that receives records for a share group.
 *
 * @param fromStart whether a group that has not read the topic must start at the earliest offset
 * @param fromEnd whether a new group starts at the latest offset
 */
record ReceiveOptions(
        String group,
        String topic,
        int limit,
        Duration maxWait,
        Optional<String> worker,
        boolean fromStart,
        boolean fromEnd,
        boolean decode) {
    static final int MAX_LIMIT = 1000;

    private static final Duration DEFAULT_WAIT = Duration.ofSeconds(20);
    private static final Pattern WORKER = Pattern.compile("[A-Za-z0-9._:@-]{1,64}");

    static ReceiveOptions of(Query query) {
        return new ReceiveOptions(
                query.variable("group"),
                query.variable("topic"),
                query.number("limit", 1, MAX_LIMIT).orElse(1L).intValue(),
                query.word("wait").map(ReadOptions::maxWait).orElse(DEFAULT_WAIT),
                query.text("worker").filter(name -> !name.isEmpty()).map(ReceiveOptions::worker),
                query.word("from").map(ReceiveOptions::isStart).orElse(false),
                query.word("from").map(from -> !isStart(from)).orElse(false),
                query.flag("decode"));
    }

    private static String worker(String name) {
        if (!WORKER.matcher(name).matches()) {
            throw Query.invalid(
                    "worker",
                    name,
                    "at most 64 ASCII letters, digits and the characters . _ : @ -");
        }
        return name;
    }

    private static boolean isStart(String from) {
        return switch (from) {
            case "start" -> true;
            case "end" -> false;
            default ->
                    throw Query.invalid(
                            "from", from, "start or end; use 'mlog group seek' to move a group");
        };
    }
}
