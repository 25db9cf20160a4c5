package io.mlog.admin;

import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.FetchedRecord;
import io.mlog.protocol.RecordHeader;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A record of a dead-letter topic, with the origin that its headers state. Any producer of that
 * topic can write these headers.
 *
 * @param topicId of the origin; empty in the dead letters of brokers before 0.4.0
 * @param headers the original record's headers; empty if the broker did not copy them
 * @param reason why the record became a dead letter, shortened for display
 */
record DeadLetterRecord(
        FetchedRecord record,
        String group,
        TopicPartition origin,
        long originOffset,
        Optional<String> topicId,
        Optional<List<RecordHeader>> headers,
        Optional<String> reason,
        OptionalLong deliveries) {
    private static final int MAX_REASON_CHARS = 100;
    private static final String PREFIX = "__dlq.errors.";
    private static final Pattern TOPIC = Pattern.compile("[\\w.-]{1,249}");

    /** Empty for a record without valid dead-letter headers. */
    static Optional<DeadLetterRecord> of(FetchedRecord record) {
        Map<String, String> last = new HashMap<>();
        for (RecordHeader header : record.headers()) {
            if (header.key().startsWith(PREFIX) && header.value() != null) {
                last.put(header.key().substring(PREFIX.length()), header.value().utf8());
            }
        }
        String group = last.get("group");
        String topic = last.getOrDefault("topic", "");
        long partition = number(last.get("partition"), Integer.MAX_VALUE);
        long offset = number(last.get("offset"), Long.MAX_VALUE);
        if (group == null || !TOPIC.matcher(topic).matches() || partition < 0 || offset < 0) {
            return Optional.empty();
        }
        long deliveries = number(last.get("delivery.count"), Integer.MAX_VALUE);
        int copied = (int) number(last.get("header.count"), record.headers().size());
        return Optional.of(
                new DeadLetterRecord(
                        record,
                        group,
                        new TopicPartition(topic, (int) partition),
                        offset,
                        Optional.ofNullable(last.get("topic.id")),
                        copied < 0
                                ? Optional.empty()
                                : Optional.of(record.headers().subList(0, copied)),
                        Optional.ofNullable(last.get("message"))
                                .map(text ->
                                        text.substring(
                                                0, Math.min(text.length(), MAX_REASON_CHARS))),
                        deliveries < 0 ? OptionalLong.empty() : OptionalLong.of(deliveries)));
    }

    /** Whether the key and the value were certainly copied. */
    boolean hasContent() {
        return headers.isPresent() || record.key() != null || record.value() != null;
    }

    /** Whether the origin was in an earlier topic of the same name. */
    boolean predates(TopicId present) {
        return topicId.filter(id -> !id.equals(present.toString())).isPresent();
    }

    /** Whether only a timestamp can relate the record at the origin to this dead letter. */
    boolean isUnverifiable() {
        return topicId.isEmpty() && !hasContent();
    }

    /**
     * Whether the record at the origin is the one that failed, unless this dead letter {@link
     * #predates} the topic. A producer's clock can be ahead, so the timestamps decide only without
     * a topic ID.
     */
    boolean isOf(FetchedRecord candidate) {
        return hasContent()
                ? Objects.equals(record.key(), candidate.key())
                        && Objects.equals(record.value(), candidate.value())
                : topicId.isPresent() || candidate.timestampMs() <= record.timestampMs();
    }

    /** Negative unless the text is a number from 0 to {@code max}. */
    private static long number(@Nullable String text, long max) {
        try {
            long value = text == null ? -1 : Long.parseLong(text);
            return value <= max ? Math.max(-1, value) : -1;
        } catch (NumberFormatException invalid) {
            return -1;
        }
    }
}
