package io.mlog.formats.json;

import static java.util.Map.entry;

import io.mlog.formats.Sampling;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Proposes strings for a schema's formats, patterns and lengths. The caller validates them. */
record TextSamples(Sampling sampling, Budget budget, int variant) {
    private static final String READABLE =
            "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ1234567890 ";
    private static final Map<String, String> BY_FORMAT =
            Map.ofEntries(
                    entry("date", Sampling.DATE),
                    entry("time", Sampling.TIME + "Z"),
                    entry("date-time", Sampling.TIMESTAMP),
                    entry("duration", "PT1S"),
                    entry("email", "user@example.com"),
                    entry("hostname", "example.com"),
                    entry("ipv4", "192.0.2.1"),
                    entry("ipv6", "2001:db8::1"),
                    entry("uuid", Sampling.UUID),
                    entry("uri", "https://example.com/"));

    List<String> of(Conjunction schema, int minLength) {
        List<String> texts = new ArrayList<>();
        for (Subschema part : schema.parts()) {
            String formatted = BY_FORMAT.get(part.declaredFormat);
            if (formatted != null) {
                texts.add(formatted);
            }
            if (part.pattern != null && part.pattern.isUsable()) {
                budget.spend(part.pattern.size());
                RegexTerm pattern = RegexParser.parse(part.pattern.text);
                String shortest = matching(pattern, 0);
                texts.add(matching(pattern, Math.max(1, minLength) - shortest.length()));
                texts.add(padded(shortest, minLength));
            }
        }
        texts.add(padded(Sampling.TEXT + (variant == 0 ? "" : variant), minLength));
        texts.add(padded(Integer.toString(10 + variant, Character.MAX_RADIX), minLength));
        texts.add("");
        return texts;
    }

    private String padded(String text, int length) {
        sampling.spend(length);
        return text + "x".repeat(Math.max(0, length - text.length()));
    }

    private String matching(RegexTerm pattern, int extraChars) {
        StringBuilder text = new StringBuilder();
        append(pattern, extraChars, text);
        return text.toString();
    }

    /**
     * Adds optional repetitions until they have {@code extraChars}, and returns how many are left.
     */
    private int append(RegexTerm term, int extraChars, StringBuilder text) {
        budget.spend(1);
        int left = extraChars;
        switch (term) {
            case RegexTerm.Sequence(var terms) -> {
                for (RegexTerm each : terms) {
                    left = append(each, left, text);
                }
            }
            case RegexTerm.Choice(var terms) ->
                    left = append(terms.get(variant % terms.size()), left, text);
            case RegexTerm.Repeat(var repeated, int min, int max) -> {
                for (int i = 0; i < min; i++) {
                    left = append(repeated, left, text);
                }
                for (int i = min; i < max && left > 0; i++) {
                    int before = text.length();
                    append(repeated, 0, text);
                    left -= Math.max(1, text.length() - before);
                }
            }
            case RegexTerm.Single(var characters) -> text.appendCodePoint(memberOf(characters));
            case RegexTerm.Lookaround _, RegexTerm.Anchor _ -> {}
        }
        return left;
    }

    private int memberOf(CharacterSet characters) {
        sampling.spend(0);
        int[] readable = READABLE.chars().filter(characters::contains).toArray();
        if (readable.length > 0) {
            return readable[variant % readable.length];
        }
        int codePoint = 0;
        while (codePoint < Character.MAX_VALUE && !characters.contains(codePoint)) {
            budget.spend(1 + characters.cost / 16);
            codePoint++;
        }
        return codePoint;
    }
}
