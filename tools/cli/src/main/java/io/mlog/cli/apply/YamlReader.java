package io.mlog.cli.apply;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.common.Anchor;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.MappingStartEvent;
import org.snakeyaml.engine.v2.events.NodeEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.ReaderException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.Tag;

/**
 * Builds a {@link Yaml} tree from the parser's events. The library's own tree has no limit on depth
 * or on what aliases expand to. One use.
 */
final class YamlReader {
    static final int MAX_BYTES = 16 << 20;

    private static final int MAX_DEPTH = 20;
    private static final int MAX_VALUES = 1_000_000;
    private static final String MERGE_KEY = "<<";
    private static final Set<String> NULLS = Set.of("", "~", "null", "Null", "NULL");

    private final Iterator<Event> events;
    private final Map<Anchor, Anchored> anchors = new HashMap<>();

    /** What has been read, with aliases expanded. */
    private long values;

    private long chars;
    private final int firstLine;
    private int line;

    private record Anchored(Yaml.Content content, long values, long chars) {}

    private YamlReader(String text, int firstLine) {
        this.firstLine = firstLine;
        this.line = firstLine;
        // With a smaller buffer, the library copies a long scalar again for each part that it
        // reads.
        events =
                new Parse(
                                LoadSettings.builder()
                                        .setCodePointLimit(MAX_BYTES)
                                        .setBufferSize(text.length() + 1)
                                        .build())
                        .parseString(text)
                        .iterator();
    }

    /**
     * Reads the only document of a text whose lines count from {@code firstLine}, or throws {@link
     * Problems.Invalid}.
     */
    static Yaml read(String text, int firstLine) {
        YamlReader reader = new YamlReader(text, firstLine);
        try {
            return reader.document();
        } catch (MarkedYamlEngineException e) {
            String context =
                    e.getContextMark()
                            .map(mark ->
                                    " (%s at line %d)"
                                            .formatted(e.getContext(), mark.getLine() + 1))
                            .orElse("");
            boolean wildcard =
                    e.getContextMark()
                            .filter(mark ->
                                    text.startsWith(
                                            "*", text.offsetByCodePoints(0, mark.getIndex())))
                            .isPresent();
            throw new Problems.Invalid(
                    e.getProblemMark().map(mark -> mark.getLine() + firstLine).orElse(reader.line),
                    wildcard ? "write * in quotes" : "invalid YAML: " + e.getProblem() + context);
        } catch (ReaderException e) {
            long before =
                    text.codePoints()
                            .takeWhile(each -> each != e.getCodePoint())
                            .filter(each -> each == '\n')
                            .count();
            throw new Problems.Invalid(
                    (int) before + firstLine,
                    "YAML does not allow the character U+%04X".formatted(e.getCodePoint()));
        } catch (YamlEngineException | NumberFormatException e) {
            throw reader.invalid("invalid YAML: " + e.getMessage());
        }
    }

    private Yaml document() {
        Yaml root = null;
        while (events.hasNext()) {
            if (next() instanceof NodeEvent start) {
                Yaml document = new Yaml("", line, content(start, "", 0));
                if (!(document.content() instanceof Yaml.Missing)) {
                    if (root != null) {
                        throw document.invalid(
                                "a second YAML document starts here: merge the documents, or apply each from its own file");
                    }
                    root = document;
                }
            }
        }
        if (root == null) {
            throw new Problems.Invalid(firstLine, "the file declares nothing");
        }
        return root;
    }

    private Yaml.Content content(Event event, String key, int depth) {
        if (depth > MAX_DEPTH) {
            throw invalid("the file is nested more than " + MAX_DEPTH + " levels deep");
        }
        if (event instanceof AliasEvent alias) {
            Anchored target = anchors.get(alias.getAlias());
            if (target == null) {
                throw invalid(
                        "the alias *%s has no complete anchor before it; if it is text, write it in quotes"
                                .formatted(alias.getAlias()));
            }
            count(target.values, target.chars);
            return target.content;
        }
        long valuesBefore = values;
        long charsBefore = chars;
        count(1, 0);
        Yaml.Content content;
        if (event instanceof ScalarEvent scalar) {
            String text = text(scalar);
            content =
                    scalar.isPlain() && scalar.getTag().isEmpty() && NULLS.contains(text)
                            ? new Yaml.Missing()
                            : new Yaml.Scalar(text);
        } else {
            checkTag(((CollectionStartEvent) event).getTag());
            content = event instanceof MappingStartEvent ? mapping(depth) : sequence(key, depth);
        }
        ((NodeEvent) event)
                .getAnchor()
                .ifPresent(anchor ->
                        anchors.put(
                                anchor,
                                new Anchored(content, values - valuesBefore, chars - charsBefore)));
        return content;
    }

    private Yaml.Sequence sequence(String key, int depth) {
        List<Yaml> items = new ArrayList<>();
        for (Event event = next(); !(event instanceof CollectionEndEvent); event = next()) {
            items.add(new Yaml(key, line, content(event, key, depth + 1)));
        }
        return new Yaml.Sequence(items);
    }

    private Yaml.Mapping mapping(int depth) {
        Map<String, Yaml> entries = new LinkedHashMap<>();
        List<Yaml> merged = new ArrayList<>();
        boolean hasMergeKey = false;
        for (Event event = next(); !(event instanceof CollectionEndEvent); event = next()) {
            if (!(event instanceof ScalarEvent name)) {
                throw invalid("a key must be text");
            }
            if (isMergeKey(name)) {
                if (hasMergeKey) {
                    throw invalid(
                            "a mapping can have only one merge key: write '<<: [*first, *second]'");
                }
                hasMergeKey = true;
                Yaml value = new Yaml(MERGE_KEY, line, content(next(), MERGE_KEY, depth + 1));
                merged.addAll(
                        value.content() instanceof Yaml.Sequence ? value.items() : List.of(value));
                continue;
            }
            String key = text(name);
            Yaml earlier = entries.get(key);
            if (earlier != null) {
                throw invalid(
                        "'%s' is already declared at line %d"
                                .formatted(key, earlier.line() - firstLine + 1));
            }
            entries.put(key, new Yaml(key, line, content(next(), key, depth + 1)));
        }
        merged.forEach(each -> each.entries().forEach(entries::putIfAbsent));
        return new Yaml.Mapping(entries);
    }

    /** yq writes the key with its tag. */
    private static boolean isMergeKey(ScalarEvent key) {
        return key.getValue().equals(MERGE_KEY)
                && key.getTag().map((Tag.PREFIX + "merge")::equals).orElse(key.isPlain());
    }

    private String text(ScalarEvent scalar) {
        checkTag(scalar.getTag());
        count(0, scalar.getValue().length());
        return scalar.getValue();
    }

    private void checkTag(Optional<String> tag) {
        if (tag.isPresent() && !tag.get().equals(Tag.STR.getValue())) {
            throw invalid("the YAML tag " + tag.get() + " is not supported");
        }
    }

    private void count(long moreValues, long moreChars) {
        values += moreValues;
        chars += moreChars;
        if (values > MAX_VALUES || chars > MAX_BYTES) {
            throw invalid(
                    "with its aliases expanded, the file has more than %d values or %d characters: split it"
                            .formatted(MAX_VALUES, MAX_BYTES));
        }
    }

    private Event next() {
        Event event = events.next();
        line = event.getStartMark().orElseThrow().getLine() + firstLine;
        return event;
    }

    private Problems.Invalid invalid(String message) {
        return new Problems.Invalid(line, message);
    }
}
