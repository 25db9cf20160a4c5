package io.mlog.config;

import io.mlog.protocol.UnicodeText;
import io.mlog.protocol.text.TrailingComment;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The file given by {@code --config}: lines {@code name=value}, empty lines, and comments that
 * begin with {@code #}. A name can also be one of {@link KafkaNames}. Immutable.
 */
public final class ConfigFile {
    private static final long LARGEST_BYTES = 1 << 20;

    /**
     * An entry's text and its place, such as {@code line 3 of mlog.conf}.
     *
     * @param hadComment whether the line has what looks like a comment; a secret includes it
     */
    record Entry(String text, String origin, boolean hadComment) {
        Entry(String text, String origin) {
            this(text, origin, false);
        }
    }

    private static final List<Setting<?>> MAY_CONTAIN_HASH =
            List.of(
                    Settings.DATA_DIR,
                    SecuritySettings.PRINCIPAL_MAPPING_RULES,
                    SecuritySettings.OAUTH_ISSUER,
                    SecuritySettings.OAUTH_AUDIENCE,
                    SecuritySettings.OAUTH_PRINCIPAL_CLAIM,
                    IdentitySettings.GROUPS_CLAIM,
                    IdentitySettings.CLIENT_ID,
                    IdentitySettings.CLI_CLIENT_ID,
                    IdentitySettings.KUBERNETES_AUDIENCE);

    private final Map<String, Entry> entries;

    private final Path folder;

    private ConfigFile(Map<String, Entry> entries, Path folder) {
        this.folder = folder;
        this.entries = Map.copyOf(entries);
    }

    /** A file without entries. */
    public static ConfigFile empty() {
        return new ConfigFile(Map.of(), Path.of(""));
    }

    /**
     * Reads a file.
     *
     * @throws ConfigRefusedException when it cannot be read, or as {@link #parse} does
     */
    public static ConfigFile read(Path file) {
        try {
            if (Files.size(file) > LARGEST_BYTES) {
                throw new ConfigRefusedException(
                        "the configuration file %s has %d bytes; the maximum is %d"
                                .formatted(file, Files.size(file), LARGEST_BYTES));
            }
            return parse(file.toString(), lines(file));
        } catch (IOException e) {
            throw new ConfigRefusedException(
                    "the configuration file %s cannot be read: %s".formatted(file, e));
        }
    }

    /** Comments become empty lines, and so may be in any encoding. */
    private static List<String> lines(Path file) throws IOException {
        List<String> lines =
                UnicodeText.decodeLeniently(Files.readAllBytes(file))
                        .lines()
                        .map(line -> line.stripLeading().startsWith("#") ? "" : line)
                        .toList();
        for (int i = 0; i < lines.size(); i++) {
            if (lines.get(i).indexOf(UnicodeText.INVALID) >= 0) {
                throw new ConfigRefusedException(
                        "line %d of %s is not in UTF-8: save the file as UTF-8"
                                .formatted(i + 1, file));
            }
        }
        return lines;
    }

    /**
     * Reads the lines of a file.
     *
     * @param name the file's name, for refusals
     * @throws ConfigRefusedException for a line of another form, an unknown name, or a name given
     *     twice that is not repeatable; values are checked when settings are resolved
     */
    static ConfigFile parse(String name, List<String> lines) {
        Map<String, Entry> entries = new HashMap<>();
        KafkaNames kafka = new KafkaNames("");
        Path folder = Path.of(name).resolveSibling("");
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i).strip();
            String origin = "line " + (i + 1) + " of " + name;
            String[] parts = line.split("=", 2);
            String key = parts[0].strip();
            if (parts.length == 2 && KafkaNames.hasForm(key)) {
                StringBuilder text = new StringBuilder(parts[1]);
                // As in Kafka's file, a backslash continues the line, except in a comment.
                while (lines.get(i).endsWith("\\")
                        && !TrailingComment.isIn(text.toString())
                        && i + 1 < lines.size()) {
                    text.deleteCharAt(text.length() - 1).append(lines.get(++i).strip());
                }
                kafka.add(
                        key,
                        new Entry(
                                TrailingComment.remove(text.toString()).strip(),
                                key + " in " + origin));
            } else if (!line.isEmpty() && !line.startsWith("#")) {
                add(entries, line, origin);
            }
        }
        kafka.addTo(entries);
        return new ConfigFile(entries, folder);
    }

    Path folder() {
        return folder;
    }

    Optional<Entry> entry(Setting<?> setting) {
        return Optional.ofNullable(entries.get(setting.name()))
                .filter(entry -> !entry.text().isEmpty() || !setting.kind().mayBeEmpty());
    }

    private static void add(Map<String, Entry> entries, String line, String origin) {
        int equals = line.indexOf('=');
        if (equals <= 0) {
            throw new ConfigRefusedException(
                    "'" + firstWord(line) + "' (" + origin + ") is not of the form name=value");
        }
        String name = line.substring(0, equals).strip();
        String typed = line.substring(equals + 1);
        Setting<?> setting =
                Settings.named(name)
                        .orElseThrow(() -> new ConfigRefusedException(unknown(name, origin)));
        boolean hadComment = TrailingComment.isIn(typed);
        if (hadComment && isAmbiguous(setting, typed.strip())) {
            throw new ConfigRefusedException(
                    "the text after # in %s may be a comment or a part of %s: move the comment to its own line, or put the whole value in quotes"
                            .formatted(origin, name));
        }
        String text = (setting.kind().isSecret() ? typed : TrailingComment.remove(typed)).strip();
        Entry before = entries.get(name);
        if (before == null) {
            entries.put(name, new Entry(text, origin, hadComment));
        } else if (setting.isRepeatable()) {
            entries.put(
                    name,
                    new Entry(
                            before.text() + "," + text,
                            before.origin(),
                            hadComment || before.hadComment()));
        } else {
            throw new ConfigRefusedException(
                    "%s is given twice, in %s and in %s".formatted(name, before.origin(), origin));
        }
    }

    /**
     * Whether the whole text is also a valid value that locates data or decides access. Releases up
     * to 0.4.0 read it that way, so a guess could change either.
     */
    private static boolean isAmbiguous(Setting<?> setting, String text) {
        boolean mayContainHash =
                MAY_CONTAIN_HASH.contains(setting)
                        || setting.kind() instanceof ValueKind.Store
                        || (setting.equals(SecuritySettings.OAUTH_KEYS)
                                && text.matches("(?i)https?://.*"));
        if (!mayContainHash) {
            return false;
        }
        try {
            var _ = setting.parse(text, "");
            return true;
        } catch (ConfigRefusedException _) {
            // Release 0.1.0 created directories with names that are now invalid.
            return setting.equals(Settings.DATA_DIR) && new File(text).exists();
        }
    }

    /** The rest may be a secret that was given as in another kind of file. */
    private static String firstWord(String text) {
        return text.replaceFirst("[\\s:].+", " …");
    }

    private static String unknown(String name, String origin) {
        return "unknown setting '%s' (%s)%s"
                .formatted(
                        firstWord(name),
                        origin,
                        Settings.closestTo(name)
                                .map(closest -> ": did you mean " + closest + "?")
                                .orElse(": see --help"));
    }
}
