package io.mlog.rest;

import io.mlog.model.ErrorCode;
import io.mlog.services.http.Http;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.IntSupplier;

/**
 * Follows a topic as server-sent events, whose IDs are cursors. The broker asks for the next part
 * only when the socket has taken the previous one, so a stalled client has no thread and causes no
 * fetches. Temporary errors are retried; any other error is the last event.
 */
final class EventStream implements Http.BodyStream {
    static final String CONTENT_TYPE = "text/event-stream";

    /** The longest silence, and the interval at which the topic is described again. */
    private static final Duration HEARTBEAT = Duration.ofSeconds(15);

    private static final long RETRY_MS = 250;

    private final Follower follower;
    private final Executor threads;
    private final IntSupplier chunkBytes;
    private long recordsLeft;
    private long refreshAtNanos = System.nanoTime() + HEARTBEAT.toNanos();

    EventStream(Follower follower, Executor threads, IntSupplier chunkBytes, long maxRecords) {
        this.follower = follower;
        this.threads = threads;
        this.chunkBytes = chunkBytes;
        this.recordsLeft = maxRecords;
    }

    /** An event without data, which only sets the ID from which an EventSource resumes. */
    static String position(Cursor cursor) {
        return "id: " + cursor.text() + "\n\n";
    }

    @Override
    public CompletableFuture<Optional<ByteBuffer>> next() {
        try {
            return recordsLeft <= 0 || follower.subscription().isClosed()
                    ? CompletableFuture.completedFuture(Optional.empty())
                    : CompletableFuture.supplyAsync(() -> Optional.of(nextEvents()), threads);
        } catch (RejectedExecutionException stopping) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
    }

    private ByteBuffer nextEvents() {
        RecordLines out = new RecordLines(true, chunkBytes.getAsInt(), recordsLeft);
        try {
            read(out);
            recordsLeft -= out.records();
            if (out.records() == 0) {
                out.write(": keep-alive\n" + position(follower.reader().cursor()));
            }
        } catch (RuntimeException e) {
            out.write("event: problem\ndata: " + Problem.of(e).json() + "\n\n");
            recordsLeft = 0;
        }
        return out.bytes();
    }

    private void read(RecordLines out) {
        boolean refreshing = System.nanoTime() - refreshAtNanos >= 0;
        try {
            if (refreshing) {
                follower.refresh();
                refreshing = false;
                refreshAtNanos = System.nanoTime() + HEARTBEAT.toNanos();
            }
            follower.awaitRecords(out, refreshAtNanos);
        } catch (RuntimeException e) {
            Problem problem = Problem.of(e);
            // A leader may lag behind the metadata; describing the topic tells whether it is gone.
            boolean unknown = !refreshing && problem.code() == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
            if (problem.status() != 503 && !unknown) {
                throw problem;
            }
            refreshAtNanos = System.nanoTime();
            RestMemory.pause(RETRY_MS);
        }
    }
}
