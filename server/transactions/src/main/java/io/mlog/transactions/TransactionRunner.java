package io.mlog.transactions;

import io.mlog.core.metadata.image.KeySettings;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.ProducerIdRange;
import io.mlog.core.transaction.Step;
import io.mlog.core.transaction.Transaction;
import io.mlog.core.transaction.TransactionMachine;
import io.mlog.core.transaction.TransactionState;
import io.mlog.core.transaction.TransactionVersion;
import io.mlog.core.transaction.TransactionalProducer;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.services.coordinator.PartitionLoad;
import io.mlog.services.coordinator.TopicLoads;
import io.mlog.services.memory.MemoryKind;
import io.mlog.services.runtime.Timer;
import io.mlog.services.transactions.ProducerIdentity;
import io.mlog.transactions.OpenRequests.Request;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out what the {@link TransactionMachine} of one partition of {@code __transaction_state}
 * decides, for one leadership: appends records, answers when they are committed, has markers
 * delivered, and aborts what is open for too long. Owner: {@link CoordinatorContext#owner}.
 *
 * <pre>
 * LOADING ── all is read and committed ─► SERVING
 *     any ── the leadership ends ─► CLOSED
 * </pre>
 */
final class TransactionRunner implements PartitionLoad.Target {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionRunner.class);
    private static final long WARN_EVERY_MS = 60_000;
    private static final int MOST_EXPIRED_AT_ONCE = 1_000;

    /** Longer than markers take; a partition without a leader must not delay the answer further. */
    private static final long MARKER_PATIENCE_MS = 500;

    private enum Phase {
        LOADING,
        SERVING,
        CLOSED
    }

    private record Adder(TransactionalProducer producer, TransactionVersion version) {}

    private record Addition(
            Set<TopicPartition> partitions, Map<String, Set<TopicId>> topicIds, Request request) {}

    private final TopicPartition name;
    private final StateLog log;
    private final PartitionLoad load;
    private final CoordinatorContext context;
    private final Supplier<MetadataImage> metadata;
    private final TransactionMetrics metrics;
    private final TransactionMachine machine;
    private final TransactionReserve reserve;
    private final OpenRequests requests;
    private final Map<Adder, Addition> additions = new HashMap<>();

    /** Of ongoing transactions, by the timer: setting the time of day moves none. */
    private final Map<String, Long> deadlinesMs = new LinkedHashMap<>();

    /** Of decided transactions, until their last record is appended. */
    private final Map<String, MarkerDelivery> deliveries = new LinkedHashMap<>();

    private Phase phase = Phase.LOADING;
    private long lastSerial;
    private long reportedBytes;
    private long warnAtMs = Long.MIN_VALUE;

    TransactionRunner(
            TopicPartition name,
            StateLog log,
            TopicLoads loads,
            CoordinatorContext context,
            Supplier<MetadataImage> metadata,
            TransactionMetrics metrics) {
        this.name = name;
        this.log = log;
        this.context = context;
        this.metadata = metadata;
        this.metrics = metrics;
        this.machine = new TransactionMachine(context.limits());
        this.reserve = new TransactionReserve(machine);
        this.requests = new OpenRequests(context.timer());
        this.load = log.newLoad(loads, name.partition(), this);
    }

    // ---- the leadership

    void load() {
        context.execute(load::run);
    }

    /** Reads once in each turn, so that the other runners continue. */
    @Override
    public boolean replay() {
        try {
            return load.read(batch -> StateLog.replay(batch, machine));
        } finally {
            reportMemory();
        }
    }

    @Override
    public void loaded() {
        phase = Phase.SERVING;
        limitMemory();
        machine.open().forEach(this::pursue);
        requests.ids().forEach(this::release);
    }

    boolean isLed() {
        return log.isLed();
    }

    /** The next leader finds in the log what is left to do. */
    void close() {
        phase = Phase.CLOSED;
        load.cancel();
        log.close();
        reportMemory();
        deliveries.values().forEach(delivery -> delivery.done().cancel(false));
        requests.refuseAll(
                ErrorCode.NOT_COORDINATOR, "this broker does not lead " + name + " any more");
    }

    /** Does what is due, and what could not be appended before. */
    void tick() {
        if (phase != Phase.SERVING) {
            return;
        }
        limitMemory();
        deadlinesMs.forEach((id, deadlineMs) -> {
            if (deadlineMs <= context.timer().nowMs()) {
                timeOut(id);
            }
        });
        List.copyOf(deliveries.keySet()).forEach(this::complete);
        machine.expire(nowMs(), context.deletionClock(), MOST_EXPIRED_AT_ONCE)
                .forEach(tombstone -> append(tombstone, () -> {}));
    }

    /**
     * Each partition gets an equal part of the smallest broker's share, so that any one broker can
     * coordinate all of them after a failover.
     */
    private void limitMemory() {
        reserve.limit(
                context.memory().admissionBytes(MemoryKind.TRANSACTIONS) / StateTopic.PARTITIONS);
    }

    private void reportMemory() {
        long bytes = phase == Phase.CLOSED ? 0 : machine.usedBytes();
        context.memory().add(MemoryKind.TRANSACTIONS, bytes - reportedBytes);
        reportedBytes = bytes;
    }

    /** Kafka's responses about transactions have no error message, so the log has it. */
    private void warnOfMemory(String message) {
        if (context.timer().nowMs() >= warnAtMs) {
            warnAtMs = context.timer().nowMs() + WARN_EVERY_MS;
            LOG.warn("{}: {}", name, message);
        }
    }

    /** In a producer's last epoch the abort takes a fresh id, and is left to the next tick. */
    private void timeOut(String id) {
        Step step = machine.abort(id, nowMs());
        if (step instanceof Step.Write abort) {
            append(abort, metrics::timedOut);
        } else if (step instanceof Step.NeedsProducerId) {
            context.producerIds()
                    .get()
                    .thenAcceptAsync(fresh -> machine.supply(fresh.producerId()), context::execute);
        }
    }

    // ---- requests

    CompletableFuture<ProducerIdentity> init(
            TransactionalProducer producer, int timeoutMs, String principal) {
        String id = producer.transactionalId();
        machine.retireProducerIdsBelow(ProducerIdRange.firstUsable(metadata.get()));
        Supplier<Step> decide =
                () -> machine.init(id, timeoutMs, producer.producerId(), producer.epoch(), nowMs());
        return ask(id, () -> reserve.init(principal, id, decide))
                .thenApply(given -> {
                    reserve.initialized(principal, given.producerId());
                    return given;
                });
    }

    /**
     * Partitions that come while others are held join them, so that one record adds them all. Not
     * in version 1: they would overtake a held copy of the last EndTxn, which would then end their
     * transaction.
     */
    CompletableFuture<ProducerIdentity> add(
            TransactionalProducer producer,
            List<TopicPartition> partitions,
            Map<String, Set<TopicId>> topicIds,
            TransactionVersion version) {
        Adder adder = new Adder(producer, version);
        Addition earlier = additions.get(adder);
        if (earlier != null && earlier.request.isHeld() && version == TransactionVersion.V2) {
            earlier.partitions.addAll(partitions);
            topicIds.forEach((topic, ids) ->
                    earlier.topicIds.merge(
                            topic,
                            ids,
                            (first, second) ->
                                    Stream.concat(first.stream(), second.stream())
                                            .collect(Collectors.toSet())));
            return earlier.request.answer;
        }
        Set<TopicPartition> all = new TreeSet<>(partitions);
        Map<String, Set<TopicId>> allIds = new HashMap<>(topicIds);
        Request request =
                requests.open(
                        producer.transactionalId(),
                        () -> reserve.add(producer, all, allIds, version, nowMs()));
        Addition addition = new Addition(all, allIds, request);
        additions.put(adder, addition);
        request.answer.whenComplete((done, failure) -> additions.remove(adder, addition));
        attempt(request);
        return request.answer;
    }

    CompletableFuture<ProducerIdentity> verify(
            TransactionalProducer producer,
            TopicPartition partition,
            Map<String, Set<TopicId>> topicIds) {
        return ask(
                producer.transactionalId(),
                () -> machine.verify(producer, partition, topicIds, nowMs()));
    }

    CompletableFuture<ProducerIdentity> end(
            TransactionalProducer producer, boolean commit, TransactionVersion version) {
        String id = producer.transactionalId();
        return ask(id, () -> decideEnd(producer, commit, version))
                .thenCompose(next -> afterMarkers(id, next));
    }

    /**
     * What looks like a repeat in version 1 may be the end of a later transaction, when another
     * broker has taken over and this one does not know yet.
     */
    private Step decideEnd(
            TransactionalProducer producer, boolean commit, TransactionVersion version) {
        Step step = machine.end(producer, commit, version, nowMs());
        return step instanceof Step.Done && version == TransactionVersion.V1
                ? machine.restate(producer.transactionalId())
                : step;
    }

    CompletableFuture<ProducerIdentity> abort(String id, OptionalLong startMs) {
        return ask(
                        id,
                        () ->
                                startMs.isPresent()
                                        ? machine.abortIfBegunAt(id, startMs.getAsLong(), nowMs())
                                        : machine.abort(id, nowMs()))
                .thenCompose(next -> afterMarkers(id, next));
    }

    /**
     * A program that commits and then reads finds its records; its next transaction would wait for
     * the markers anyway.
     */
    private CompletableFuture<ProducerIdentity> afterMarkers(String id, ProducerIdentity next) {
        MarkerDelivery delivery = deliveries.get(id);
        if (delivery == null) {
            return CompletableFuture.completedFuture(next);
        }
        CompletableFuture<ProducerIdentity> answer = new CompletableFuture<>();
        Runnable respond =
                () -> {
                    if (isMissedByLookups(delivery.rest())) {
                        answer.completeExceptionally(
                                new MlogException(
                                        ErrorCode.CONCURRENT_TRANSACTIONS,
                                        "transaction '%s' is committed, but a partition with a key index lacks its marker; retry"
                                                .formatted(id)));
                    } else {
                        answer.complete(next);
                    }
                };
        Timer.Cancellable patience = context.timer().after(MARKER_PATIENCE_MS, respond);
        delivery.done()
                .whenComplete((done, cancelled) -> {
                    patience.cancel();
                    respond.run();
                });
        return answer;
    }

    /** A lookup by key must see every acknowledged commit (decision 57). */
    private boolean isMissedByLookups(Transaction rest) {
        MetadataImage image = metadata.get();
        return rest.state() == TransactionState.PREPARE_COMMIT
                && rest.partitions().stream()
                        .flatMap(partition -> image.topic(partition.topic()).stream())
                        .anyMatch(topic -> KeySettings.of(image, topic).index());
    }

    Transaction describe(String id) {
        requireLoaded();
        MarkerDelivery delivery = deliveries.get(id);
        return delivery != null
                ? delivery.rest()
                : machine.find(id)
                        .orElseThrow(() ->
                                new MlogException(
                                        ErrorCode.TRANSACTIONAL_ID_NOT_FOUND,
                                        "there is no transactional id '" + id + "'"));
    }

    Collection<Transaction> all() {
        requireLoaded();
        return machine.all();
    }

    Collection<Transaction> open() {
        return phase == Phase.SERVING ? machine.open() : List.of();
    }

    private void requireLoaded() {
        if (phase == Phase.LOADING) {
            throw new MlogException(loading().error(), loading().message());
        }
    }

    private Step.Refused loading() {
        return new Step.Refused(
                ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
                "the coordinator is loading " + name + " or waiting for its replicas; retry");
    }

    // ---- steps

    private CompletableFuture<ProducerIdentity> ask(String id, Supplier<Step> decide) {
        Request request = requests.open(id, decide);
        attempt(request);
        return request.answer;
    }

    private void attempt(Request request) {
        if (phase == Phase.LOADING) {
            request.hold(loading());
        } else if (!request.answer.isDone()) {
            take(request.decide.get(), request);
        }
    }

    private void take(Step step, Request request) {
        switch (step) {
            case Step.Done(long producerId, short epoch) ->
                    request.answer.complete(new ProducerIdentity(producerId, epoch));
            case Step.Refused refused when refused.error() == ErrorCode.CONCURRENT_TRANSACTIONS ->
                    request.hold(refused);
            case Step.Refused(ErrorCode error, String message) -> {
                if (error == ErrorCode.COORDINATOR_NOT_AVAILABLE) {
                    warnOfMemory(message);
                }
                request.refuse(error, message);
            }
            case Step.NeedsProducerId() ->
                    context.producerIds()
                            .get()
                            .whenComplete((fresh, failure) ->
                                    context.execute(() -> supply(fresh, request)));
            case Step.Write write ->
                    append(write, () -> take(write.then(), request))
                            .ifPresent(why ->
                                    request.refuse(
                                            log.isLed()
                                                    ? ErrorCode.COORDINATOR_NOT_AVAILABLE
                                                    : ErrorCode.NOT_COORDINATOR,
                                            why));
        }
    }

    private void supply(@Nullable ProducerIdentity fresh, Request request) {
        if (fresh == null) {
            request.refuse(
                    ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
                    "producer ids cannot be allocated at the moment; retry");
        } else {
            machine.supply(fresh.producerId());
            attempt(request);
        }
    }

    /** Returns why the record could not be appended; nothing has changed then. */
    private Optional<String> append(Step.Write write, Runnable whenCommitted) {
        try {
            log.append(
                    write,
                    () -> {
                        committed(write);
                        whenCommitted.run();
                        release(write.id());
                    });
            return Optional.empty();
        } catch (MlogException refusal) {
            machine.failed(write.id());
            return Optional.of(refusal.reason());
        }
    }

    private void committed(Step.Write write) {
        machine.committed(write.id());
        reportMemory();
        Transaction next = write.next();
        if (next != null) {
            metrics.reached(next.state());
            pursue(next);
        }
    }

    private void release(String id) {
        requests.release(id).forEach(this::attempt);
    }

    /** Begins what brings an open transaction to its end. */
    private void pursue(Transaction transaction) {
        String id = transaction.id();
        if (transaction.state() == TransactionState.ONGOING) {
            deadlinesMs.putIfAbsent(id, context.timer().nowMs() + transaction.leftMs(nowMs()));
        } else if (transaction.state().isPrepared()) {
            deadlinesMs.remove(id);
            MarkerDelivery delivery =
                    new MarkerDelivery(context, metadata, transaction, name.partition());
            deliveries.put(id, delivery);
            delivery.done().thenRun(() -> complete(id));
            delivery.start(log.epoch(), ++lastSerial);
        }
    }

    private void complete(String id) {
        MarkerDelivery delivery = deliveries.get(id);
        if (delivery != null
                && delivery.done().isDone()
                && machine.complete(id, nowMs()) instanceof Step.Write last
                && append(last, () -> {}).isEmpty()) {
            deliveries.remove(id);
        }
    }

    private long nowMs() {
        return context.clock().millis();
    }
}
