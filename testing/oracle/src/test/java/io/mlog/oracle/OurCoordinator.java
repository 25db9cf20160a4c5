package io.mlog.oracle;

import static io.mlog.core.transaction.TransactionVersion.V2;

import io.mlog.core.clock.DeletionClock;
import io.mlog.core.transaction.Step;
import io.mlog.core.transaction.Transaction;
import io.mlog.core.transaction.TransactionMachine;
import io.mlog.core.transaction.TransactionState;
import io.mlog.model.ErrorCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;

/**
 * Our machine with the least runner that drives it: one leadership, in which no request is held.
 */
final class OurCoordinator {
    private record Pending(Step.Write write, Event cause) {}

    private final TransactionMachine machine = new TransactionMachine(History.LIMITS);
    private final List<Effect.Append> log;
    private final LongSupplier producerIds;
    private final Map<String, Pending> pending = new HashMap<>();
    private final Set<String> markersDue = new HashSet<>();
    private final List<Effect> effects = new ArrayList<>();

    /** Kafka dates COMPLETE when the markers become due, so the machine is told that time. */
    private final Map<String, Long> preparedMs = new HashMap<>();

    OurCoordinator(List<Effect.Append> log, LongSupplier producerIds) {
        this.log = List.copyOf(log);
        this.producerIds = producerIds;
    }

    List<Effect> apply(Event event, long nowMs) {
        effects.clear();
        switch (event) {
            case Event.Request request -> ask(event, () -> decide(request, nowMs));
            case Event.Settle(var ids, var committed) ->
                    ids.forEach(id -> settle(id, committed, nowMs));
            case Event.WriteMarkers() -> prepared().forEach(this::writeMarkers);
            case Event.AbortTimedOut() ->
                    machine.open().stream()
                            .filter(open -> open.leftMs(nowMs) < 0)
                            .map(Transaction::id)
                            .forEach(id -> ask(event, () -> machine.abort(id, nowMs)));
            case Event.Expire() ->
                    machine.expire(nowMs, DeletionClock.UNCHECKED, Integer.MAX_VALUE)
                            .forEach(write -> follow(event, write));
            case Event.Load() -> {
                log.forEach(record -> machine.load(record.id(), record.transaction().orElse(null)));
                prepared().forEach(transaction -> onPrepared(transaction, nowMs));
            }
        }
        return List.copyOf(effects);
    }

    Optional<Description> describe(String id) {
        return machine.find(id)
                .map(found ->
                        new Description(
                                found.state().kafkaName(),
                                found.producerId(),
                                found.epoch(),
                                found.timeoutMs(),
                                found.startMs()));
    }

    private Step decide(Event.Request request, long nowMs) {
        return switch (request) {
            case Event.Init(var asker, var timeoutMs) ->
                    machine.init(request.id(), timeoutMs, asker.producerId(), asker.epoch(), nowMs);
            case Event.Add(var asker, var partitions, var version) ->
                    machine.add(asker, partitions, Map.of(), version, nowMs);
            case Event.Verify(var asker, var partition) ->
                    machine.verify(asker, partition, Map.of(), nowMs);
            case Event.End(var asker, var commit, var version) ->
                    machine.end(asker, commit, version, nowMs);
        };
    }

    private void ask(Event cause, Supplier<Step> question) {
        Step step = question.get();
        if (step instanceof Step.NeedsProducerId) {
            machine.supply(producerIds.getAsLong());
            step = question.get();
        }
        follow(cause, step);
    }

    private void follow(Event cause, Step step) {
        if (step instanceof Step.Write write) {
            pending.put(write.id(), new Pending(write, cause));
            effects.add(Effect.Append.of(write.id(), write.next()));
        } else if (cause instanceof Event.Request request) {
            effects.add(answer(request, step));
        }
    }

    private static Effect answer(Event.Request request, Step step) {
        if (step instanceof Step.Refused refused) {
            return new Effect.Answer(request, Errors.forCode(refused.error().kafkaCode()));
        }
        var done = (Step.Done) step;
        boolean tellsEpoch =
                request instanceof Event.Init
                        || (request instanceof Event.End end && end.version() == V2);
        return tellsEpoch
                ? new Effect.Answer(request, Errors.NONE, done.producerId(), done.epoch())
                : new Effect.Answer(request, Errors.NONE);
    }

    private void settle(String id, boolean committed, long nowMs) {
        Pending settled = Objects.requireNonNull(pending.remove(id));
        if (committed) {
            machine.committed(id);
            follow(settled.cause(), settled.write().then());
            machine.find(id)
                    .filter(next -> next.state().isPrepared())
                    .ifPresent(next -> onPrepared(next, nowMs));
        } else {
            machine.failed(id);
            follow(
                    settled.cause(),
                    new Step.Refused(ErrorCode.COORDINATOR_NOT_AVAILABLE, "not appended"));
        }
    }

    private Stream<Transaction> prepared() {
        return machine.open().stream().filter(open -> open.state().isPrepared());
    }

    private void onPrepared(Transaction prepared, long nowMs) {
        preparedMs.put(prepared.id(), nowMs);
        if (prepared.partitions().isEmpty()) {
            writeMarkers(prepared);
        } else {
            markersDue.add(prepared.id());
        }
    }

    private void writeMarkers(Transaction prepared) {
        if (markersDue.remove(prepared.id())) {
            effects.add(
                    new Effect.Markers(
                            prepared.producerId(),
                            prepared.epoch(),
                            prepared.state() == TransactionState.PREPARE_COMMIT,
                            prepared.version() == V2 ? 2 : 0,
                            prepared.partitions()));
        }
        long atMs = Objects.requireNonNull(preparedMs.get(prepared.id()));
        follow(new Event.WriteMarkers(), machine.complete(prepared.id(), atMs));
    }
}
