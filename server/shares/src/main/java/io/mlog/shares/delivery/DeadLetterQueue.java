package io.mlog.shares.delivery;

import io.mlog.core.metadata.image.DeadLetterConfigs;
import io.mlog.model.MlogException;
import io.mlog.model.Remedy;
import io.mlog.services.records.LogSummary;
import io.mlog.services.runtime.Retry;
import io.mlog.services.security.DeadLetterAccess;
import io.mlog.shares.deadletter.DeadLetters;
import io.mlog.shares.deadletter.UnusableTopicException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.server.share.dlq.ShareGroupDLQManager;
import org.apache.kafka.server.share.dlq.ShareGroupDLQRecordParameter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The records of one group in one partition that wait to be written to the dead-letter topic. The
 * stored state already marks them, so the next leader continues if this one fails.
 *
 * <p>Kafka gives up after five attempts. Here only a permanent error, such as a missing topic,
 * discards records, and only if the group is not configured to wait. A missing permission never
 * discards them.
 */
final class DeadLetterQueue implements ShareGroupDLQManager {
    private static final Logger LOG = LoggerFactory.getLogger(DeadLetterQueue.class);
    private static final Retry RETRY = Retry.every(250);
    private static final Retry BLOCKED_RETRY = Retry.every(1_000);

    /** Only the next dead letter would show that the cause of a discard was corrected. */
    private static final long REPORT_DISCARD_MS = 60_000;

    private final DeliveryContext context;
    private final Lead lead;
    private final GroupSettings settings;
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>(1);
    private boolean busy;
    private boolean finishing;
    private boolean closed;
    private long written;
    private long discarded;
    private String problem = "";
    private long discardedAtMs;
    private long reportedBefore;

    /** Offsets of which the first ones may have been written already. */
    private static final class Waiting {
        DeadLetters.Range rest;
        final CompletableFuture<Void> done = new CompletableFuture<>();

        Waiting(DeadLetters.Range range) {
            rest = range;
        }
    }

    DeadLetterQueue(DeliveryContext context, Lead lead, GroupSettings settings) {
        this.context = context;
        this.lead = lead;
        this.settings = settings;
    }

    @Override
    public CompletableFuture<Void> enqueue(ShareGroupDLQRecordParameter records) {
        Waiting added =
                new Waiting(
                        new DeadLetters.Range(
                                records.firstOffset(),
                                records.lastOffset(),
                                records.deliveryCount().orElse((short) 0),
                                records.cause().map(Throwable::getMessage).orElse("")));
        waiting.addLast(added);
        if (!busy) {
            busy = true;
            context.owner().execute(this::writeNext);
        }
        return added.done;
    }

    private void writeNext() {
        busy = !closed && !waiting.isEmpty();
        if (!busy) {
            return;
        }
        List<DeadLetters.Range> ranges = ascending();
        DeadLetterConfigs configs = settings.deadLetters();
        Optional<String> topic = configs.topic();
        if (topic.isEmpty() && settings.waitsForDeadLetters()) {
            Remedy setUp =
                    Remedy.of("queue create")
                            .topic(lead.partition().topic())
                            .option("--group", lead.key().group());
            reportDeleted();
            block("the group has no dead-letter topic. To continue, run " + setUp, List.of(setUp));
            return;
        }
        if (topic.isEmpty()) {
            discard(ranges, "the group no longer has a dead-letter topic");
            return;
        }
        Optional<String> denial =
                DeadLetterAccess.denialOfWrite(
                        context.broker().callers(),
                        lead.key().group(),
                        configs,
                        lead.partition().topic(),
                        !context.totals().blocked.containsKey(lead));
        if (denial.isPresent()) {
            reportDeleted();
            block(denial.get(), List.of());
            return;
        }
        DeadLetters letters =
                new DeadLetters(
                        lead.key().group(),
                        lead.partition(),
                        lead.key().topic(),
                        topic.get(),
                        configs.copiesRecords(),
                        settings.copiesHeaders(),
                        settings.waitsForDeadLetters(),
                        ranges);
        context.whenDone(
                context.deadLetters().write(letters),
                (lastOffset, failure) -> {
                    if (closed) {
                        return;
                    }
                    reportDeleted();
                    if (failure == null) {
                        wrote(ranges, lastOffset);
                    } else {
                        failed(ranges, MlogException.causeOf(failure));
                    }
                });
    }

