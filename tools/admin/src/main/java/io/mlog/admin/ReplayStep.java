package io.mlog.admin;

import io.mlog.client.AdminClient;
import io.mlog.client.Deadline;
import io.mlog.client.Records;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.FetchBatch;
import io.mlog.protocol.FetchedRecord;
import io.mlog.protocol.ListOffsets;
import io.mlog.protocol.NewRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/** One step of a {@link Replay}, which is limited in time and memory. One use; blocks. */
final class ReplayStep {
    private static final long STEP_MS = 2000;
    private static final long STEP_BYTES = 2 << 20;
    private static final int PAGE_RECORDS = 100;
    private static final int PAGE_BYTES = 256 << 10;
    private static final int BYTES_PER_HEADER = 50;
    private static final int SAMPLE_RECORDS = 100;

    /** Of the 4,096 characters of a commit, the rest is for a page that is sent only in part. */
    private static final int MAX_METADATA_CHARS = 3500;

    private final AdminClient admin;
    private final String group;
    private final Predicate<DeadLetterRecord> selected;
    private final ReplaySender sender;
    private final ReplayGroup progress;
    private final Replay.Action action;
    private final Deadline deadline;
    private final Map<String, Long> topics = new TreeMap<>();
    private final Map<String, Replay.Problem> problems = new LinkedHashMap<>();
    private final List<Replay.Entry> sample = new ArrayList<>();
    private long withoutHeaders;
    private long unverified;
    private long readBytes;

    ReplayStep(
            AdminClient admin,
            String group,
            Predicate<DeadLetterRecord> selected,
            ReplaySender sender,
            ReplayGroup progress,
            Replay.Action action) {
        this.admin = admin;
        this.group = group;
        this.selected = selected;
        this.sender = sender;
        this.progress = progress;
        this.action = action;
        this.deadline = Deadline.in(STEP_MS, admin.caller().clock());
    }

    Replay.Step run(String topic, List<Replay.Range> ranges) {
        List<Replay.Range> rest = new ArrayList<>();
        for (Replay.Range range : ranges) {
            long next =
                    isOver()
                            ? range.from()
                            : scan(new TopicPartition(topic, range.partition()), range);
            if (next < range.to()) {
                rest.add(new Replay.Range(range.partition(), next, range.to()));
            }
        }
        return new Replay.Step(
                topics, withoutHeaders, unverified, List.copyOf(problems.values()), sample, rest);
    }

    private boolean isOver() {
        return readBytes >= STEP_BYTES || deadline.remainingMs() <= 0;
    }

    /** Handles at least one page, and returns the offset at which to continue. */
    private long scan(TopicPartition partition, Replay.Range range) {
        ReplayedOffsets done = progress.read(partition);
        done.add(0, admin.listOffset(partition, new ListOffsets.At.Earliest()).offset().orElse(0));
        long next = done.nextPending(range.from());
        while (next < range.to()) {
            Page page = new Page(partition, done, next);
            page.read(range.to());
            if (action == Replay.Action.PREVIEW) {
                page.jobs.forEach(page::finish);
            } else {
                page.apply();
            }
            next = done.nextPending(page.end);
            if (isOver()) {
                break;
            }
        }
        return next;
    }

    private static long sizeOf(NewRecord record) {
        return record.sizeBytes() + BYTES_PER_HEADER * (1L + record.headers().size());
    }

    /** The dead letters of one fetch, which are sent and then committed together. */
    private final class Page {
        private final TopicPartition partition;
        private final ReplayedOffsets done;
        private final long from;
        private final List<Long> pending = new ArrayList<>();
        private final List<ReplaySender.Job> jobs = new ArrayList<>();
        private final Set<Long> finished = new HashSet<>();
        private long end;

        Page(TopicPartition partition, ReplayedOffsets done, long from) {
            this.partition = partition;
            this.done = done;
            this.from = from;
        }

        void read(long to) {
            Records records = admin.records();
            FetchBatch.Response fetched =
                    admin.caller()
                            .await(
                                    records.fetch(
                                            partition,
                                            from,
                                            (int) Math.min(PAGE_RECORDS, to - from),
                                            PAGE_BYTES,
                                            Duration.ofMillis(STEP_MS)));
            end = Math.min(to, fetched.nextOffset());
            if (end <= from) {
                throw new MlogException(
                        ErrorCode.OFFSET_NOT_AVAILABLE,
                        "offset %s of %s cannot be read yet: try again".formatted(from, partition));
            }
            for (FetchedRecord record : fetched.entries()) {
                long offset = record.offset();
                readBytes += sizeOf(new NewRecord(record.key(), record.value(), record.headers()));
                if (offset < end && done.nextPending(offset) == offset) {
                    DeadLetterRecord.of(record)
                            .filter(letter -> letter.group().equals(group))
                            .ifPresent(this::add);
                    if (isOver()) {
                        end = offset + 1;
                    }
                }
            }
        }

        private void add(DeadLetterRecord letter) {
            long offset = letter.record().offset();
            pending.add(offset);
            if (!selected.test(letter)) {
                return;
            }
            if (action == Replay.Action.SKIP) {
                finished.add(offset);
                topics.merge(letter.origin().topic(), 1L, Long::sum);
                return;
            }
            sender.prepare(letter, reason -> fail(offset, reason))
                    .ifPresent(job -> {
                        jobs.add(job);
                        readBytes += sizeOf(job.record());
                        if (action == Replay.Action.PREVIEW && sample.size() < SAMPLE_RECORDS) {
                            sample.add(
                                    new Replay.Entry(
                                            partition.partition(),
                                            letter.record(),
                                            letter.reason(),
                                            letter.deliveries()));
                        }
                    });
        }

        void apply() {
            checkMetadataFits();
            try {
                sender.send(jobs, this::finish, (job, reason) -> fail(job.offset(), reason));
            } finally {
                done.record(from, end, pending, finished);
                progress.write(partition, done);
            }
        }

        private void checkMetadataFits() {
            Set<Long> all = new HashSet<>(finished);
            jobs.forEach(job -> all.add(job.offset()));
            ReplayedOffsets after = done.copy();
            after.record(from, end, pending, all);
            if (after.metadata().length()
                    > Math.max(MAX_METADATA_CHARS, done.metadata().length())) {
                throw new MlogException(
                        ErrorCode.POLICY_VIOLATION,
                        ("the replay stopped at offset %s of %s, because too many separate dead letters are left"
                                        + " pending between replayed ones: replay the older ones too, or give them up with --skip")
                                .formatted(from, partition));
            }
        }

        void finish(ReplaySender.Job job) {
            finished.add(job.offset());
            topics.merge(job.target().topic(), 1L, Long::sum);
            withoutHeaders += job.headersLost() ? 1 : 0;
            unverified += job.unverified() ? 1 : 0;
        }

        private void fail(long offset, String reason) {
            problems.merge(
                    reason,
                    new Replay.Problem(reason, 1, partition.partition(), offset),
                    Replay.Problem::plus);
        }
    }
}
