package io.mlog.oracle;

import static io.mlog.core.transaction.TransactionVersion.V2;
import static org.apache.kafka.server.common.TransactionVersion.TV_0;
import static org.apache.kafka.server.common.TransactionVersion.TV_2;

import io.mlog.model.TopicPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import kafka.coordinator.transaction.TransactionCoordinator;
import kafka.coordinator.transaction.TransactionStateManager;
import kafka.server.ReplicaManager;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest;
import org.apache.kafka.common.requests.WriteTxnMarkersResponse;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.common.utils.internals.ProducerIdAndEpoch;
import org.apache.kafka.coordinator.transaction.TransactionMetadata;
import org.apache.kafka.server.common.RequestLocal;
import org.apache.kafka.server.util.RequestAndCompletionHandler;
import org.apache.kafka.storage.internals.log.UnifiedLog;
import scala.Option;
import scala.runtime.BoxedUnit;

/**
 * Kafka's coordinator with its loader and its sender of markers, for one leadership, on one thread.
 */
final class KafkaCoordinator {
    private final KafkaSurroundings.Clock clock = new KafkaSurroundings.Clock();
    private final Map<Set<String>, Consumer<Errors>> pending = new HashMap<>();
    private final List<Effect> effects = new ArrayList<>();
    private final TransactionStateManager states;
    private final KafkaSurroundings.MarkerQueue markers;
    private final TransactionCoordinator coordinator;

    KafkaCoordinator(List<Effect.Append> log, LongSupplier producerIds) {
        var records =
                log.stream().map(each -> new SimpleRecord(0, each.key(), each.value())).toList();
        var replicas = new ReplicaManager(new UnifiedLog(records), this::append);
        var scheduler = new KafkaSurroundings.AtOnce();
        var config = KafkaSurroundings.config(History.LIMITS);
        states =
                new TransactionStateManager(
                        0,
                        scheduler,
                        replicas,
                        KafkaSurroundings.METADATA,
                        config,
                        clock,
                        new Metrics(clock));
        markers = new KafkaSurroundings.MarkerQueue(states, clock);
        coordinator =
                new TransactionCoordinator(
                        config,
                        scheduler,
                        () -> producerIds::getAsLong,
                        states,
                        markers,
                        clock,
                        new LogContext());
        coordinator.startup(() -> 1, false);
    }

    List<Effect> apply(Event event, long nowMs) {
        effects.clear();
        clock.nowMs = nowMs;
        switch (event) {
            case Event.Init init -> init(init);
            case Event.Add add -> add(add);
            case Event.Verify verify -> verify(verify);
            case Event.End end -> end(end);
            case Event.Settle(var ids, var committed) ->
                    Objects.requireNonNull(pending.remove(Set.copyOf(ids)))
                            .accept(committed ? Errors.NONE : Errors.NOT_ENOUGH_REPLICAS);
            case Event.WriteMarkers() -> markers.generateRequests().forEach(this::writeMarkers);
            case Event.AbortTimedOut() ->
                    coordinator.abortTimedOutTransactions(
                            id -> (error, producerId, epoch) -> BoxedUnit.UNIT);
            case Event.Expire() -> states.removeExpiredTransactionalIds();
            case Event.Load() -> coordinator.onElection(0, 0);
        }
        return List.copyOf(effects);
    }

    /** Empty also for an id that has no record yet: {@link Difference#ID_WITHOUT_A_RECORD}. */
    Optional<Description> describe(String id) {
        var told = coordinator.handleDescribeTransactions(id);
        if (told.errorCode() == Errors.TRANSACTIONAL_ID_NOT_FOUND.code()
                || told.producerEpoch() == -1) {
            return Optional.empty();
        }
        return Optional.of(
                new Description(
                        told.transactionState(),
                        told.producerId(),
                        told.producerEpoch(),
                        told.transactionTimeoutMs(),
                        told.transactionStartTimeMs()));
    }

    Optional<TransactionMetadata> find(String id) {
        return Optional.ofNullable(ids().get(id));
    }

