package io.mlog.cli.records;

import io.mlog.client.ConsumedRecord;
import io.mlog.client.ShareConsumer;
import io.mlog.client.SharedRecord;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.protocol.DecodedRecord;
import io.mlog.protocol.ShareAcknowledge.Action;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * Prints the records of a share group, one batch at a time. It accepts a record when the record is
 * flushed and, if the output is a pipe, has been read. Another thread writes, so that this one can
 * renew the locks while the output blocks. Closing the consumer releases the remaining records.
 *
 * <p>Owned by one thread, except {@link #stop}.
 */
final class SharePrintLoop {
    private static final Duration POLL = Duration.ofMillis(300);
    private static final int MAX_BATCH = 500;
    private static final long LOOK_MS = 10;

    /**
     * Batches grow while the output takes them this fast. A slow reader leaves records to others.
     */
    private static final long FAST_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** How long the output may take for the last records after a signal. */
    private static final long LAST_WRITE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final long LAST_LOOP_MS = 2500;

    private final ShareConsumer consumer;
    private final RecordPrinter printer;
    private final Optional<OutputPipe> pipe;
    private final RecordDecoder decoder;
    private final Consumer<String> warnings;
    private final ExecutorService writer =
            Executors.newSingleThreadExecutor(
                    Thread.ofPlatform().name("output").daemon().factory());
    private final CountDownLatch ended = new CountDownLatch(1);
    private boolean renewable = true;
    private volatile boolean holding;
    private volatile long stoppedNanos;
    private volatile boolean stopped;

    SharePrintLoop(
            ShareConsumer consumer,
            RecordPrinter printer,
            Optional<OutputPipe> pipe,
            RecordDecoder decoder,
            Consumer<String> warnings) {
        this.consumer = consumer;
        this.printer = printer;
        this.pipe = pipe;
        this.decoder = decoder;
        this.warnings = warnings;
    }

    /**
     * Prints until that number is reached, nobody reads the output, or {@link #stop} is called.
     * Then closes the consumer.
     */
    void run(long most) throws IOException, InterruptedException {
        try (consumer) {
            int batchSize = 1;
            for (long printed = 0; printed < most && !stopped && !isAbandoned(); ) {
                List<SharedRecord> records =
                        consumer.poll(POLL, (int) Math.min(batchSize, most - printed));
                if (!records.isEmpty()) {
                    holding = true;
                    long tookNanos = new Batch(records).deliver();
                    holding = false;
                    printed += records.size();
                    batchSize =
                            tookNanos < FAST_NANOS
                                    ? Math.clamp(2L * records.size(), batchSize, MAX_BATCH)
                                    : Math.max(1, records.size() / 2);
                }
            }
        } catch (IOException e) {
            if (!PrintLoop.isReaderGone(e)) {
                throw e;
            }
        } finally {
            writer.shutdown();
            ended.countDown();
        }
    }

    /**
     * Ends {@link #run} soon. Any thread.
     *
     * @return 0 if the loop only waits for an unreachable broker, so that the process can end
     */
    OptionalInt stop() {
        stoppedNanos = System.nanoTime();
        stopped = true;
        try {
            return ended.await(LAST_LOOP_MS, TimeUnit.MILLISECONDS) || holding
                    ? OptionalInt.empty()
                    : OptionalInt.of(0);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return OptionalInt.empty();
        }
    }

    private boolean isAbandoned() {
        return pipe.isPresent() && pipe.get().isAbandoned();
    }

    /** The records of one poll, until they are accepted. */
    private final class Batch {
        private final List<SharedRecord> records;
        private final long startedNanos = System.nanoTime();
        private long renewedNanos = startedNanos;
        private long acceptingNanos;
        private int accepted;

        Batch(List<SharedRecord> records) {
            this.records = records;
        }

        /** Returns how long the output took. */
        long deliver() throws IOException, InterruptedException {
            Future<long[]> writing = writer.submit(this::write);
            while (!isGivenUp()) {
                try {
                    acceptWhenRead(writing.get(LOOK_MS, TimeUnit.MILLISECONDS));
                    break;
                } catch (TimeoutException blocked) {
                    renewIfDue();
                } catch (ExecutionException e) {
                    if (e.getCause() instanceof IOException failure) {
                        throw failure;
                    }
                    throw new IllegalStateException(e.getCause());
                }
            }
            return System.nanoTime() - startedNanos - acceptingNanos;
        }

        /** Returns the position in the output at which each record ends. */
        private long[] write() throws IOException {
            List<ConsumedRecord> consumed = records.stream().map(SharedRecord::record).toList();
            List<DecodedRecord> decoded = decoder.decode(consumed);
            long[] ends = new long[consumed.size()];
            for (int i = 0; i < ends.length; i++) {
                printer.print(consumed.get(i), decoded.get(i));
                ends[i] = printer.position();
            }
            printer.flush();
            return ends;
        }

        /**
         * A reader such as head takes a whole block, uses a part and exits. So records count as
         * read only if the reader still exists a moment later, or if it has taken just one.
         */
        private void acceptWhenRead(long[] ends) throws InterruptedException {
            if (pipe.isEmpty()) {
                accept(ends.length);
                return;
            }
            while (accepted < ends.length && !isGivenUp()) {
                int read = countRead(ends);
                TimeUnit.MILLISECONDS.sleep(read > accepted ? LOOK_MS : 2);
                if (isAbandoned()) {
                    accept(countRead(ends) == accepted + 1 ? accepted + 1 : accepted);
                    return;
                }
                accept(read);
                renewIfDue();
            }
        }

        private int countRead(long[] ends) {
            long position = ends[ends.length - 1] - pipe.orElseThrow().unreadBytes();
            int read = accepted;
            while (read < ends.length && ends[read] <= position) {
                read++;
            }
            return read;
        }

        private boolean isGivenUp() {
            return stopped && System.nanoTime() - stoppedNanos > LAST_WRITE_NANOS;
        }

        private void accept(int count) {
            if (count > accepted) {
                long beganNanos = System.nanoTime();
                acknowledge(records.subList(accepted, count), Action.ACCEPT)
                        .ifPresent(reason ->
                                warnings.accept(
                                        "printed records could not be accepted, and may be delivered again: "
                                                + reason));
                accepted = count;
                acceptingNanos += System.nanoTime() - beganNanos;
            }
        }

        /** If a lock is lost, the accept fails later and reports it. */
        private void renewIfDue() {
            if (renewable
                    && accepted < records.size()
                    && System.nanoTime() - renewedNanos
                            > records.getFirst().lockDuration().toNanos() / 3) {
                renewedNanos = System.nanoTime();
                acknowledge(records.subList(accepted, records.size()), Action.RENEW);
            }
        }

        /** Returns the reason for a failure after which the loop can continue. */
        private Optional<String> acknowledge(List<SharedRecord> some, Action action) {
            try {
                consumer.acknowledge(some, action);
                return Optional.empty();
            } catch (MlogException e) {
                if (action == Action.RENEW && e.code() == ErrorCode.INVALID_CONFIG) {
                    renewable = false;
                    warnings.accept(
                            "the output is slow, and records may be delivered again: "
                                    + e.reason());
                } else if (e.code() != ErrorCode.INVALID_RECORD_STATE
                        && e.code() != ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
                        && e.code() != ErrorCode.UNKNOWN_TOPIC_ID
                        && e.code() != ErrorCode.POLICY_VIOLATION) {
                    throw e;
                }
                return Optional.of(e.reason());
            }
        }
    }
}
