package io.mlog.formats.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.mlog.formats.InvalidSchemaException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A JSON value in a schema's text, with its position for error messages. */
final class Place {
    final JsonNode json;
    private final @Nullable Place parent;
    private final String step;

    /** The root of a document. The name is empty for the schema itself. */
    Place(String documentName, JsonNode json) {
        this(null, documentName, json);
    }

    private Place(@Nullable Place parent, String step, JsonNode json) {
        this.parent = parent;
        this.step = step;
        this.json = json;
    }

    /** A member or an item, which may be missing. */
    Place at(String name) {
        boolean isIndex = json.isArray() && name.matches("[0-9]{1,9}");
        return new Place(this, name, isIndex ? json.path(Integer.parseInt(name)) : json.path(name));
    }

    boolean exists() {
        return !json.isMissingNode();
    }

    List<Place> items() {
        require(json.isArray(), "an array");
        List<Place> items = new ArrayList<>();
        json.forEach(item -> items.add(new Place(this, Integer.toString(items.size()), item)));
        return items;
    }

    /** Empty if the value is missing. */
    Map<String, Place> members() {
        require(!exists() || json.isObject(), "an object");
        Map<String, Place> members = new LinkedHashMap<>();
        json.fieldNames().forEachRemaining(name -> members.put(name, at(name)));
        return members;
    }

    String text() {
        require(json.isTextual(), "a string");
        return json.textValue();
    }

    /** False if the value is missing. */
    boolean flag() {
        require(!exists() || json.isBoolean(), "true or false");
        return json.booleanValue();
    }

    BigDecimal number() {
        require(json.isNumber(), "a number");
        require(
                !Values.hasHugeExponent(json.decimalValue()),
                "a number with an exponent of at most " + Values.MAX_EXPONENT);
        return json.decimalValue();
    }

    /** No record has more than {@code Integer.MAX_VALUE} of anything, so larger counts are cut. */
    int count() {
        require(Types.of(json) == Types.INTEGER && number().signum() >= 0, "an integer from 0");
        return number().min(BigDecimal.valueOf(Integer.MAX_VALUE)).intValue();
    }

    Set<String> distinctTexts() {
        require(json.isArray(), "an array of strings");
        Set<String> texts = new LinkedHashSet<>();
        for (Place item : items()) {
            if (!texts.add(item.text())) {
                throw invalid(Values.shown(item.json) + " is listed twice");
            }
        }
        return texts;
    }

    void require(boolean satisfied, String expected) {
        if (!satisfied) {
            throw invalid("expected " + expected + ", but found " + Values.shown(json));
        }
    }

    InvalidSchemaException invalid(String reason) {
        String pointer = pointer();
        int excess = pointer.length() - 300;
        return new InvalidSchemaException(
                "invalid JSON Schema at %s: %s"
                        .formatted(excess > 0 ? "…" + pointer.substring(excess) : pointer, reason),
                true);
    }

    private String pointer() {
        String shown = Values.shortened(step);
        return parent == null ? shown + "#" : parent.pointer() + "/" + shown;
    }
}
