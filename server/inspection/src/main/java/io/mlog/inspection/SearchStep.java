package io.mlog.inspection;

import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.DecodedRecord;
import io.mlog.protocol.FetchedRecord;
import io.mlog.protocol.Refusal;
import io.mlog.protocol.Search;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.records.CommittedReader;
import io.mlog.services.records.OffsetWanted;
import io.mlog.services.records.PartitionStatus;
import io.mlog.services.runtime.Turns;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/**
 * One Search: merges the scans of partitions by time, always continuing with the one that has come
 * least far. Ends after {@value #STEP_MS} ms, or when the answer is full. One use; blocks.
 */
final class SearchStep {
    private static final long STEP_MS = 500;

    /** Of matches that wait for their turn; beyond it they are forgotten and found again. */
    private static final long MAX_HELD_BYTES = 8 << 20;

    private final LedLogs logs;
    private final CommittedReader reader;
    private final Search.Request request;
    private final Function<FetchedRecord, DecodedRecord> decoding;
    private final List<Scan> scans = new ArrayList<>();
    private final SearchPace pace = new SearchPace(System::nanoTime, LockSupport::parkNanos);
    private long heldBytes;

    SearchStep(
            LedLogs logs,
            Search.Request request,
            Function<FetchedRecord, DecodedRecord> decoding,
            MemoryBudget memory) {
        this.decoding = decoding;
        this.logs = logs;
        this.reader =
                request.fetchBytes().isPresent() ? logs.fetchReader(memory) : logs.reader(memory);
        this.request = request;
    }

    Search.Response run() {
        TopicImage topic = logs.topic(request.topic());
        RecordTest test = new RecordTest(request, decoding);
        Optional<KeyPages> index = KeyPages.of(logs, topic, request);
        begin(topic, test, index);
        long stepMs = test.isFetch() ? Turns.TURN_MS : STEP_MS;
        long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(stepMs);
        // Of two at one time that with a match goes first: the other's search could make it forget.
        Comparator<Scan> order =
                request.oldestFirst()
                        ? Comparator.comparingLong(scan -> scan.state().atMs.orElse(Long.MIN_VALUE))
                        : Comparator.<Scan>comparingLong(
                                        scan -> scan.state().atMs.orElse(Long.MAX_VALUE))
                                .reversed();
        PriorityQueue<Scan> pending =
                new PriorityQueue<>(order.thenComparing(scan -> scan.state().matches.isEmpty()));
        scans.stream().filter(scan -> scan.state().goesOn()).forEach(pending::add);
        List<Search.Match> matches = new ArrayList<>();
        long bytes = 0;
        while (!pending.isEmpty()
                && matches.size() < request.maxCount()
                && bytes < test.maxBytes()) {
            Scan scan = pending.remove();
            if (!scan.state().matches.isEmpty()) {
                matches.add(scan.take());
                bytes += RecordTest.weight(matches.getLast());
            } else if (System.nanoTime() - endNanos < index.map(KeyPages::lostNanos).orElse(0L)) {
                advance(scan);
            } else {
                break;
            }
            if (scan.state().goesOn()) {
                pending.add(scan);
            }
        }
        if (test.isFetch()) {
            matches.forEach(match ->
                    logs.countSent(
                            new TopicPartition(topic.name(), match.partition()),
                            FetchedRecords.sizeBytes(match.record())));
        }
        return new Search.Response(
                matches,
                scans.stream().map(scan -> scan.state().rest()).toList(),
                request.oldestFirst(),
                request.extended(),
                test.isFetch() ? Optional.of(topic.id()) : Optional.empty());
    }

    private void begin(TopicImage topic, RecordTest test, Optional<KeyPages> index) {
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
        Function<Search.Span, Scan> logScans =
                span -> {
                    var partition = new TopicPartition(topic.name(), span.partition());
                    return request.oldestFirst()
                            ? new ForwardScan(logs, test, span, partition)
                            : new BackwardScan(logs, test, span, partition);
                };
        for (Search.Span span : spans) {
            logs.status(topic, span.partition())
                    .map(log -> readable(span, log))
                    .map(readable ->
                            index.isPresent()
                                    ? new KeyScan(logs, test, index.get(), readable, logScans)
                                    : logScans.apply(readable))
                    .ifPresent(scans::add);
        }
    }

    /**
     * The part of a span below the last stable offset, or the span with the reason why it cannot be
     * read.
     */
    private Search.Span readable(Search.Span span, PartitionStatus log) {
        long to = span.to();
        Optional<Refusal> error = Optional.empty();
        if (!log.online()) {
            error = Optional.of(new Refusal(ErrorCode.STORAGE_ERROR, log.problem()));
        } else if (to > log.lastStableOffset()) {
            try {
                // A new leader does not know its end at once, so this asks as a consumer does.
                to =
                        Math.max(
                                span.from(),
                                Math.min(
                                        to,
                                        logs.find(log.partition(), new OffsetWanted.Latest())
                                                .offset()));
            } catch (MlogException e) {
                error = Optional.of(new Refusal(e.code(), e.reason()));
            }
        }
        return new Search.Span(span.partition(), span.from(), to, span.atMs(), error);
    }

    private void advance(Scan scan) {
        if (heldBytes > MAX_HELD_BYTES) {
            scans.forEach(each -> each.state().matches.clear());
            heldBytes = 0;
        }
        heldBytes += scan.advance(reader, pace);
    }
}
