package io.mlog.broker.keys;

import io.mlog.core.metadata.command.MetadataLog;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicIdPartition;
import io.mlog.model.TopicPartition;
import io.mlog.partitions.keys.LeadershipCheck;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Confirms a leadership by catching up with the metadata, which does not depend on clocks. One
 * barrier runs at a time, and the calls that arrive meanwhile share the next one, because the
 * metadata log limits the number of its waiting callers. Guarded by its monitor.
 */
final class MetadataLeadership implements LeadershipCheck {
    private final Supplier<CompletableFuture<?>> barrier;
    private final Supplier<MetadataImage> metadata;
    private boolean running;
    private @Nullable CompletableFuture<Void> next;

    /** The suppliers are {@link MetadataLog#barrier} and {@link MetadataLog#image}. */
    MetadataLeadership(Supplier<CompletableFuture<?>> barrier, Supplier<MetadataImage> metadata) {
        this.barrier = barrier;
        this.metadata = metadata;
    }

    @Override
    public CompletableFuture<Void> confirm(
            TopicIdPartition id, TopicPartition name, int leaderEpoch) {
        CompletableFuture<Void> confirmed = new CompletableFuture<>();
        var _ =
                nextBarrier()
                        .whenComplete((_, failure) -> {
                            if (failure != null) {
                                reject(confirmed, name, "cannot reach the controller, and may not");
                            } else if (!hasEpoch(id, name, leaderEpoch)) {
                                reject(confirmed, name, "has been replaced, and does not");
                            } else {
                                confirmed.complete(null);
                            }
                        });
        return confirmed;
    }

    private boolean hasEpoch(TopicIdPartition id, TopicPartition name, int leaderEpoch) {
        MetadataImage image = metadata.get();
        return image.topic(id.topicId()).isPresent()
                && image.partition(name).filter(it -> it.leaderEpoch() == leaderEpoch).isPresent();
    }

    private static void reject(CompletableFuture<Void> result, TopicPartition name, String why) {
        result.completeExceptionally(
                new MlogException(
                        ErrorCode.NOT_LEADER,
                        "this broker %s lead %s any more; refresh the metadata and retry"
                                .formatted(why, name)));
    }

    /** A running barrier may have read the controller's state before this call. */
    private CompletableFuture<Void> nextBarrier() {
        CompletableFuture<Void> passed;
        synchronized (this) {
            passed = next == null ? new CompletableFuture<>() : next;
            next = passed;
            if (running) {
                return passed;
            }
            running = true;
        }
        startNext();
        return passed;
    }

    private void startNext() {
        CompletableFuture<Void> passed;
        synchronized (this) {
            passed = next;
            next = null;
            running = passed != null;
        }
        if (passed != null) {
            var _ =
                    barrier.get()
                            .whenComplete((_, failure) -> {
                                startNext();
                                if (failure == null) {
                                    passed.complete(null);
                                } else {
                                    passed.completeExceptionally(failure);
                                }
                            });
        }
    }
}
