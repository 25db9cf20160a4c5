package io.mlog.client;

import io.mlog.protocol.Bytes;
import io.mlog.protocol.CallSchemaRegistry;
import io.mlog.protocol.DecodeRecords;
import io.mlog.protocol.DecodedRecord;
import io.mlog.protocol.EncodeValues;
import io.mlog.protocol.FetchedRecord;
import io.mlog.protocol.RpcRequest;
import io.mlog.protocol.RpcResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Uses the brokers' schema registry. Created by {@link AdminClient#schemas} and uses that client's
 * connections. Thread-safe. Every method blocks, and throws {@link io.mlog.model.MlogException} if
 * no broker responds.
 */
public final class Schemas {
    private static final long REQUEST_BYTES = 1 << 20;

    private final ClusterCaller caller;

    Schemas(ClusterCaller caller) {
        this.caller = caller;
    }

    /**
     * Sends a request of the registry's REST API. An error of the registry is returned, not thrown.
     *
     * @param uri the percent-encoded path and query
     * @param body JSON, or empty
     */
    public CallSchemaRegistry.Response call(String method, String uri, String body) {
        return caller.await(
                caller.any(
                        new CallSchemaRegistry.Request(method, uri, body, Optional.empty()),
                        method.equalsIgnoreCase("DELETE")
                                ? RetryPolicy.IF_NOT_SENT
                                : RetryPolicy.ALWAYS,
                        caller.requestDeadline()));
    }

    /**
     * Decodes records of a topic, and returns one result for each. Records without a schema ID are
     * not sent to a broker.
     */
    public List<DecodedRecord> decode(String topic, List<FetchedRecord> records) {
        List<DecodedRecord> all = new ArrayList<>();
        while (all.size() < records.size()) {
            all.addAll(
                    decodeSome(
                            topic,
                            records.subList(all.size(), records.size()),
                            OptionalInt.empty()));
        }
        return all;
    }

    /**
     * Decodes as many of the first records as one response holds. This bounds the memory, since a
     * few bytes can decode to megabytes.
     *
     * @param maxBytes limits the JSON of all results; without it, there is at least one result
     */
    public List<DecodedRecord> decodeSome(
            String topic, List<FetchedRecord> records, OptionalInt maxBytes) {
        List<FetchedRecord> sent =
                first(
                        records.stream()
                                .filter(DecodedRecord::mayHaveSchema)
                                .limit(DecodeRecords.MAX_RECORDS)
                                .toList(),
                        DecodeRecords.MAX_RECORDS,
                        Schemas::sizeBytes);
        Iterator<DecodedRecord> results =
                sent.isEmpty()
                        ? Collections.emptyIterator()
                        : ask(new DecodeRecords.Request(topic, sent, maxBytes))
                                .records()
                                .iterator();
        List<DecodedRecord> some = new ArrayList<>();
        for (FetchedRecord record : records) {
            if (!DecodedRecord.mayHaveSchema(record)) {
                some.add(DecodedRecord.NONE);
            } else if (results.hasNext()) {
                some.add(results.next());
            } else {
                break;
            }
        }
        return some;
    }

    /**
     * Encodes JSON documents as values for a topic, and returns one result for each. With no
     * documents it only looks up the schema.
     *
     * @param schemaId empty for the latest version of the subject {@code TOPIC-value}
     * @param message the name of a Protobuf message; empty for the first in the schema
     * @throws io.mlog.model.MlogException RESOURCE_NOT_FOUND if the schema is not registered
     */
    public EncodeValues.Response encode(
            String topic, OptionalInt schemaId, Optional<String> message, List<Bytes> documents) {
        List<EncodeValues.Encoded> encoded = new ArrayList<>();
        OptionalInt id = schemaId;
        do {
            EncodeValues.Response some =
                    encodeSome(
                            topic,
                            id,
                            message,
                            documents.subList(encoded.size(), documents.size()),
                            OptionalInt.empty());
            id = OptionalInt.of(some.schemaId());
            encoded.addAll(some.values());
        } while (encoded.size() < documents.size());
        return new EncodeValues.Response(id.getAsInt(), encoded);
    }

    /**
     * As {@link #encode}, for as many of the first documents as one response holds.
     *
     * @param maxBytes limits the size of all values; without it, there is at least one result
     */
    public EncodeValues.Response encodeSome(
            String topic,
            OptionalInt schemaId,
            Optional<String> message,
            List<Bytes> documents,
            OptionalInt maxBytes) {
        return ask(
                new EncodeValues.Request(
                        topic,
                        schemaId,
                        message,
                        first(documents, EncodeValues.MAX_VALUES, Bytes::length),
                        maxBytes));
    }

    private static <T> List<T> first(List<T> all, int maxCount, ToLongFunction<T> size) {
        int to = 0;
        for (long bytes = 0; to < all.size() && to < maxCount; to++) {
            bytes += size.applyAsLong(all.get(to));
            if (bytes > REQUEST_BYTES && to > 0) {
                break;
            }
        }
        return all.subList(0, to);
    }

    private static long sizeBytes(FetchedRecord record) {
        return length(record.key())
                + length(record.value())
                + record.headers().stream()
                        .mapToLong(each -> each.key().length() + length(each.value()))
                        .sum();
    }

    private static long length(@Nullable Bytes bytes) {
        return bytes == null ? 0 : bytes.length();
    }

    private <R extends RpcResponse> R ask(RpcRequest<R> request) {
        return caller.await(caller.call(request));
    }
}
