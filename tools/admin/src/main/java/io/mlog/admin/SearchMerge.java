package io.mlog.admin;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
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
 * still find one that precedes it; the others are put back into what is left to search.
 */
final class SearchMerge {
    private final Map<Integer, Search.Span> rest = new HashMap<>();
    private final List<Search.Match> matches = new ArrayList<>();

    private final boolean oldestFirst;

    /** A node's matches, and the rank at which it has stopped. */
    private record Answer(Deque<Search.Match> matches, OptionalLong stoppedRank) {
        boolean hasMatch() {
            return !matches.isEmpty();
        }
    }

    SearchMerge(Collection<Search.Response> responses, Search.Request request) {
        this.oldestFirst = request.oldestFirst();
        if (request.extended()
                && responses.stream()
                        .anyMatch(each -> !each.extended() && !each.rest().isEmpty())) {
            throw new MlogException(
                    ErrorCode.UNSUPPORTED_VERSION,
                    "a leader of this topic runs a release without filter expressions, formats"
                            + " and columns: search without them, or upgrade all brokers");
        }
        List<Answer> answers = new ArrayList<>();
        responses.forEach(response -> answers.add(claim(response)));
        while (matches.size() < request.maxCount() && !answers.isEmpty()) {
            Answer next =
                    Collections.max(
                            answers,
                            Comparator.comparingLong(this::nextRank)
                                    .thenComparing(Answer::hasMatch));
            if (!next.hasMatch()) {
                break;
            }
            matches.add(next.matches.removeFirst());
        }
        answers.forEach(
                answer -> answer.matches.descendingIterator().forEachRemaining(this::putBack));
    }

    /** The higher the rank of a timestamp, the earlier it comes in the order of the search. */
    private long rank(long timestampMs) {
        return oldestFirst ? ~timestampMs : timestampMs;
    }

    private long nextRank(Answer answer) {
        return answer.hasMatch()
                ? rank(answer.matches.getFirst().record().timestampMs())
                : answer.stoppedRank.orElse(Long.MIN_VALUE);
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
        if (response.oldestFirst() != oldestFirst) {
            throw new MlogException(
                    ErrorCode.UNSUPPORTED_VERSION,
                    "a broker cannot search for the oldest records first: upgrade all brokers");
        }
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
                        .mapToLong(span ->
                                span.atMs().isPresent()
                                        ? rank(span.atMs().getAsLong())
                                        : Long.MAX_VALUE)
                        .max());
    }

    private void putBack(Search.Match match) {
        rest.computeIfPresent(
                match.partition(),
                (partition, span) ->
                        new Search.Span(
                                partition,
                                oldestFirst ? match.record().offset() : span.from(),
                                oldestFirst ? span.to() : match.record().offset() + 1,
                                OptionalLong.of(match.record().timestampMs())));
    }
}
