package io.mlog.oracle;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Both coordinators side by side: each gets every event, and they must do and describe the same.
 */
final class Comparison {
    private record Line(long nowMs, Event event, List<Effect> kafkas) {}

    private final Cases cases;
    private final List<Line> trace = new ArrayList<>();
    private OurCoordinator ours;
    private KafkaCoordinator kafka;
    private long ourProducerIds;
    private long kafkasProducerIds;

    Comparison(Cases cases, List<Effect.Append> log) {
        this.cases = cases;
        elect(log);
    }

    /** Throws both away for new ones, whose next event is to load this log. */
    void elect(List<Effect.Append> log) {
        ours = new OurCoordinator(log, () -> ourProducerIds++);
        kafka = new KafkaCoordinator(log, () -> kafkasProducerIds++);
    }

    /** What both did. */
    List<Effect> apply(Event event, long nowMs) {
        List<Effect> kafkas = kafka.apply(event, nowMs);
        trace.add(new Line(nowMs, event, kafkas));
        List<Effect> our = ours.apply(event, nowMs);
        if (!our.equals(kafkas) && !same(our, kafkas)) {
            cases.count(
                    difference(event, our, kafkas).orElseThrow(() -> mismatch(our, kafkas)).name());
            undo(our.getFirst(), kafkas.getFirst(), nowMs);
            return List.of();
        }
        if (kafka.forgetUnwritten()) {
            cases.count(Difference.ID_WITHOUT_A_RECORD.name());
        }
        for (String id : Requests.IDS) {
            if (!ours.describe(id).equals(kafka.describe(id))) {
                throw mismatch(ours.describe(id), kafka.describe(id));
            }
        }
        cases.count(event, kafkas, this::describe);
        return our;
    }

    Optional<Description> describe(String id) {
        return id.isEmpty() ? Optional.empty() : kafka.describe(id);
    }

    String trace() {
        return trace.stream()
                .map(line -> line.nowMs() + " " + line.event() + " -> " + line.kafkas())
                .collect(Collectors.joining("\n"));
    }

    /** The order is free: Kafka sends all markers before it completes any id. */
    private static boolean same(List<Effect> our, List<Effect> kafkas) {
        List<Object> unmatched = new ArrayList<>();
        our.forEach(effect -> unmatched.add(effect.meaning()));
        return kafkas.stream().map(Effect::meaning).allMatch(unmatched::remove)
                && unmatched.isEmpty();
    }

    private Optional<Difference> difference(Event event, List<Effect> our, List<Effect> kafkas) {
        if (our.size() != 1 || kafkas.size() != 1) {
            return Optional.empty();
        }
        Effect one = our.getFirst();
        Effect other = kafkas.getFirst();
        if (event instanceof Event.End end) {
            return kafka.find(end.id()).flatMap(known -> Difference.of(end, known, one, other));
        }
        return event instanceof Event.Init init
                ? kafka.find(init.id()).flatMap(known -> Difference.of(init, known, one, other))
                : Optional.empty();
    }

    /** The append that only one side made fails, and a producer id that it took is lost to both. */
    private void undo(Effect our, Effect kafkas, long nowMs) {
        if (our instanceof Effect.Append append) {
            ours.apply(new Event.Settle(List.of(append.id()), false), nowMs);
        }
        if (kafkas instanceof Effect.Append append) {
            kafka.apply(new Event.Settle(List.of(append.id()), false), nowMs);
        }
        ourProducerIds = kafkasProducerIds;
    }

    private static AssertionError mismatch(Object our, Object kafkas) {
        return new AssertionError("ours:    " + our + "\nKafka's: " + kafkas);
    }
}
