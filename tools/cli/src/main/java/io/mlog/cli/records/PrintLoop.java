package io.mlog.cli.records;

import io.mlog.client.ConsumedRecord;
import io.mlog.client.ConsumerClient;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.DecodedRecord;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Takes records from a consumer, prints them, and commits the offsets after them: every second and
 * at the end. Only printed records are committed, and of a pipe only what its reader has taken
 * while it lives. When this process is killed, the next consumer with that id prints the records
 * since the last commit again.
 *
 * <p>Owned by one thread, except {@link #stop}.
 */
final class PrintLoop {
    private static final long COMMIT_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int MOST_PER_POLL = 10_000;

    /** Bounds the JSON in memory, which can be many times the size of the records. */
    private static final int MOST_DECODED = 500;

    /** How long a reader that lives may take for the last records after a signal. */
    private static final long LAST_READ_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** How long the loop may take after a signal when there is nothing to commit. */
    private static final long LAST_LOOP_MS = 300;

    private static final long LOOK_MS = 10;

    private final ConsumerClient consumer;
    private final RecordPrinter printer;
    private final Optional<OutputPipe> pipe;
    private final Task task;
    private Optional<LogEnds> ends = Optional.empty();
    private boolean begun;
    private final LongSupplier clock;
    private final PrintedOffsets offsets = new PrintedOffsets();
    private final CountDownLatch ended = new CountDownLatch(1);
    private long printed;
    private long committedNanos;
    private volatile boolean uncommitted;
    private volatile boolean stopped;

    /** What becomes of the consumer's place in the log. */
    enum Place {
        /** It has no name under which that could be kept. */
        FORGOTTEN,
        /** The next consumer of that name goes on behind what this one has printed. */
        KEPT,
        /** The same, and where this one begins counts as well, whatever it prints. */
        MOVED
    }

    /**
     * What is to be printed.
     *
     * @param most number of records after which the loop ends
     * @param ends asks for the ends of partitions, for a loop that ends there
     */
    record Task(
            long most,
            Place place,
            Optional<Function<Set<TopicPartition>, LogEnds>> ends,
            RecordDecoder decoder) {}

    /**
     * @param pipe that the printer writes to, if it is one
     */
    PrintLoop(
            ConsumerClient consumer,
            RecordPrinter printer,
            Optional<OutputPipe> pipe,
            Task task,
            LongSupplier clock) {
        this.consumer = consumer;
        this.printer = printer;
        this.pipe = pipe;
        this.task = task;
        this.clock = clock;
        this.committedNanos = clock.getAsLong();
    }

    /** Prints until that number is reached, nobody reads the output, or {@link #stop} is called. */
    void run() throws IOException {
        try {
            while (!stopped && printed < task.most() && !isAtEnd()) {
                List<ConsumedRecord> records = next();
                // A write reports a closed pipe too, and the first check takes a long time.
                if (records.isEmpty() && isAbandoned()) {
                    break;
                }
                begin();
                print(records);
                if (uncommitted && untilCommitNanos() <= 0) {
                    commit();
                }
            }
            finish();
        } catch (MlogException e) {
            // Printed records are committed, whatever error stopped the reading.
            commit();
            throw e;
        } catch (IOException e) {
            if (!isReaderGone(e)) {
                throw e;
            }
        } finally {
            ended.countDown();
        }
    }

    /**
     * Ends {@link #run} soon. Any thread.
     *
     * @return 0 when nothing is lost by ending the process at once: the loop may be waiting for a
     *     broker, or for the reader of its output
     */
    OptionalInt stop() {
        stopped = true;
        consumer.wakeup();
        try {
            boolean through = ended.await(LAST_LOOP_MS, TimeUnit.MILLISECONDS);
            return through || uncommitted ? OptionalInt.empty() : OptionalInt.of(0);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return OptionalInt.empty();
        }
    }

    /** After the first poll, by which the consumer knows where it begins. */
    private void begin() {
        if (!begun) {
            begun = true;

            ends = task.ends().map(ask -> ask.apply(consumer.positions().keySet()));
            // If the lookup fails, the polled records are not printed and must not be committed.
            uncommitted = task.place() == Place.MOVED;
        }
    }

    private boolean isAtEnd() {
        return ends.isPresent() && ends.get().areReached(consumer.positions());
    }

    /** Flushes the printed records before it waits for more. */
    private List<ConsumedRecord> next() throws IOException {
        int wanted = (int) Math.min(MOST_PER_POLL, task.most() - printed);
        List<ConsumedRecord> ready = consumer.poll(Duration.ZERO, wanted);
        if (!ready.isEmpty() || stopped) {
            return ready;
        }
        printer.flush();
        long patience = uncommitted ? Math.max(0, untilCommitNanos()) : COMMIT_INTERVAL_NANOS;
        return consumer.poll(Duration.ofNanos(patience), wanted);
    }

    private void print(List<ConsumedRecord> records) throws IOException {
        if (records.isEmpty()) {
            return;
        }
        if (pipe.isPresent() && (printed == 0 || !uncommitted)) {
            // A reader such as head takes a whole block, uses a part and exits. A commit that is
            // already due would come before that exit, and would skip the rest of the block.
            committedNanos = clock.getAsLong();
        }
        uncommitted = task.place() != Place.FORGOTTEN;
        for (int from = 0; from < records.size(); from += MOST_DECODED) {
            decodeAndPrint(records.subList(from, Math.min(records.size(), from + MOST_DECODED)));
        }
        if (pipe.isPresent() && uncommitted) {
            ConsumedRecord last = records.getLast();
            offsets.lastOfBatch(printer.position(), last.partition(), last.offset());
        }
        printed += records.size();
    }

    private void decodeAndPrint(List<ConsumedRecord> records) throws IOException {
        List<DecodedRecord> decoded = task.decoder().decode(records);
        for (int i = 0; i < records.size(); i++) {
            ConsumedRecord record = records.get(i);
            printer.print(record, decoded.get(i));
            if (pipe.isPresent() && uncommitted) {
                offsets.printed(printer.position(), record.partition(), record.offset());
            }
        }
    }

    /** Commits the rest once it is read: a reader that lives takes it, however slow it is. */
    private void finish() throws IOException {
        commit();
        long stoppedNanos = clock.getAsLong();
        while (uncommitted && !isAbandoned()) {
            if (stopped && clock.getAsLong() - stoppedNanos > LAST_READ_NANOS) {
                return;
            }
            pause();
            if (unreadBytes() == 0 || untilCommitNanos() <= 0) {
                commit();
            }
        }
    }

    private void commit() throws IOException {
        printer.flush();
        committedNanos = clock.getAsLong();
        if (!uncommitted || isAbandoned()) {
            return;
        }
        int unread = unreadBytes();
        if (unread == 0) {
            consumer.commit();
            offsets.clear();
            uncommitted = false;
        } else {
            Map<TopicPartition, Long> taken = offsets.takeBelow(printer.position() - unread);
            consumer.commit(taken);
        }
    }

    private boolean isAbandoned() {
        return pipe.isPresent() && pipe.get().isAbandoned();
    }

    private int unreadBytes() {
        return pipe.isPresent() ? pipe.get().unreadBytes() : 0;
    }

    private long untilCommitNanos() {
        return committedNanos + COMMIT_INTERVAL_NANOS - clock.getAsLong();
    }

    private static void pause() {
        try {
            TimeUnit.MILLISECONDS.sleep(LOOK_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** The reader of the output has closed it, like {@code head}: not an error. */
    static boolean isReaderGone(IOException error) {
        return String.valueOf(error.getMessage()).contains("Broken pipe");
    }
}