    /** Drops the ids whose first append has failed, and tells whether there were any. */
    boolean forgetUnwritten() {
        return ids().values()
                .removeIf(id -> id.producerEpoch() == -1 && !id.pendingTransitionInProgress());
    }

    private Map<String, TransactionMetadata> ids() {
        return states.transactionMetadataCache().apply(0).metadataPerTransactionalId();
    }

    private void init(Event.Init init) {
        var named = new ProducerIdAndEpoch(init.asker().producerId(), init.asker().epoch());
        coordinator.handleInitProducerId(
                init.id(),
                init.timeoutMs(),
                false,
                false,
                named.isValid() ? Option.apply(named) : Option.empty(),
                result ->
                        tell(
                                new Effect.Answer(
                                        init,
                                        result.error(),
                                        result.producerId(),
                                        result.producerEpoch())),
                RequestLocal.noCaching());
    }

    private void add(Event.Add add) {
        coordinator.handleAddPartitionsToTransaction(
                add.id(),
                add.asker().producerId(),
                add.asker().epoch(),
                toKafka(add.partitions()),
                error -> tell(new Effect.Answer(add, error)),
                add.version() == V2 ? TV_2 : TV_0,
                RequestLocal.noCaching());
    }

    private void verify(Event.Verify verify) {
        coordinator.handleVerifyPartitionsInTransaction(
                verify.id(),
                verify.asker().producerId(),
                verify.asker().epoch(),
                toKafka(List.of(verify.partition())),
                result -> {
                    var topic = result.topicResults().find(verify.partition().topic());
                    var partition = topic.resultsByPartition().find(verify.partition().partition());
                    return tell(
                            new Effect.Answer(
                                    verify, Errors.forCode(partition.partitionErrorCode())));
                });
    }

    private void end(Event.End end) {
        coordinator.handleEndTransaction(
                end.id(),
                end.asker().producerId(),
                end.asker().epoch(),
                TransactionResult.forId(end.commit()),
                end.version() == V2 ? TV_2 : TV_0,
                (error, producerId, epoch) ->
                        tell(new Effect.Answer(end, error, (Long) producerId, (Short) epoch)),
                RequestLocal.noCaching());
    }

    private BoxedUnit tell(Effect.Answer answer) {
        effects.add(answer);
        return BoxedUnit.UNIT;
    }

    private void append(MemoryRecords batch, Consumer<Errors> outcome) {
        Set<String> ids = new HashSet<>();
        for (var record : batch.records()) {
            var append = new Effect.Append(record.key(), record.value());
            effects.add(append);
            ids.add(append.id());
        }
        pending.put(ids, outcome);
    }

    private void writeMarkers(RequestAndCompletionHandler sending) {
        var request = (WriteTxnMarkersRequest) sending.request.build();
        Map<Long, Map<org.apache.kafka.common.TopicPartition, Errors>> written = new HashMap<>();
        for (var entry : request.markers()) {
            var partitions =
                    entry.partitions().stream()
                            .map(each -> new TopicPartition(each.topic(), each.partition()))
                            .sorted()
                            .toList();
            effects.add(
                    new Effect.Markers(
                            entry.producerId(),
                            entry.producerEpoch(),
                            entry.transactionResult() == TransactionResult.COMMIT,
                            entry.transactionVersion(),
                            partitions));
            written.put(
                    entry.producerId(),
                    entry.partitions().stream()
                            .collect(Collectors.toMap(each -> each, each -> Errors.NONE)));
        }
        var header = new RequestHeader(request.apiKey(), request.version(), "oracle", 0);
        sending.handler.onComplete(
                new ClientResponse(
                        header,
                        null,
                        "0",
                        0,
                        0,
                        false,
                        null,
                        null,
                        new WriteTxnMarkersResponse(written)));
    }

    static Set<org.apache.kafka.common.TopicPartition> toKafka(List<TopicPartition> partitions) {
        return partitions.stream()
                .map(each ->
                        new org.apache.kafka.common.TopicPartition(each.topic(), each.partition()))
                .collect(Collectors.toSet());
    }
}
