package io.mlog.oracle;

import io.mlog.core.transaction.Transaction;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/** How often each kind of case has happened, by the names of {@code cases.txt}. */
final class Cases {
    private final Map<String, Integer> counts = new HashMap<>();

    void count(String name) {
        counts.merge(name, 1, Integer::sum);
    }

    void count(Event event, List<Effect> effects, Function<String, Optional<Description>> ids) {
        for (Effect effect : effects) {
            count(
                    switch (effect) {
                        case Effect.Answer answer ->
                                answered(event, answer, ids.apply(answer.request().id()));
                        case Effect.Append append ->
                                name(event)
                                        + " in "
                                        + state(ids.apply(append.id()))
                                        + " writes "
                                        + name(append);
                        case Effect.Markers markers -> name(markers);
                    });
        }
    }

    Set<String> names() {
        return counts.keySet();
    }

    static String name(Effect.Append append) {
        return append.transaction()
                .map(next -> next.state() + (changesId(next) ? " with a new producer id" : ""))
                .orElse("a tombstone");
    }

    private static boolean changesId(Transaction next) {
        return next.nextProducerId() != -1 || next.previousProducerId() != next.producerId();
    }

    private static String answered(Event event, Effect.Answer answer, Optional<Description> known) {
        String when = event instanceof Event.Settle ? " after its append" : " in " + state(known);
        return name(answer.request()) + when + " gets " + answer.error();
    }

    private static String state(Optional<Description> known) {
        return known.map(Description::state).orElse("Unknown");
    }

    private static String name(Effect.Markers markers) {
        return "markers of version "
                + markers.version()
                + (markers.commit() ? " commit" : " abort")
                + (markers.epoch() == Short.MAX_VALUE ? " with epoch 32767" : "");
    }

    private static String name(Event event) {
        return switch (event) {
            case Event.Init init -> init.asker().producerId() == -1 ? "init" : "init with epoch";
            case Event.Add add -> "add " + add.version();
            case Event.Verify _ -> "verify";
            case Event.End end -> (end.commit() ? "commit " : "abort ") + end.version();
            case Event.Settle _, Event.WriteMarkers _ -> "completion";
            case Event.AbortTimedOut _ -> "time-out";
            case Event.Expire _ -> "expiry";
            case Event.Load _ -> "load";
        };
    }

    @Override
    public String toString() {
        return new TreeMap<>(counts)
                .entrySet().stream()
                        .map(each -> "%8d  %s".formatted(each.getValue(), each.getKey()))
                        .collect(Collectors.joining("\n"));
    }
}
