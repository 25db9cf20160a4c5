package io.mlog.transactions;

import io.mlog.core.transaction.Step;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.services.runtime.Timer;
import io.mlog.services.transactions.ProducerIdentity;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The requests that a runner has not answered yet. One that meets a change of its transaction is
 * held until that is committed, where Kafka would send its client away to try again; none is open
 * for longer than {@value #PATIENCE_MS} ms. Owner: {@link CoordinatorContext#owner}.
 */
final class OpenRequests {
    static final long PATIENCE_MS = 5_000;
    static final int LIMIT = 20_000;

    private final Timer timer;
    private final Map<String, Set<Request>> byId = new LinkedHashMap<>();
    private int size;

    /** One request about one transactional id. */
    static final class Request {
        final String id;
        final Supplier<Step> decide;
        final CompletableFuture<ProducerIdentity> answer = new CompletableFuture<>();

        /** What it is told when its time is over; null unless it is held. */
        private Step.@Nullable Refused heldFor;

        private Request(String id, Supplier<Step> decide) {
            this.id = id;
            this.decide = decide;
        }

        void hold(Step.Refused why) {
            heldFor = why;
        }

        boolean isHeld() {
            return heldFor != null;
        }

        void refuse(ErrorCode error, String message) {
            answer.completeExceptionally(new MlogException(error, message));
        }

        private void expire() {
            if (heldFor == null) {
                refuse(
                        ErrorCode.COORDINATOR_NOT_AVAILABLE,
                        "the update of transaction '%s' was not committed within %d ms; it may still be committed, retry"
                                .formatted(id, PATIENCE_MS));
            } else {
                refuse(heldFor.error(), heldFor.message());
            }
        }
    }

    OpenRequests(Timer timer) {
        this.timer = timer;
    }

    /** A new request; it is refused already when too many are open. */
    Request open(String id, Supplier<Step> decide) {
        Request request = new Request(id, decide);
        if (size == LIMIT) {
            request.refuse(
                    ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
                    LIMIT + " requests are already waiting for this coordinator; retry");
            return request;
        }
        size++;
        Set<Request> same = byId.computeIfAbsent(id, first -> new LinkedHashSet<>());
        same.add(request);
        Timer.Cancellable timeout = timer.after(PATIENCE_MS, request::expire);
        request.answer.whenComplete((done, failure) -> {
            timeout.cancel();
            size--;
            same.remove(request);
            if (same.isEmpty()) {
                byId.remove(id);
            }
        });
        return request;
    }

    /** Lets the held requests of that id go on, the oldest first. */
    List<Request> release(String id) {
        List<Request> held =
                byId.getOrDefault(id, Set.of()).stream().filter(Request::isHeld).toList();
        held.forEach(request -> request.heldFor = null);
        return held;
    }

    List<String> ids() {
        return List.copyOf(byId.keySet());
    }

    void refuseAll(ErrorCode error, String message) {
        byId.values().stream()
                .flatMap(Set::stream)
                .toList()
                .forEach(request -> request.refuse(error, message));
    }
}
