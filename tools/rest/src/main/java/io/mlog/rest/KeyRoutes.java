package io.mlog.rest;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.model.ErrorCode;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.DecodedRecord;
import io.mlog.protocol.FetchedRecord;
import io.mlog.protocol.LookUpKey;
import io.mlog.services.http.Http;
import io.mlog.services.http.Http.Response;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Supplier;

/** The route that reads the latest value of a key. Blocks; any thread. */
record KeyRoutes(Clients clients, RestMemory memory) {
    /** No browser renders or runs these types, because every response forbids sniffing. */
    private static final String TEXT = "text/plain; charset=utf-8";

    private static final String BINARY = "application/octet-stream";

    /** The key of a request. Clients remove the path segments "." and "..", so these need hex. */
    static Bytes key(Query query) {
        Bytes inPath = query.bytes("key").orElseThrow();
        Optional<Bytes> hex = query.text("key-hex").map(ReadOptions::hex);
        if (hex.isPresent() && inPath.length() > 0) {
            throw Problem.invalid("with the parameter 'key-hex', the path must end in /keys/");
        }
        return hex.orElse(inPath);
    }

    Response get(Http.Request request, Query query) {
        String topic = query.variable("topic");
        Bytes key = key(query);
        OptionalInt partition = query.partition();
        boolean decode = query.flag("decode");
        Preconditions conditions = Preconditions.of(request.headers());
        RestMemory.awaitRoomForRecords(request.client());
        return clients.forRequest(
                request.client(),
                session ->
                        withLatest(
                                session,
                                topic,
                                partition,
                                key,
                                latest -> {
                                    FetchedRecord record = latest.orElseThrow(() -> absent(topic));
                                    return respond(
                                            record,
                                            conditions,
                                            () ->
                                                    decode
                                                            ? decoded(session, topic, record)
                                                            : stored(record));
                                }));
    }

    /** The offset of the key's last record; empty if the key is absent. */
    OptionalLong offset(Clients.Session session, String topic, Bytes key) {
        return withLatest(
                session,
                topic,
                OptionalInt.empty(),
                key,
                latest -> latest.stream().mapToLong(FetchedRecord::offset).findFirst());
    }

    /** Runs work with the key's last record, unless that is a tombstone. */
    private <T> T withLatest(
            Clients.Session session,
            String topic,
            OptionalInt partition,
            Bytes key,
            Function<Optional<FetchedRecord>, T> work) {
        var lookUp = new LookUpKey.Request(topic, partition, Optional.of(key), Optional.empty());
        return memory.forRead(
                session.caller(),
                TopicLayout.DEFAULT_BATCH_BYTES,
                lease ->
                        session.fetching(client -> {
                            Optional<FetchedRecord> latest =
                                    Problem.await(client.records().lookUp(lookUp), session.caller())
                                            .records()
                                            .stream()
                                            .filter(record -> record.value() != null)
                                            .findFirst();
                            latest.ifPresent(record -> lease.grow(4L * value(record).length()));
                            return work.apply(latest);
                        }));
    }

    private static Problem absent(String topic) {
        return new Problem(
                404,
                ErrorCode.RESOURCE_NOT_FOUND,
                "topic %s has no value for this key".formatted(topic));
    }

    private static Response respond(
            FetchedRecord record, Preconditions conditions, Supplier<Response> content) {
        OptionalLong current = OptionalLong.of(record.offset());
        if (!conditions.ifMatchIsMet(current)) {
            throw conditions.failure(current);
        }
        return (conditions.ifNoneMatchIsMet(current) ? content.get() : Response.of(304, TEXT, ""))
                .with("ETag", Preconditions.tag(record.offset()));
    }

    private static Response stored(FetchedRecord record) {
        Bytes value = value(record);
        return Response.of(
                200,
                isText(value) ? TEXT : BINARY,
                ByteBuffer.wrap(value.array(), value.offset(), value.length()));
    }

    private static boolean isText(Bytes value) {
        try {
            return UTF_8.newDecoder().decode(value.asByteBuffer()).chars().allMatch(c -> c != 0);
        } catch (CharacterCodingException e) {
            return false;
        }
    }

    /** A value without a schema ID is returned as it is stored. */
    private static Response decoded(Clients.Session session, String topic, FetchedRecord record) {
        List<DecodedRecord> results = new ArrayList<>();
        var _ =
                new Decoding(session, topic, List.of(record), (_, result) -> results.add(result))
                        .run(true);
        return results.getFirst().value().map(KeyRoutes::json).orElseGet(() -> stored(record));
    }

    private static Response json(DecodedRecord.Part value) {
        return Response.of(
                200,
                "application/json",
                value.json()
                        .orElseThrow(() ->
                                new Problem(
                                        422,
                                        ErrorCode.INVALID_RECORD,
                                        "the value cannot be decoded: "
                                                + value.problem().orElse(""))));
    }

    private static Bytes value(FetchedRecord record) {
        return Objects.requireNonNull(record.value());
    }
}
