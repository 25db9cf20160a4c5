package io.mlog.rest;

import io.mlog.client.Schemas;
import io.mlog.model.ErrorCode;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.DecodedRecord;
import io.mlog.protocol.EncodeValues;
import io.mlog.protocol.NewRecord;
import io.mlog.protocol.RecordHeader;
import io.mlog.protocol.UnicodeText;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The schema with which a request's JSON values are encoded.
 *
 * @param id empty for the latest version of the topic's value subject
 * @param message the name of a Protobuf message
 */
record ValueSchema(OptionalInt id, Optional<String> message) {
    private static final int VALUES_AT_ONCE = 100;

    static Optional<ValueSchema> of(Query query) {
        Optional<String> schema = query.word("schema");
        Optional<String> message = query.text("message");
        if (schema.isEmpty() && message.isPresent()) {
            throw Problem.invalid("the parameter 'message' requires 'schema'");
        }
        return schema.map(text -> new ValueSchema(idOf(text), message));
    }

    private static OptionalInt idOf(String text) {
        if (text.equals("latest")) {
            return OptionalInt.empty();
        }
        if (!text.matches("\\d+")) {
            throw Query.invalid("schema", text, "latest or a schema ID");
        }
        return OptionalInt.of((int) Query.number("schema", text, 0, Integer.MAX_VALUE));
    }

    /**
     * Encodes all values with the same schema. Tombstones stay as they are.
     *
     * @return empty if the values exceed {@code maxBytes}, as a schema's defaults can make them
     */
    Optional<List<PostedRecord>> encode(
            Schemas schemas, String topic, List<PostedRecord> records, long maxBytes) {
        List<PostedRecord> all = new ArrayList<>(records.size());
        OptionalInt chosen = id;
        long leftBytes = maxBytes;
        while (all.size() < records.size()) {
            List<PostedRecord> some =
                    records.subList(
                            all.size(), Math.min(records.size(), all.size() + VALUES_AT_ONCE));
            List<Bytes> documents =
                    some.stream()
                            .map(each -> each.record().value())
                            .filter(Objects::nonNull)
                            .map(UnicodeText::withoutMark)
                            .toList();
            EncodeValues.Response response =
                    schemas.encodeSome(
                            topic,
                            chosen,
                            message,
                            documents,
                            OptionalInt.of(Math.clamp(leftBytes, 0, Integer.MAX_VALUE)));
            leftBytes -=
                    response.values().stream()
                            .mapToLong(each -> each.bytes().map(Bytes::length).orElse(0))
                            .sum();
            // A broker of an earlier release ignores the limit.
            if (leftBytes < 0 || (response.values().isEmpty() && !documents.isEmpty())) {
                return Optional.empty();
            }
            chosen = OptionalInt.of(response.schemaId());
            Iterator<EncodeValues.Encoded> values = response.values().iterator();
            for (PostedRecord posted : some) {
                if (posted.record().value() == null) {
                    all.add(posted);
                } else if (values.hasNext()) {
                    all.add(withValue(posted, values.next()));
                } else {
                    break;
                }
            }
        }
        return Optional.of(all);
    }

    private static PostedRecord withValue(PostedRecord posted, EncodeValues.Encoded encoded) {
        Bytes value =
                encoded.bytes()
                        .orElseThrow(() ->
                                posted.locate(
                                        new Problem(
                                                422,
                                                ErrorCode.INVALID_RECORD,
                                                encoded.problem().orElseThrow())));
        NewRecord record = posted.record();
        // The value begins with its schema ID. Consumers would prefer an ID in a header to it.
        List<RecordHeader> headers = record.headers();
        if (headers.stream().anyMatch(ValueSchema::isSchemaId)) {
            headers = headers.stream().filter(header -> !isSchemaId(header)).toList();
        }
        return new PostedRecord(
                posted.index(),
                posted.line(),
                posted.partition(),
                new NewRecord(record.key(), value, headers, record.timestampMs()));
    }

    private static boolean isSchemaId(RecordHeader header) {
        return header.key().equals(DecodedRecord.VALUE_HEADER);
    }
}
