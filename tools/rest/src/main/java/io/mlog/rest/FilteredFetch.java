package io.mlog.rest;

import io.mlog.client.AdminClient;
import io.mlog.client.ClusterCaller;
import io.mlog.client.RetryPolicy;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.FetchBatch;
import io.mlog.protocol.RecordFilter;
import io.mlog.protocol.Search;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * Gets the next matches of a filter from a partition's leader, with one step of a {@link Search}.
 * Blocks; owned by the request's thread.
 *
 * <p>After a failed step, a plain fetch finds the current leader, waits for a download from the
 * remote store, and fails as a read without a filter would.
 */
record FilteredFetch(AdminClient client, TopicLayout topic, int partition, long offset, long end) {
    /** A leader that runs release 0.4.0 rejects a step while nine other searches are pending. */
    private static final Duration MAX_RETRYING = Duration.ofSeconds(5);

    private static final long RETRY_MS = 50;

    /** The result of a step. No other record below {@code nextOffset} matches. */
    record Found(List<Search.Match> matches, long nextOffset, boolean reachedEnd) {
        long sizeBytes() {
            return matches.stream()
                    .mapToLong(each -> each.keyBytes() + (long) each.valueBytes())
                    .sum();
        }
    }

    Found run(RecordFilter filter, int maxCount, int maxBytes) {
        if (offset >= end) {
            checkWithFetch(offset);
            return new Found(List.of(), offset, true);
        }
        var request =
                new Search.Request(
                        topic.name(),
                        filter,
                        List.of(new Search.Span(partition, offset, end, OptionalLong.empty())),
                        maxCount,
                        OptionalInt.empty(),
                        true,
                        List.of(),
                        OptionalInt.of(maxBytes));
        long deadlineNanos = System.nanoTime() + MAX_RETRYING.toNanos();
        while (true) {
            try {
                return step(request);
            } catch (Problem problem) {
                if (problem.exceedsFrame()) {
                    throw problem;
                }
                checkWithFetch(offset);
                if (problem.status() != 503 || System.nanoTime() - deadlineNanos >= 0) {
                    throw problem;
                }
                RestMemory.pause(RETRY_MS);
            }
        }
    }

    private Found step(Search.Request request) {
        ClusterCaller caller = client.caller();
        Search.Response response =
                Problem.await(
                        caller.leader(
                                new TopicPartition(topic.name(), partition),
                                request,
                                RetryPolicy.IF_NOT_SENT,
                                caller.requestDeadline()));
        if (response.rest().isEmpty()) {
            throw new Problem(
                    503,
                    ErrorCode.NOT_LEADER,
                    "the leader of %s-%d has changed".formatted(topic.name(), partition));
        }
        if (!response.oldestFirst() || response.extended() != request.extended()) {
            throw new Problem(
                    500,
                    ErrorCode.UNSUPPORTED_VERSION,
                    "the leader of %s-%d runs a release that cannot apply this filter: upgrade that broker"
                            .formatted(topic.name(), partition));
        }
        Search.Span rest = response.rest().getFirst();
        // The records before a failure are returned. The next step then fails at its start.
        if (rest.error().isPresent() && rest.from() == offset) {
            throw Problem.of(
                    new MlogException(rest.error().get().code(), rest.error().get().message()));
        }
        if (response.topicId().isPresent()) {
            topic.checkId(response.topicId().get());
        } else if (checkWithFetch(end).logStartOffset() > offset) {
            // Release 0.4.0 skips deleted offsets, and does not report the topic ID.
            checkWithFetch(offset);
        }
        return new Found(response.matches(), rest.from(), rest.size() == 0);
    }

    /** Checks the permission, the topic ID, and that the log contains an offset. */
    private FetchBatch.Response checkWithFetch(long at) {
        FetchBatch.Response fetched =
                TopicReader.fetch(client, new TopicPartition(topic.name(), partition), at, 1, 1);
        fetched.topicId().ifPresent(topic::checkId);
        return fetched;
    }
}
