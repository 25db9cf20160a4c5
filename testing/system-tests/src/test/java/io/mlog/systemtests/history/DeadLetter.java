package io.mlog.systemtests.history;

import java.util.Map;

/**
 * A record of a dead-letter topic.
 *
 * @param content its key and value, in the form that was given to {@link QueueHistory#produced}
 */
public record DeadLetter(Map<String, String> headers, String content) {
    static final String TOPIC = "__dlq.errors.topic";
    static final String PARTITION = "__dlq.errors.partition";
    static final String OFFSET = "__dlq.errors.offset";
    static final String GROUP = "__dlq.errors.group";
    static final String DELIVERY_COUNT = "__dlq.errors.delivery.count";
    static final String MESSAGE = "__dlq.errors.message";

    static final String REJECTED = "Offset rejected by client.";
    static final String OVER_LIMIT = "Offset delivery count exceeded the threshold.";

    /** Empty if the header is missing. */
    String header(String name) {
        return headers.getOrDefault(name, "");
    }

    /** -1 if the header is missing or is not a number. */
    long number(String name) {
        String text = header(name);
        return text.matches("[0-9]{1,9}") ? Long.parseLong(text) : -1;
    }
}
