package io.mlog.inspection;

import io.mlog.core.metadata.image.TopicImage;
import io.mlog.protocol.DecodedRecord;
import io.mlog.protocol.FetchedRecord;
import io.mlog.protocol.Search;
import io.mlog.services.MemoryBudget;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * One Search: merges the backward scans of partitions by time, always going on with the one that
 * stands at the latest time. Ends after {@value #STEP_MS} ms, or when the answer is full. One use;
 * blocks.
 */
final class SearchStep {
    private static final long STEP_MS = 500;

    /** Of matches that wait for their turn; beyond it they are forgotten and found again. */
    private static final long MAX_HELD_BYTES = 8 << 20;

    private final LedLogs logs;
    private final BatchWalker walker;
    private final Search.Request request;
    private final Function<FetchedRecord, DecodedRecord> decoding;
    private final List<BackwardScan> scans = new ArrayList<>();
    private final SearchPace pace = new SearchPace(System::nanoTime, LockSupport::parkNanos);
    private long heldBytes;

    SearchStep(
            LedLogs logs,
            Search.Request request,
            Function<FetchedRecord, DecodedRecord> decoding,
            MemoryBudget memory) {
        this.decoding = decoding;
        this.logs = logs;
        this.walker = new BatchWalker(logs, memory);
        this.request = request;
    }

    Search.Response run() {
        begin();
        long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(STEP_MS);
        // Of two at one time that with a match goes first: the other's search could make it forget.
        PriorityQueue<BackwardScan> latest =
                new PriorityQueue<>(
                        Comparator.comparingLong(BackwardScan::atMs)
                                .thenComparing(BackwardScan::hasMatch)
                                .reversed());
        scans.stream().filter(BackwardScan::goesOn).forEach(latest::add);
        List<Search.Match> matches = new ArrayList<>();
        long bytes = 0;
        while (!latest.isEmpty()
                && matches.size() < request.maxCount()
                && bytes < BackwardScan.MAX_MATCH_BYTES) {
            BackwardScan scan = latest.remove();
            if (scan.hasMatch()) {
                matches.add(scan.take());
                bytes += BackwardScan.weight(matches.getLast());
            } else if (System.nanoTime() - endNanos < 0) {
                advance(scan);
            } else {
                break;
            }
            if (scan.goesOn()) {
                latest.add(scan);
            }
        }
        return new Search.Response(matches, scans.stream().map(BackwardScan::rest).toList());
    }

    private void begin() {
        TopicImage topic = logs.topic(request.topic());
        Predicate<FetchedRecord> matcher = request.filter().matcher();
        List<Search.Span> spans =
                request.spans().isEmpty()
                        ? topic.partitions().stream()
                                .map(each ->
                                        new Search.Span(
                                                each.partition(),
                                                0,
                                                Long.MAX_VALUE,
                                                OptionalLong.empty()))
                                .toList()
                        : request.spans();
        for (Search.Span span : spans) {
            logs.status(topic, span.partition())
                    .ifPresent(log ->
                            scans.add(
                                    new BackwardScan(logs, request, matcher, decoding, span, log)));
        }
    }

    private void advance(BackwardScan scan) {
        if (heldBytes > MAX_HELD_BYTES) {
            scans.forEach(BackwardScan::forget);
            heldBytes = 0;
        }
        heldBytes += scan.advance(walker, pace);
    }
}
