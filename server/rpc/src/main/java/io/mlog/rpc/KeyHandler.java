package io.mlog.rpc;

import io.mlog.core.metadata.image.KeySettings;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.inspection.FetchedRecords;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.CountMisplacedKeys;
import io.mlog.protocol.FetchedRecord;
import io.mlog.protocol.LookUpKey;
import io.mlog.records.LogRecord;
import io.mlog.records.LoopBudget;
import io.mlog.services.Services;
import io.mlog.services.keys.KeyPage;
import io.mlog.services.keys.KeyRange;
import io.mlog.services.keys.KeyService;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** LookUpKey and CountMisplacedKeys. Runs on the event loops, and does not block them. */
record KeyHandler(Services services, KeyPlacementService placement) {
    void addTo(RequestHandlers requests) {
        requests.on(LookUpKey.Request.class, this::lookUp)
                .on(
                        CountMisplacedKeys.Request.class,
                        (request, call) ->
                                call.answerWhenDone(
                                        placement.countMisplaced(request.topic()),
                                        response -> response));
    }

    private void lookUp(LookUpKey.Request request, Call call) {
        MetadataImage known = services.topics().metadata();
        if (known.topic(request.topic())
                .filter(topic -> KeySettings.of(known, topic).index())
                .isPresent()) {
            lookUp(request, known, call);
        } else {
            // Another broker may just have created the topic, or enabled its index.
            call.continueWhenDone(
                    services.topics().caughtUp(), image -> lookUp(request, image, call));
        }
    }

    private void lookUp(LookUpKey.Request request, MetadataImage image, Call call) {
        TopicImage topic =
                image.topic(request.topic())
                        .orElseThrow(() ->
                                new MlogException(
                                        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                                        "there is no topic '%s'".formatted(request.topic())));
        KeySettings keys = KeySettings.of(image, topic);
        TopicPartition partition = partition(request, topic, keys);
        if (topic.partitions().get(partition.partition()).leader()
                != services.broker().brokerId()) {
            redirect(partition, "this broker does not lead " + partition, call);
        } else if (request.partition().isEmpty() && keys.index()) {
            call.continueWhenDone(
                    placement.requirePlaced(topic), _ -> read(request, partition, call));
        } else {
            read(request, partition, call);
        }
    }

    private void read(LookUpKey.Request request, TopicPartition partition, Call call) {
        CompletableFuture<LookUpKey.Response> found =
                request.page().isEmpty()
                        ? latest(partition, request.key().orElseThrow())
                        : page(partition, request.key(), request.page().get(), call);
        var _ =
                found.thenAccept(response -> respond(response, partition, call))
                        .exceptionally(failure -> {
                            if (MlogException.causeOf(failure) instanceof MlogException error
                                    && error.code() == ErrorCode.NOT_LEADER) {
                                redirect(partition, error.reason(), call);
                            } else {
                                call.fail(failure);
                            }
                            return null;
                        });
    }

    private CompletableFuture<LookUpKey.Response> latest(TopicPartition partition, Bytes key) {
        return services.records()
                .keys()
                .latest(partition, key.asByteBuffer(), new LoopBudget())
                .thenApply(last -> response(partition, last.stream().toList(), Optional.empty()));
    }

    private CompletableFuture<LookUpKey.Response> page(
            TopicPartition partition, Optional<Bytes> key, LookUpKey.Page page, Call call) {
        KeyService keys = services.records().keys();
        var range =
                new KeyRange(
                        page.from(),
                        page.to().orElse(KeyService.LOG_END),
                        page.maxCount(),
                        call.fetchBytes(KeyRange.MAX_BYTES));
        return (key.isPresent()
                        ? keys.history(partition, key.get().asByteBuffer(), range, false)
                        : keys.current(partition, range))
                .thenApply(read -> response(partition, read.records(), next(read, page)));
    }

    private static Optional<LookUpKey.Page> next(KeyPage read, LookUpKey.Page page) {
        return read.isLast()
                ? Optional.empty()
                : Optional.of(
                        new LookUpKey.Page(
                                read.fromOffset(),
                                OptionalLong.of(read.endOffset()),
                                page.maxCount()));
    }

    private static LookUpKey.Response response(
            TopicPartition partition, List<LogRecord> records, Optional<LookUpKey.Page> next) {
        return new LookUpKey.Response(
                partition.partition(),
                records.stream().map(FetchedRecords::fetched).toList(),
                next);
    }

    /** The thread that has read large records encodes them, so that they cannot pile up. */
    private void respond(LookUpKey.Response response, TopicPartition partition, Call call) {
        long bytes = 0;
        for (FetchedRecord record : response.records()) {
            bytes += FetchedRecords.sizeBytes(record);
        }
        services.records().countSent(partition, bytes);
        if (RecordsFound.isLarge(bytes, response.records())) {
            call.answerIfRoom(response);
        } else {
            call.answer(response);
        }
    }

    private void redirect(TopicPartition partition, String message, Call call) {
        call.answer(
                new AdvertisedNodes(services.broker(), services.topics().metadata(), call)
                        .refusal(ErrorCode.NOT_LEADER, message, partition));
    }

    private static TopicPartition partition(
            LookUpKey.Request request, TopicImage topic, KeySettings keys) {
        int partitions = topic.partitions().size();
        int partition =
                request.partition()
                        .orElseGet(() ->
                                keys.partitioner()
                                        .partition(
                                                request.key().orElseThrow().asByteBuffer(),
                                                partitions));
        if (partition >= partitions) {
            throw new MlogException(
                    ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                    "topic %s has partitions 0 to %d, so there is no partition %d"
                            .formatted(topic.name(), partitions - 1, partition));
        }
        return new TopicPartition(topic.name(), partition);
    }
}
