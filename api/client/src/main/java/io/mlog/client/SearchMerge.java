package io.mlog.client;

import io.mlog.protocol.Search;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/**
 * Merges the answers of several nodes to one Search by time. A match is taken only when no node may
 * still find a newer one; the others are put back into what is left to search.
 */
final class SearchMerge {
    private final Map<Integer, Search.Span> rest = new HashMap<>();
    private final List<Search.Match> matches = new ArrayList<>();

    /** A node's matches, and the time at which it has stopped. */
    private record Answer(Deque<Search.Match> matches, OptionalLong stoppedMs) {
        boolean hasMatch() {
            return !matches.isEmpty();
        }

        long nextMs() {
            return hasMatch()
                    ? matches.getFirst().record().timestampMs()
                    : stoppedMs.orElse(Long.MIN_VALUE);
        }
    }

    SearchMerge(Collection<Search.Response> responses, int maxCount) {
        List<Answer> answers = new ArrayList<>();
        responses.forEach(response -> answers.add(claim(response)));
        while (matches.size() < maxCount && !answers.isEmpty()) {
            Answer newest =
                    Collections.max(
                            answers,
                            Comparator.comparingLong(Answer::nextMs)
                                    .thenComparing(Answer::hasMatch));
            if (!newest.hasMatch()) {
                break;
            }
            matches.add(newest.matches.removeFirst());
        }
        answers.forEach(
                answer -> answer.matches.descendingIterator().forEachRemaining(this::putBack));
    }

    List<Search.Match> matches() {
        return matches;
    }

    /** Empty when no node has answered for the partition. */
    Optional<Search.Span> rest(int partition) {
        return Optional.ofNullable(rest.get(partition));
    }

    /** While leadership moves two nodes may answer for a partition: the first one counts. */
    private Answer claim(Search.Response response) {
        Deque<Search.Match> own =
                response.matches().stream()
                        .filter(match -> !rest.containsKey(match.partition()))
                        .collect(Collectors.toCollection(ArrayDeque::new));
        List<Search.Span> spans =
                response.rest().stream()
                        .filter(span -> !rest.containsKey(span.partition()))
                        .toList();
        spans.forEach(span -> rest.put(span.partition(), span));
        return new Answer(
                own,
                spans.stream()
                        .filter(span -> span.size() > 0 && span.error().isEmpty())
                        .mapToLong(span -> span.atMs().orElse(Long.MAX_VALUE))
                        .max());
    }

    private void putBack(Search.Match match) {
        rest.computeIfPresent(
                match.partition(),
                (partition, span) ->
                        new Search.Span(
                                partition,
                                span.from(),
                                match.record().offset() + 1,
                                OptionalLong.of(match.record().timestampMs())));
    }
}
