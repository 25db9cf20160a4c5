package io.mlog.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.storage.remote.ObjectStore.Content;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.ReadableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** A server that stalls holds no caller, and no timeout interrupts one. */
@Execution(ExecutionMode.CONCURRENT)
final class S3TimeoutsTest {
    private static final Duration PATIENCE = Duration.ofMillis(400);
    private static final Duration FOR_EVER = Duration.ofDays(1);

    /** Otherwise loading the SDK's classes would use up the patience. */
    @BeforeAll
    static void loadTheSdk() throws IOException {
        try (S3Fixture s3 =
                S3Fixture.serving(exchange ->
                        exchange.respond(
                                200, "x".repeat(exchange.body().length), S3ResponsesTest.ETAG))) {
            s3.store().put("key", Content.of(ByteBuffer.allocate(0)));
            var _ = s3.read(0, -1);
        }
    }

    @Test
    void requestWithoutAResponseTimesOut() throws Exception {
        try (S3Fixture s3 = S3Fixture.serving(PATIENCE, _ -> Thread.sleep(FOR_EVER))) {
            assertThatThrownBy(() -> s3.read(0, -1)).hasMessageContaining("timed out");
            assertThatThrownBy(() -> s3.store().delete("key")).hasMessageContaining("timed out");
            assertThatThrownBy(() -> s3.store().list("", "")).hasMessageContaining("timed out");
            assertThat(Thread.interrupted()).isFalse();
        }
    }

    @Test
    void uploadThatTheServerStopsReadingTimesOutAndItsConnectionIsClosed() throws Exception {
        int size = 32 << 20;
        CountDownLatch failed = new CountDownLatch(1);
        CompletableFuture<Long> received = new CompletableFuture<>();
        try (S3Fixture s3 =
                S3Fixture.serving(
                        PATIENCE.multipliedBy(2),
                        exchange -> {
                            exchange.send("HTTP/1.1 100 Continue\r\n\r\n");
                            failed.await();
                            received.complete(
                                    exchange.in().transferTo(OutputStream.nullOutputStream()));
                        })) {
            // On a busy machine the request can time out before it reaches the server.
            do {
                assertThatThrownBy(
                                () -> s3.store().put("key", Content.of(ByteBuffer.allocate(size))))
                        .hasMessageContainingAll("cannot write s3://logs/prod/key", "timed out");
            } while (s3.server().requests().isEmpty());
            assertThat(Thread.interrupted()).isFalse();

            failed.countDown();
            assertThat(received.get()).isLessThan(size);
        }
    }

    /** The SDK's own timeout expires while the content is being read. */
    @Test
    void timeoutDuringAReadOfTheContentLeavesItsFileOpen(@TempDir Path directory) throws Exception {
        Set<Thread> readers = ConcurrentHashMap.newKeySet();
        AtomicInteger reads = new AtomicInteger();
        try (FileChannel segment =
                        FileChannel.open(Files.write(directory.resolve("segment"), new byte[100]));
                S3Fixture s3 = S3Fixture.serving(PATIENCE, _ -> Thread.sleep(FOR_EVER))) {
            Content slow =
                    content(
                            100,
                            (position, target) -> {
                                readers.add(Thread.currentThread());
                                if (reads.incrementAndGet() > 1) {
                                    LockSupport.parkNanos(PATIENCE.multipliedBy(2).toNanos());
                                }
                                segment.read(target, position);
                            });

            // The first read is for the checksum; the second is on behalf of the SDK.
            do {
                reads.set(0);
                assertThatThrownBy(() -> s3.store().put("key", slow))
                        .hasMessageContaining("timed out");
            } while (reads.get() < 2);

            assertThat(readers).containsExactly(Thread.currentThread());
            assertThat(Thread.interrupted()).isFalse();
            assertThat(segment.isOpen()).isTrue();
        }
    }

    @Test
    void failureOfTheContentIsReportedAsItIs() throws Exception {
        IOException failure = new IOException("the segment was deleted");
        AtomicInteger reads = new AtomicInteger();
        Content vanishing =
                content(
                        100,
                        (_, target) -> {
                            if (reads.incrementAndGet() > 1) {
                                throw failure;
                            }
                            target.position(target.limit());
                        });
        try (S3Fixture s3 = S3Fixture.serving(_ -> Thread.sleep(FOR_EVER))) {
            assertThatThrownBy(() -> s3.store().put("key", vanishing)).isSameAs(failure);
        }
    }

    @Test
    void bodyThatStallsOrTricklesTimesOut() throws Exception {
        for (Duration pause : new Duration[] {FOR_EVER, Duration.ofMillis(10)}) {
            try (S3Fixture s3 =
                    S3Fixture.serving(
                            PATIENCE,
                            exchange -> {
                                exchange.head(200, 1 << 20);
                                while (true) {
                                    exchange.send("x");
                                    Thread.sleep(pause);
                                }
                            })) {
                assertThatThrownBy(() -> s3.read(0, -1))
                        .hasMessageContainingAll("cannot read s3://logs/prod/a/key", "timed out");
                assertThat(Thread.interrupted()).isFalse();
            }
        }
    }

    @Test
    void closingAHalfReadBodyClosesTheConnectionInsteadOfDrainingIt() throws Exception {
        String piece = "x".repeat(1 << 16);
        int pieces = 1 << 15;
        CompletableFuture<Integer> sent = new CompletableFuture<>();
        try (S3Fixture s3 =
                S3Fixture.serving(exchange -> {
                    // Without "Connection: close", the client has a reason to drain the body.
                    exchange.send("HTTP/1.1 200 OK\r\nContent-Length: 2147483648\r\n\r\n");
                    int count = 0;
                    try {
                        for (; count < pieces; count++) {
                            exchange.send(piece);
                        }
                    } finally {
                        sent.complete(count);
                    }
                })) {
            try (ReadableByteChannel body = s3.store().get("key", 0, -1)) {
                assertThat(body.read(ByteBuffer.allocate(10))).isPositive();
            }

            assertThat(sent.get()).isLessThan(pieces / 10);
        }
    }

    private interface Reader {
        void read(long position, ByteBuffer target) throws IOException;
    }

    private static Content content(long size, Reader reader) {
        return new Content() {
            @Override
            public long size() {
                return size;
            }

            @Override
            public void read(long position, ByteBuffer target) throws IOException {
                reader.read(position, target);
            }
        };
    }
}
