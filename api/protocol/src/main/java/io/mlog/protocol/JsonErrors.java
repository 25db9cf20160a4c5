package io.mlog.protocol;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonProcessingException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Describes invalid JSON for the person who wrote it. Public only for mlog's other modules.
 *
 * <p>Jackson has one exception type for nearly all syntax errors, so the causes are recognized by
 * its messages. A description does not quote the input's words, which may be passwords.
 *
 * @hidden For mlog's own modules.
 */
public final class JsonErrors {
    /** The first rule that matches the start of Jackson's message applies. */
    private static final List<Rule> RULES =
            List.of(
                    rule(
                            "Unexpected end-of-input.*(?:VALUE_STRING|String value|closing|field name|escape)",
                            "a string has no closing quote"),
                    rule("Unexpected end-of-input.*Object", "the text ends before the closing '}'"),
                    rule("Unexpected end-of-input.*Array", "the text ends before the closing ']'"),
                    rule("Unexpected end-of-input", "the text ends before the value is complete"),
                    rule(
                            "Illegal character \\(+CTRL-CHAR, code 0\\)|Invalid UTF-8 \\w+ byte 0xf[ef]",
                            "the text is binary or in UTF-16, but must be in UTF-8"),
                    rule("Invalid UTF-8", "the text is not valid UTF-8"),
                    rule(
                            "Illegal unquoted character \\(+CTRL-CHAR, code 1[03]\\)",
                            "a string contains a line break: close the string, or write \\\\n"),
                    rule(
                            "Illegal unquoted character \\(+CTRL-CHAR, code (\\d+)",
                            "a string contains the control character $1, which must be escaped"),
                    rule(
                            "(?:Illegal|Unexpected) character \\(+CTRL-CHAR, code (\\d+)",
                            "unexpected control character $1"),
                    rule(
                            "Unrecognized character escape|Unexpected character.*hex-digit",
                            "a string has an invalid escape sequence: write a backslash as \\\\\\\\"),
                    rule(
                            "Broken surrogate|Unexpected low surrogate",
                            "a string contains an unpaired surrogate"),
                    rule("Non-standard token '([^']*)'", "$1 is not a JSON number"),
                    rule(
                            "Unrecognized token|Unexpected character.*after token",
                            "text other than true, false and null must be in double quotes"),
                    rule("Invalid numeric value: Leading", "a number must not have leading zeros"),
                    rule("Unexpected character.*plus signs", "a number must not start with '+'"),
                    rule(
                            "Invalid numeric|Malformed numeric|Unexpected character.*(?:numeric value|exponent)",
                            "a number is malformed"),
                    rule("Numeric value \\((.*)\\) out of range", "the number $1 is out of range"),
                    rule("Unexpected character \\('[/#]'", "JSON does not allow comments"),
                    rule(
                            "Unexpected character.*expecting comma to separate Object",
                            "expected ',' or '}'"),
                    rule("Unexpected character.*expecting comma", "expected ',' or ']'"),
                    rule(
                            "Unexpected character.*expecting a colon",
                            "expected a colon after the field name"),
                    rule(
                            "Unexpected character \\('['‘’“”]'",
                            "strings and field names must be in straight double quotes (\")"),
                    rule(
                            "Unexpected character \\('}'.*field name",
                            "a comma before '}' is not allowed"),
                    rule(
                            "Unexpected character \\(']'.*expected a",
                            "expected a value before ']'; a trailing comma is not allowed"),
                    rule(
                            "Unexpected character.*field name",
                            "expected a field name in double quotes"),
                    rule("Unexpected character.*expected a", "expected a value"),
                    rule(
                            "Unexpected close marker '(.)': expected '(.)'",
                            "expected '$2', but found '$1'"),
                    rule("Unexpected close marker '(.)'", "'$1' has no opening bracket"),
                    rule(
                            "Trailing token|Unexpected character.*root-level",
                            "more text follows the JSON value"),
                    rule(
                            "(?:Failed to decode|Illegal|Unexpected).*base64",
                            "the string is not padded base64"),
                    rule(
                            "Document nesting depth.*allowed \\((\\d+)",
                            "the nesting depth exceeds the limit of $1"),
                    rule("Token count.*allowed \\((\\d+)", "the text has more than $1 tokens"),
                    rule(
                            "Name length.*allowed \\((\\d+)",
                            "a field name is longer than $1 characters"),
                    rule(
                            "Number value length.*allowed \\((\\d+)",
                            "a number is longer than $1 characters"),
                    rule(
                            "String value length.*allowed \\((\\d+)",
                            "a string is longer than $1 characters"),
                    rule(
                            "Spill-over|Longest collision",
                            "too many field names have the same hash"));

    /** The cause is a replacement text, which may refer to the groups of the message. */
    private record Rule(Pattern message, String cause) {}

    private JsonErrors() {}

    /** The cause and the position. A failure that reports an exceeded limit has no position. */
    public static String describe(JsonProcessingException failure) {
        JsonLocation at = failure.getLocation();
        if (at == null || at.getLineNr() < 1) {
            return cause(failure);
        }
        // A text of one line is often a line of a file, whose number only the caller knows.
        String line = at.getLineNr() == 1 ? "" : "line " + at.getLineNr() + ", ";
        return cause(failure) + " (" + line + "column " + at.getColumnNr() + ")";
    }

    static String cause(JsonProcessingException failure) {
        String message = String.valueOf(failure.getOriginalMessage());
        for (Rule rule : RULES) {
            Matcher matcher = rule.message.matcher(message);
            if (matcher.matches()) {
                return matcher.replaceFirst(rule.cause);
            }
        }
        // Jackson puts the names of its classes and features in backticks.
        return message.split("`", 2)[0].strip();
    }

    private static Rule rule(String start, String cause) {
        return new Rule(Pattern.compile("(?:" + start + ").*", Pattern.DOTALL), cause);
    }
}
