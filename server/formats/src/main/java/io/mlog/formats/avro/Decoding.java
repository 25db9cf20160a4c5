package io.mlog.formats.avro;

import com.fasterxml.jackson.core.util.JsonGeneratorDelegate;
import com.fasterxml.jackson.databind.JsonNode;
import io.mlog.formats.JsonTrees;
import java.io.IOException;

/**
 * Writes the JSON of one record. A union can read back the value that it has just written, and put
 * the name of its branch around it.
 */
final class Decoding extends JsonGeneratorDelegate {
    private static final int PARSE_STEPS = 4;
    private static final int BYTES_PER_STEP = 8;

    private final BoundedBytes json;
    private final Budget budget = new Budget(Encoding.STEPS);

    Decoding(BoundedBytes json) throws IOException {
        super(JsonTrees.STREAMS.createGenerator(json));
        this.json = json;
    }

    /** Bounds the work of all unions of the record. */
    Budget budget() {
        return budget;
    }

    /** Returns a mark for the value that is written next. */
    int mark() throws IOException {
        flush();
        return json.size();
    }

    /** Parses the value that was written since the mark. */
    JsonNode valueAt(int mark) throws IOException {
        int start = start(mark);
        budget.spend(PARSE_STEPS + (json.size() - start) / BYTES_PER_STEP);
        return JsonValues.read(json.copyFrom(start));
    }

    /** Makes the value that was written since the mark the only member of an object. */
    void wrap(int mark, String name) throws IOException {
        int start = start(mark);
        byte[] value = json.copyFrom(start);
        json.truncate(start);
        json.write('{');
        json.write(JsonTrees.MAPPER.writeValueAsBytes(name));
        json.write(':');
        json.write(value);
        json.write('}');
    }

    /** The generator writes a separator together with the value after it. */
    private int start(int mark) throws IOException {
        flush();
        return json.at(mark) == ':' || json.at(mark) == ',' ? mark + 1 : mark;
    }
}
