package io.mlog.rest;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.mlog.model.ErrorCode;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.NewRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * Reads the body of REST Proxy's v2 produce request: {@code
 * {"records":[{"key":…,"value":…,"partition":0}]}}. Other fields are ignored.
 */
final class RestProxyBody implements BodyFormat {
    private static final String JSON_TYPE = "application/vnd.kafka.json.v2+json";
    private static final String BINARY_TYPE = "application/vnd.kafka.binary.v2+json";
    private static final String FORM = "the body must have the form {\"records\":[{\"value\":…}]}";

    private final JsonValues json = new JsonValues();
    private final boolean binary;

    RestProxyBody(String mediaType) {
        binary = mediaType.equals(BINARY_TYPE);
        if (!binary && !mediaType.equals(JSON_TYPE)) {
            throw new Problem(
                    415,
                    ErrorCode.INVALID_REQUEST,
                    "the Content-Type '%s' is not supported here: use %s or %s, or post to /v1/topics/TOPIC/records"
                            .formatted(mediaType, JSON_TYPE, BINARY_TYPE));
        }
    }

    @Override
    public long maxObjects(ByteBuffer body) {
        return Math.min(PostedRecord.MAX_PER_REQUEST, BodyFormat.count(body, '{'));
    }

    @Override
    public List<PostedRecord> parse(Bytes body) {
        return json.read(body, this::request);
    }

    private List<PostedRecord> request(JsonParser parser) throws IOException {
        expect(parser, JsonToken.START_OBJECT);
        List<PostedRecord> records = new ArrayList<>();
        for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
            parser.nextToken();
            if (name.equals("records")) {
                addRecords(parser, records);
            } else {
                parser.skipChildren();
            }
        }
        if (records.isEmpty()) {
            throw invalid(FORM);
        }
        return records;
    }

    private void addRecords(JsonParser parser, List<PostedRecord> records) throws IOException {
        expect(parser, JsonToken.START_ARRAY);
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            PostedRecord.checkRoomIn(records);
            try {
                records.add(record(parser, records.size()));
            } catch (Problem problem) {
                throw problem.at(records.size(), 0);
            }
        }
    }

    private PostedRecord record(JsonParser parser, int index) throws IOException {
        expect(parser, JsonToken.START_OBJECT);
        Bytes key = null;
        Bytes value = null;
        OptionalInt partition = OptionalInt.empty();
        for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
            parser.nextToken();
            switch (name) {
                case "key" -> key = bytes(parser, name);
                case "value" -> value = bytes(parser, name);
                case "partition" -> partition = partition(parser);
                default -> parser.skipChildren();
            }
        }
        // A misspelled field must not become an empty record.
        if (key == null && value == null) {
            throw invalid("the record has neither a 'key' nor a 'value'");
        }
        return new PostedRecord(index, 0, partition, new NewRecord(key, value, List.of()));
    }

    private @Nullable Bytes bytes(JsonParser parser, String name) throws IOException {
        if (parser.currentToken() == JsonToken.VALUE_NULL) {
            return null;
        }
        if (!binary) {
            return json.compact(parser);
        }
        try {
            if (parser.currentToken() == JsonToken.VALUE_STRING) {
                return Bytes.of(
                        Base64.getDecoder()
                                .decode(parser.getText().replace("\n", "").replace("\r", "")));
            }
        } catch (IllegalArgumentException e) {
            // Reported below.
        }
        throw invalid("'%s' must be a base64 string".formatted(name));
    }

    private static OptionalInt partition(JsonParser parser) throws IOException {
        return parser.currentToken() == JsonToken.VALUE_NULL
                ? OptionalInt.empty()
                : OptionalInt.of(
                        (int) Query.number("partition", parser.getText(), 0, Integer.MAX_VALUE));
    }

    private static void expect(JsonParser parser, JsonToken token) {
        if (parser.currentToken() != token) {
            throw invalid(FORM);
        }
    }

    private static Problem invalid(String detail) {
        return new Problem(422, ErrorCode.INVALID_REQUEST, detail);
    }
}
