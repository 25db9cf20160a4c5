package io.mlog.console;

import io.mlog.admin.Replay;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.FetchedRecord;
import io.mlog.protocol.RecordFilter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** The steps of the dialog that replays dead letters. The browser keeps the ranges between them. */
final class ReplayViews {
    private static final int SHOWN_BYTES = 100;
    private static final int MAX_RESPONSE_BYTES = 4 << 20;

    private ReplayViews() {}

    record Start(String topic, List<Replay.Range> ranges) {}

    record Entry(
            int partition,
            long offset,
            long timestampMs,
            @Nullable Data key,
            @Nullable Data value,
            Optional<String> reason,
            OptionalLong deliveries) {}

    record Step(
            Map<String, Long> topics,
            long withoutHeaders,
            long unverified,
            List<Replay.Problem> problems,
            List<Entry> sample,
            List<Replay.Range> rest) {}

    static Start start(Visit visit, Query query) {
        Replay replay = replay(visit, query);
        return new Start(replay.deadLetterTopic(), replay.ranges());
    }

    static List<String> sideEffects(Visit visit, Query query) {
        return replay(visit, query).sideEffects(query.text("topic"));
    }

    static Step preview(Visit visit, Query query) {
        return step(visit, query, Replay.Action.PREVIEW);
    }

    static Step send(Visit visit, Query query) {
        return step(visit, query, Replay.Action.SEND);
    }

    /** The body has a line {@code PARTITION FROM TO} for each range of the dead-letter topic. */
    private static Step step(Visit visit, Query query, Replay.Action action) {
        Replay replay = replay(visit, query);
        if (!replay.deadLetterTopic().equals(query.text("topic"))) {
            throw Query.refusal(
                    "the group's dead-letter topic is %s, not %s"
                            .formatted(replay.deadLetterTopic(), query.text("topic")));
        }
        visit.memory()
                .limitResponses(
                        MAX_RESPONSE_BYTES,
                        "a record is too large for the console: use mlog queue replay");
        Replay.Step step = replay.step(action, query.lines().map(ReplayViews::range).toList());
        return new Step(
                step.topics(),
                step.withoutHeaders(),
                step.unverified(),
                step.problems(),
                step.sample().stream().map(ReplayViews::letter).toList(),
                step.rest());
    }

    private static Replay replay(Visit visit, Query query) {
        return new Replay(visit.admin(), query.text("group"), Optional.empty(), RecordFilter.ALL);
    }

    private static Replay.Range range(String line) {
        String[] words = line.split(" ", 3);
        if (words.length != 3) {
            throw Query.refusal("invalid line '%s': expected PARTITION FROM TO".formatted(line));
        }
        return new Replay.Range(
                (int) Query.parse("partition", words[0], Integer.MAX_VALUE),
                Query.parse("from", words[1], Long.MAX_VALUE),
                Query.parse("to", words[2], Long.MAX_VALUE));
    }

    private static Entry letter(Replay.Entry letter) {
        FetchedRecord record = letter.record();
        return new Entry(
                letter.partition(),
                record.offset(),
                record.timestampMs(),
                shortened(record.key()),
                shortened(record.value()),
                letter.reason(),
                letter.deliveries());
    }

    private static @Nullable Data shortened(@Nullable Bytes bytes) {
        if (bytes == null) {
            return null;
        }
        byte[] start = new byte[Math.min(SHOWN_BYTES, bytes.length())];
        bytes.asByteBuffer().get(start);
        return Data.of(Bytes.of(start), bytes.length());
    }
}