    /** Retention does not wait for a dead letter, which then lacks its key and value. */
    private void reportDeleted() {
        long logStartOffset =
                context.broker()
                        .records()
                        .summary(lead.partition())
                        .map(LogSummary::logStartOffset)
                        .orElse(0L);
        for (Waiting each : waiting) {
            long first = Math.max(reportedBefore, each.rest.firstOffset());
            long last = Math.min(logStartOffset - 1, each.rest.lastOffset());
            if (first <= last) {
                context.missed().add(lead, first, last);
                reportedBefore = logStartOffset;
                return;
            }
        }
    }

    /** The first ranges, as far as one pass over the log can read them. */
    private List<DeadLetters.Range> ascending() {
        List<DeadLetters.Range> ranges = new ArrayList<>();
        for (Waiting each : waiting) {
            if (!ranges.isEmpty() && each.rest.firstOffset() <= ranges.getLast().lastOffset()) {
                break;
            }
            ranges.add(each.rest);
        }
        return ranges;
    }

    private void wrote(List<DeadLetters.Range> ranges, long lastOffset) {
        long records = finish(ranges, lastOffset);
        written += records;
        context.totals().deadLettered.addAndGet(records);
        problem = "";
        writeNext();
    }

    private void failed(List<DeadLetters.Range> ranges, Throwable failure) {
        if (failure instanceof UnusableTopicException unusable) {
            if (settings.waitsForDeadLetters()) {
                block(String.valueOf(unusable.getMessage()), unusable.remedies());
            } else {
                discard(ranges, String.valueOf(unusable.getMessage()));
            }
            return;
        }
        problem =
                "the dead-letter topic cannot be written yet: "
                        + (failure instanceof MlogException known
                                ? known.reason()
                                : failure.toString());
        context.after(RETRY.delayMs(1), this::writeNext);
    }

    private void block(String reason, List<Remedy> remedies) {
        problem = "records wait for their dead letters, and delivery will stop";
        String inFull = problem + ", because " + reason;
        if (context.totals().blocked.put(lead, new DeliveryTotals.Blocked(inFull, remedies))
                == null) {
            LOG.warn("{}: {}", lead, inFull);
        }
        context.after(BLOCKED_RETRY.delayMs(1), this::writeNext);
    }

    private void discard(List<DeadLetters.Range> ranges, String reason) {
        String message = "records are discarded instead of dead-lettered, because " + reason;
        if (!message.equals(problem) || isOutdated()) {
            LOG.warn("{}, from offset {} on: {}", lead, ranges.getFirst().firstOffset(), message);
        }
        problem = message;
        discardedAtMs = context.nowMs();
        countDiscarded(finish(ranges, Long.MAX_VALUE));
        context.owner().execute(this::writeNext);
    }

    /** Ends the waiting of the ranges up to an offset, and returns the number of their records. */
    private long finish(List<DeadLetters.Range> ranges, long lastOffset) {
        context.totals().blocked.remove(lead);
        long records = 0;
        for (DeadLetters.Range range : ranges) {
            if (range.firstOffset() > lastOffset) {
                break;
            }
            records += Math.min(lastOffset, range.lastOffset()) - range.firstOffset() + 1;
            if (range.lastOffset() > lastOffset) {
                waiting.getFirst().rest = range.from(lastOffset + 1);
            } else {
                finishing = true;
                waiting.removeFirst().done.complete(null);
                finishing = false;
            }
        }
        return records;
    }

    /** Whether the records that are being archived now have been counted here already. */
    boolean isFinishing() {
        return finishing;
    }

    /** Counts records that were given up without a dead letter. */
    void countDiscarded(long records) {
        discarded += records;
        context.totals().discarded.addAndGet(records);
    }

    long written() {
        return written;
    }

    long discarded() {
        return discarded;
    }

    String problem() {
        return isIdle() && isOutdated() ? "" : problem;
    }

    private boolean isOutdated() {
        return context.nowMs() - discardedAtMs >= REPORT_DISCARD_MS;
    }

    boolean isIdle() {
        return waiting.isEmpty();
    }

    @Override
    public void stop() {
        closed = true;
        context.totals().blocked.remove(lead);
    }
}
