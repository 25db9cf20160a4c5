package io.mlog.rest;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.mlog.model.ErrorCode;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.NewRecord;
import io.mlog.protocol.RecordHeader;
import io.mlog.protocol.RecordLine;
import io.mlog.services.text.ByteSearch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads the body of REST Proxy's v2 produce request: {@code
 * {"records":[{"key":…,"value":…,"partition":0}]}}. A record may also have the {@code headers} and
 * {@code timestamp} of Strimzi's bridge. Unknown fields inside a record are rejected, because a
 * misspelled value would become a tombstone.
 */
final class RestProxyBody implements BodyFormat {
    private static final String JSON_TYPE = "application/vnd.kafka.json.v2+json";
    private static final String BINARY_TYPE = "application/vnd.kafka.binary.v2+json";
    private static final String FORM = "the body must have the form {\"records\":[{\"value\":…}]}";

    /** Version 1 has the same bodies, and its default format is binary. */
    private static final Set<String> BINARY_TYPES =
            Set.of(
                    BINARY_TYPE,
                    "application/vnd.kafka.binary.v1+json",
                    "application/vnd.kafka.v1+json");

    private static final Set<String> JSON_TYPES =
            Set.of(JSON_TYPE, "application/vnd.kafka.json.v1+json");
    private static final String HEADERS_FORM =
            "'headers' must have the form [{\"key\":\"NAME\",\"value\":\"BASE64\"}]";
    private static final Pattern MILLISECONDS = Pattern.compile("\\d{11,14}");

    private final JsonValues json = new JsonValues();
    private final boolean binary;
    private final OptionalInt partitionOfPath;
    private int objects;

    RestProxyBody(String mediaType, OptionalInt partitionOfPath) {
        this.partitionOfPath = partitionOfPath;
        binary = BINARY_TYPES.contains(mediaType);
        if (!binary && !JSON_TYPES.contains(mediaType)) {
            throw new Problem(
                    415,
                    ErrorCode.INVALID_REQUEST,
                    "the Content-Type '%s' is not supported here: use %s or %s, or post to /v1/topics/TOPIC/records"
                            .formatted(mediaType, JSON_TYPE, BINARY_TYPE));
        }
    }

    @Override
    public long maxObjects(ByteBuffer body) {
        return Math.min(PostedRecord.MAX_PER_REQUEST, ByteSearch.count(body, '{'));
    }

    @Override
    public List<PostedRecord> parse(Bytes body) {
        objects = 0;
        return json.read(JsonValues.requireUtf8(body), this::request);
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
            countObject();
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
        OptionalInt partition = partitionOfPath;
        OptionalLong timestampMs = OptionalLong.empty();
        List<RecordHeader> headers = List.of();
        Set<String> seen = new HashSet<>();
        for (String name = nextField(parser, seen); name != null; name = nextField(parser, seen)) {
            switch (name) {
                case "key" -> key = bytes(parser, name);
                case "value" -> value = bytes(parser, name);
                case "partition" -> partition = partition(parser);
                case "timestamp", "timestampMs" -> timestampMs = timestampMs(parser, name);
                case "headers" -> headers = headers(parser);
                default -> skipOutputField(parser, name);
            }
        }
        if (key == null && value == null) {
            throw invalid("the record has neither a 'key' nor a 'value'");
        }
        if ((seen.contains("decoded") && value == null)
                || (seen.contains("decodedKey") && key == null)) {
            throw invalid(
                    "'decoded' and 'decodedKey' are not stored: put the data in 'value' and 'key'");
        }
        // The header values that mlog prints are text, which could pass for base64.
        if (seen.contains("timestampMs") && (seen.contains("timestamp") || !headers.isEmpty())) {
            throw invalid(
                    "'timestampMs' cannot be combined with 'timestamp' or 'headers' here: post mlog's own output to /v1/topics/TOPIC/records?input=json");
        }
        return new PostedRecord(
                index, 0, partition, new NewRecord(key, value, headers, timestampMs));
    }

