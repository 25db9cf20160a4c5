package io.mlog.rest;

import io.mlog.model.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The headers If-Match and If-None-Match of a request (RFC 9110, section 13.1). A key's entity tag
 * is the offset of its last record, and an absent or deleted key has none.
 */
record Preconditions(Optional<Tags> ifMatch, Optional<Tags> ifNoneMatch) {
    /** One element of a list, which may be empty. */
    private static final Pattern ELEMENT =
            Pattern.compile(
                    "\\G[ \\t]*+(?:((?:W/)?\"[^\\x00-\\x20\"\\x7f]*+\")[ \\t]*+)?(?:,|\\z)");

    private static final Pattern OFFSET_TAG = Pattern.compile("\"(0|[1-9][0-9]{0,17})\"");

    /** A header's value: {@code *}, or entity tags as they were written. */
    record Tags(boolean any, List<String> listed) {}

    static Preconditions of(Map<String, String> headers) {
        return new Preconditions(
                Optional.ofNullable(headers.get("if-match")).map(it -> tags("If-Match", it)),
                Optional.ofNullable(headers.get("if-none-match"))
                        .map(it -> tags("If-None-Match", it)));
    }

    private static Tags tags(String header, String value) {
        if (value.strip().equals("*")) {
            return new Tags(true, List.of());
        }
        List<String> listed = new ArrayList<>();
        Matcher element = ELEMENT.matcher(value);
        int end = 0;
        while (element.find()) {
            Optional.ofNullable(element.group(1)).ifPresent(listed::add);
            end = element.end();
        }
        if (end < value.length() || listed.isEmpty()) {
            throw Query.invalid(header, value, "* or entity tags in quotes, such as \"17\"");
        }
        return new Tags(false, listed);
    }

    /** The entity tag of the record at an offset. */
    static String tag(long offset) {
        return "\"" + offset + "\"";
    }

    boolean isEmpty() {
        return ifMatch.isEmpty() && ifNoneMatch.isEmpty();
    }

    /** If-Match compares strongly, so a weak tag never matches. */
    boolean ifMatchIsMet(OptionalLong current) {
        return ifMatch.isEmpty()
                || (current.isPresent()
                        && (ifMatch.get().any
                                || ifMatch.get().listed.contains(tag(current.getAsLong()))));
    }

    /** If-None-Match compares weakly. */
    boolean ifNoneMatchIsMet(OptionalLong current) {
        if (ifNoneMatch.isEmpty() || current.isEmpty()) {
            return true;
        }
        Tags tags = ifNoneMatch.get();
        String tag = tag(current.getAsLong());
        return !tags.any && !tags.listed.contains(tag) && !tags.listed.contains("W/" + tag);
    }

    boolean areMet(OptionalLong current) {
        return ifMatchIsMet(current) && ifNoneMatchIsMet(current);
    }

    /** Whether the only condition is that the key is absent. */
    boolean requireAbsence() {
        return ifMatch.isEmpty() && ifNoneMatch.filter(Tags::any).isPresent();
    }

    /** The offset, if the only condition is that the key's last record has it. */
    OptionalLong requiredOffset() {
        return ifMatch.filter(tags -> tags.listed.size() == 1 && ifNoneMatch.isEmpty()).stream()
                .map(tags -> OFFSET_TAG.matcher(tags.listed.getFirst()))
                .filter(Matcher::matches)
                .mapToLong(tag -> Long.parseLong(tag.group(1)))
                .findFirst();
    }

    /** The error for a key in this state, which does not meet the conditions. */
    Problem failure(OptionalLong current) {
        return new Problem(
                412,
                ErrorCode.CONDITION_FAILED,
                "the condition %s is not met, because %s"
                        .formatted(
                                ifMatchIsMet(current) ? "If-None-Match" : "If-Match",
                                current.isPresent()
                                        ? "the key's ETag is " + tag(current.getAsLong())
                                        : "the key is absent"));
    }
}
