package io.mlog.shares.delivery;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.services.runtime.Timer;
import io.mlog.shares.deadletter.DeadLetterWriter;
import io.mlog.shares.deadletter.DeadLetters;
import io.mlog.shares.deadletter.UnusableTopicException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/** Remembers the offsets of dead letters, and writes at most three at a time. */
final class FakeDeadLetters implements DeadLetterWriter {
    final List<Long> written = new ArrayList<>();
    final List<DeadLetters> requests = new ArrayList<>();
    Supplier<ErrorCode> error = () -> ErrorCode.NONE;
    IntSupplier delayMs = () -> 0;

    private final Timer timer;

    FakeDeadLetters(Timer timer) {
        this.timer = timer;
    }

    @Override
    public CompletableFuture<Long> write(DeadLetters letters) {
        requests.add(letters);
        return CompletableFuture.supplyAsync(
                () -> writeNow(letters), task -> timer.after(delayMs.getAsInt(), task));
    }

    private long writeNow(DeadLetters letters) {
        ErrorCode code = error.get();
        if (code == ErrorCode.INVALID_CONFIG) {
            throw new UnusableTopicException("failed by the test", List.of());
        }
        if (code != ErrorCode.NONE) {
            throw new MlogException(code, "failed by the test");
        }
        letters.ranges().stream()
                .flatMapToLong(
                        each -> LongStream.rangeClosed(each.firstOffset(), each.lastOffset()))
                .limit(3)
                .forEach(written::add);
        return written.getLast();
    }
}
