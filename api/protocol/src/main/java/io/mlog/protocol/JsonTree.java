package io.mlog.protocol;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads JSON of any shape into maps, lists, strings, numbers and booleans, omitting nulls. Not for
 * applications.
 *
 * @hidden For mlog's own modules.
 */
public final class JsonTree {
    private JsonTree() {}

    /** Throws {@link MlogException} if the text is not JSON. */
    public static Object parse(String json) {
        try (JsonParser parser = Json.forOneDocument().createParser(json)) {
            if (parser.nextToken() == null) {
                throw invalid("it is empty");
            }
            return value(parser);
        } catch (JsonProcessingException e) {
            throw invalid(JsonErrors.describe(e));
        } catch (IOException e) {
            throw new IllegalStateException("reading from a string cannot fail", e);
        }
    }

    private static Object value(JsonParser parser) throws IOException {
        return switch (parser.currentToken()) {
            case START_OBJECT -> object(parser);
            case START_ARRAY -> array(parser);
            case VALUE_STRING -> parser.getText();
            case VALUE_TRUE, VALUE_FALSE -> parser.getBooleanValue();
            default -> parser.getNumberValue();
        };
    }

    private static Map<String, Object> object(JsonParser parser) throws IOException {
        Map<String, Object> fields = new LinkedHashMap<>();
        for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
            if (parser.nextToken() != JsonToken.VALUE_NULL) {
                fields.put(name, value(parser));
            }
        }
        return fields;
    }

    private static List<Object> array(JsonParser parser) throws IOException {
        List<Object> elements = new ArrayList<>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            if (parser.currentToken() != JsonToken.VALUE_NULL) {
                elements.add(value(parser));
            }
        }
        return elements;
    }

    private static MlogException invalid(String reason) {
        return new MlogException(
                ErrorCode.UNKNOWN_SERVER_ERROR, "the response is not valid JSON: " + reason);
    }
}
