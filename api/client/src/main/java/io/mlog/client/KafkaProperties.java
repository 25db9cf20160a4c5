package io.mlog.client;

import io.mlog.protocol.UnicodeText;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The properties in a file of Kafka's Java client or librdkafka, or the options of a JAAS module.
 * As in those clients, the last of two equal names wins, and values are trimmed. Immutable.
 */
final class KafkaProperties {
    private static final Pattern OF_LIBRDKAFKA =
            Pattern.compile(
                    "(?:sasl\\.(?:username|password|oauthbearer\\.client\\.secret)|ssl\\.(?:ca|certificate|key)\\.location)\\s*=");
    private static final Pattern KEY_PASSWORD =
            Pattern.compile("ssl\\.key(?:store)?\\.password\\s*=");
    private static final Pattern COMMENT_WITH_BACKSLASH = Pattern.compile("[ \\t]#.*\\n");
    private static final Pattern SECRET =
            Pattern.compile(".*\\.(?:password|secret|config|key|pem|certificates|chain)");

    private final Map<String, SettingValue> values;
    private final boolean hasProviders;

    private KafkaProperties(Map<String, SettingValue> values) {
        this.values = values;
        this.hasProviders = values.containsKey("config.providers");
    }

    static KafkaProperties parse(Path file, List<String> lines) {
        boolean librdkafka = lines.stream().anyMatch(line -> begins(line, OF_LIBRDKAFKA));
        Map<String, SettingValue> values = new LinkedHashMap<>();
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i).stripLeading();
            if (line.startsWith("#") || line.startsWith("!")) {
                continue;
            }
            SettingValue place =
                    new SettingValue(
                            "", "line " + (i + 1) + " of " + file, file.resolveSibling(""));
            StringBuilder entry = new StringBuilder();
            if (begins(line, OF_LIBRDKAFKA) || (librdkafka && begins(line, KEY_PASSWORD))) {
                // Only Java reads a backslash as an escape.
                entry.append(line.replace("\\", "\\\\"));
            } else {
                entry.append(line);
                while (continues(lines.get(i)) && i + 1 < lines.size()) {
                    entry.append('\n').append(lines.get(++i));
                }
            }
            add(values, place.with(entry.toString()));
        }
        return new KafkaProperties(values);
    }

    /** The options of the JAAS module that is configured at {@code place}. */
    static KafkaProperties ofJaas(Map<String, String> options, SettingValue place) {
        Map<String, SettingValue> values = new LinkedHashMap<>();
        options.forEach((name, text) -> values.put(name, place.with(text)));
        return new KafkaProperties(values);
    }

    static KafkaProperties none() {
        return new KafkaProperties(Map.of());
    }

    /** The first of these properties that is set and not empty. */
    Optional<SettingValue> find(String... names) {
        Optional<SettingValue> found =
                Stream.of(names)
                        .flatMap(name -> Stream.ofNullable(values.get(name)))
                        .filter(value -> !value.text().isEmpty())
                        .findFirst();
        if (hasProviders
                && found.isPresent()
                && found.get().text().matches("(?s).*\\$\\{[\\w.-]+:.*")) {
            throw found.get().refused("config.providers is not supported: write the value itself");
        }
        if (found.isPresent() && found.get().text().indexOf(UnicodeText.INVALID) >= 0) {
            throw found.get().refused("the value is not in UTF-8: save the file as UTF-8");
        }
        return found;
    }

    /**
     * The same for a path. Kafka's clients resolve it against the working directory, so a file
     * there wins over a file in the directory of the properties.
     */
    Optional<SettingValue> file(String... names) {
        return find(names)
                .map(value ->
                        value.isPem()
                                        || (SmallFile.exists(value.folder(), value.text())
                                                && !SmallFile.exists(Path.of(""), value.text()))
                                ? value
                                : new SettingValue(value.text(), value.origin(), Path.of("")));
    }

    /** The same for PEM text, which must not be taken for a path and shown in an error. */
    Optional<SettingValue> pem(String... names) {
        Optional<SettingValue> found = find(names);
        if (found.isPresent()
                && !(found.get().isPem() && found.get().text().contains("-----END"))) {
            throw found.get()
                    .refused(
                            "expected PEM text from -----BEGIN to -----END: end each of its lines except the last with a backslash");
        }
        return found;
    }

    /** The properties whose names match, including empty ones, in the order of the file. */
    Map<String, SettingValue> matching(String regex) {
        Map<String, SettingValue> found = new LinkedHashMap<>(values);
        found.keySet().removeIf(Pattern.compile(regex).asMatchPredicate().negate());
        return found;
    }

    private static void add(Map<String, SettingValue> values, SettingValue entry) {
        Properties parsed = new Properties();
        try {
            parsed.load(new StringReader(entry.text()));
        } catch (IOException | IllegalArgumentException e) {
            throw entry.refused("invalid Unicode escape: write a backslash as \\\\");
        }
        for (String name : parsed.stringPropertyNames()) {
            String text = parsed.getProperty(name, "").strip();
            if (!SECRET.matcher(name).matches()
                    && COMMENT_WITH_BACKSLASH.matcher(entry.text()).find()) {
                throw entry.refused(
                        "a backslash joins the next line to a comment: remove the backslash or the comment");
            }
            values.put(
                    name,
                    entry.with(
                            SECRET.matcher(name).matches()
                                    ? text
                                    : ClientSettings.unquoted(
                                            ClientSettings.uncommented(
                                                    name, text, entry.folder()))));
        }
    }

    private static boolean begins(String line, Pattern name) {
        return name.matcher(line.stripLeading()).lookingAt();
    }

    private static boolean continues(String line) {
        return line.replace("\\\\", "_").endsWith("\\");
    }
}