    /** Moves to the next field's value, and returns its name; null at the end of the object. */
    private static @Nullable String nextField(JsonParser parser, Set<String> seen)
            throws IOException {
        String name = parser.nextFieldName();
        if (name != null) {
            if (!seen.add(name)) {
                throw invalid("field '%s' appears twice".formatted(name));
            }
            parser.nextToken();
        }
        return name;
    }

    private static void skipOutputField(JsonParser parser, String name) throws IOException {
        if (!RecordLine.OUTPUT_FIELDS.contains(name)) {
            throw invalid(
                    "unknown field '%s': the valid fields are key, value, partition, headers and timestamp"
                            .formatted(name));
        }
        parser.skipChildren();
    }

    private List<RecordHeader> headers(JsonParser parser) throws IOException {
        List<RecordHeader> headers = new ArrayList<>();
        if (parser.hasToken(JsonToken.START_ARRAY)) {
            while (parser.nextToken() == JsonToken.START_OBJECT) {
                countObject();
                headers.add(header(parser));
            }
            if (parser.hasToken(JsonToken.END_ARRAY)) {
                return headers;
            }
        } else if (parser.hasToken(JsonToken.VALUE_NULL)) {
            return headers;
        }
        throw invalid(HEADERS_FORM);
    }

    private static RecordHeader header(JsonParser parser) throws IOException {
        String key = null;
        Bytes value = null;
        Set<String> seen = new HashSet<>();
        for (String name = nextField(parser, seen); name != null; name = nextField(parser, seen)) {
            if (name.equals("key") && parser.hasToken(JsonToken.VALUE_STRING)) {
                key = parser.getText();
            } else if (name.equals("value") && parser.getTextLength() % 4 == 0) {
                // Without the padding, most words would be valid base64.
                value =
                        parser.hasToken(JsonToken.VALUE_NULL)
                                ? null
                                : base64(parser, "headers.value");
            } else {
                throw invalid(HEADERS_FORM);
            }
        }
        if (key == null) {
            throw invalid(HEADERS_FORM);
        }
        if (!Bytes.utf8(key).utf8().equals(key)) {
            throw invalid("'headers.key' contains an unpaired surrogate");
        }
        return new RecordHeader(key, value);
    }

    private void countObject() {
        if (++objects > PostedRecord.MAX_PER_REQUEST) {
            throw Problem.tooLarge(
                    "a request may have at most %d records and headers"
                            .formatted(PostedRecord.MAX_PER_REQUEST));
        }
    }

    private @Nullable Bytes bytes(JsonParser parser, String name) throws IOException {
        if (parser.currentToken() == JsonToken.VALUE_NULL) {
            return null;
        }
        return binary ? base64(parser, name) : json.compact(parser);
    }

    private static Bytes base64(JsonParser parser, String name) throws IOException {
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

    private OptionalInt partition(JsonParser parser) throws IOException {
        if (parser.hasToken(JsonToken.VALUE_NULL)) {
            return partitionOfPath;
        }
        int partition = (int) Query.number("partition", parser.getText(), 0, Integer.MAX_VALUE);
        if (partitionOfPath.orElse(partition) != partition) {
            throw invalid(
                    "'partition' is %d, but the path names partition %d"
                            .formatted(partition, partitionOfPath.getAsInt()));
        }
        return OptionalInt.of(partition);
    }

    /** A time in seconds would be stored as January 1970, and retention would delete the record. */
    private static OptionalLong timestampMs(JsonParser parser, String name) throws IOException {
        if (parser.hasToken(JsonToken.VALUE_NULL)) {
            return OptionalLong.empty();
        }
        if (name.equals("timestamp") && !MILLISECONDS.matcher(parser.getText()).matches()) {
            throw invalid(
                    "'timestamp' is '%s', but must be milliseconds since the epoch, with 11 to 14 digits"
                            .formatted(parser.getText()));
        }
        return OptionalLong.of(Query.number(name, parser.getText(), -1, Long.MAX_VALUE));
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
