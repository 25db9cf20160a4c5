package io.mlog.protocol;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the fields of messages from the notation of the JSON RPC reference. Each field gets a path,
 * such as {@code Fetch.Response.entry.offset}, because the names of objects are not on the wire.
 */
final class MessageFields {
    private static final Pattern OBJECT =
            Pattern.compile("(?m)^\\*\\*(\\w+):\\*\\*( .*|\n(?:\n- .*)+)");
    private static final Pattern FIELD =
            Pattern.compile(
                    "(?:^|\n-|\\),) `(?<name>\\w+)` \\((?<type>\\w+(?:\\[]| or \\w+)?)"
                            + "(?:, (?:at least )?(?<min>-?\\d+)(?: to (?<max>\\d+))?)?"
                            + "(?:, (?<presence>[^)]+))?(?=\\))");

    private MessageFields() {}

    /**
     * A field of a request or response.
     *
     * @param presence {@code required}, {@code optional}, {@code nullable} or the default
     */
    record Field(String type, long min, long max, String presence) {
        boolean isRequired() {
            return presence.equals("required");
        }
    }

    /** Returns the fields of all messages on a page, by path. */
    static Map<String, Field> of(String page) {
        String[] parts = page.split("\n## Shared objects\n", 2);
        Map<String, Field> fields = new TreeMap<>();
        for (String section : parts[0].split("\n### ", -1)) {
            String message = section.substring(0, section.indexOf('\n'));
            Map<String, String> objects = objectsIn(parts[1]);
            objects.putAll(objectsIn(section));
            for (String kind : List.of("Request", "Response")) {
                addFields(message + "." + kind, objects.getOrDefault(kind, ""), objects, fields);
            }
        }
        return fields;
    }

    private static Map<String, String> objectsIn(String text) {
        Map<String, String> objects = new HashMap<>();
        OBJECT.matcher(text).results().forEach(each -> objects.put(each.group(1), each.group(2)));
        return objects;
    }

    private static void addFields(
            String parent, String object, Map<String, String> objects, Map<String, Field> fields) {
        Matcher field = FIELD.matcher(object);
        while (field.find()) {
            String path = parent + "." + field.group("name");
            String type = field.group("type");
            fields.put(
                    path,
                    new Field(
                            type.replaceFirst("^[A-Z]\\w*", "object"),
                            number(field, "min", 0),
                            number(field, "max", Long.MAX_VALUE),
                            Objects.requireNonNullElse(field.group("presence"), "required")));
            addFields(path, objects.getOrDefault(type.replace("[]", ""), ""), objects, fields);
        }
    }

    private static long number(Matcher field, String group, long otherwise) {
        return field.group(group) == null ? otherwise : Long.parseLong(field.group(group));
    }
}
