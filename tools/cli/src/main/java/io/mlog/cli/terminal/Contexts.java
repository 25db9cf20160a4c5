package io.mlog.cli.terminal;

import io.mlog.client.ClientSettings;
import io.mlog.protocol.UnicodeText;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;

/**
 * A user's named clusters, and which of them is selected. A context is a properties file with the
 * connection flags that it was added with, so it has the paths of secrets but no secret. Its {@link
 * SavedLogin} is another file.
 *
 * <p>A missing or invalid context causes an {@link IllegalArgumentException}. It never counts as no
 * context, because the command would then run against another cluster.
 */
public final class Contexts {
    /** The name that selects no context. */
    public static final String NONE = "none";

    static final String CLIENT_CONFIG = "client-config";

    private static final String VARIABLE = "MLOG_CONTEXT";
    private static final String NAME = "[A-Za-z0-9][A-Za-z0-9._-]{0,63}";
    private static final String SUFFIX = ".properties";

    private final Map<String, String> environment;
    private final Path directory;

    /** The contexts of the user who has this environment. */
    public Contexts(Map<String, String> environment) {
        this.environment = environment;
        String base = variable("XDG_CONFIG_HOME");
        String home =
                variable("HOME").isEmpty() ? System.getProperty("user.home") : variable("HOME");
        this.directory =
                (base.startsWith("/") ? Path.of(base) : Path.of(home, ".config"))
                        .resolve("mlog/contexts");
    }

    /** The context for a command whose flags name no cluster. */
    public Optional<String> current() {
        String named = variable(VARIABLE);
        Optional<String> other = addressVariable();
        if (named.isEmpty()) {
            return other.isPresent() ? Optional.empty() : selected();
        }
        if (named.equals(NONE)) {
            return Optional.empty();
        }
        if (other.isPresent()) {
            throw new IllegalArgumentException(
                    "%s and %s both name a cluster: unset one, or use --context"
                            .formatted(VARIABLE, other.get()));
        }
        return Optional.of(named);
    }

    /** The variable that overrides the selected context. */
    public Optional<String> overridingVariable() {
        return variable(VARIABLE).isEmpty() ? addressVariable() : Optional.of(VARIABLE);
    }

    /** Whether a context may apply in another shell of this user. Never fails. */
    public boolean hasSelection() {
        // A user without access to HOME, as after sudo -u, has no contexts.
        return Files.exists(directory, LinkOption.NOFOLLOW_LINKS)
                && !Files.notExists(selection(), LinkOption.NOFOLLOW_LINKS);
    }

    /** Whether a command without connection options may use a context. Never fails. */
    boolean mayRedirect() {
        return variable(VARIABLE).isEmpty() ? hasSelection() : !variable(VARIABLE).equals(NONE);
    }

    /** The context that {@link #select} has stored. */
    public Optional<String> selected() {
        if (!hasSelection()) {
            return Optional.empty();
        }
        try {
            String name = text(selection()).strip();
            if (!name.matches(NAME)) {
                throw new IOException("the file does not contain a name");
            }
            return Optional.of(name);
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "cannot read the selected context from %s: %s; run 'mlog context use NAME'"
                            .formatted(selection(), Failure.describe(e)),
                    e);
        }
    }

    /** The settings of a context, which always have addresses. */
    public ClientSettings read(String name) {
        Path file = existing(name);
        try {
            Properties stored = new Properties();
            stored.load(new StringReader(text(file)));
            Map<String, String> flags = new HashMap<>();
            stored.stringPropertyNames().forEach(key -> flags.put(key, stored.getProperty(key)));
            return settings(flags);
        } catch (IOException | IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "context '%s' (%s) cannot be used: %s"
                            .formatted(name, file, Failure.describe(e)),
                    e);
        }
    }

    /** Applies the {@code MLOG_CLIENT_} variables too, unless they belong to another cluster. */
    ClientSettings readWithVariables(String name) {
        ClientSettings stored = read(name);
        SavedLogin login = login(name);
        ClientSettings settings =
                login.exists()
                        ? stored.withTokens(
                                Optional.of(() -> login.token(stored.addresses().orElseThrow())))
                        : stored;
        return settings.withVariables(addressVariable().isEmpty() ? environment : Map.of());
    }

    /**
     * The login of a context, which need not exist. It replaces the context's user, password or
     * token.
     */
    public SavedLogin login(String name) {
        return new SavedLogin(name, file(name).resolveSibling(name + ".login"));
    }

    /** The names, in alphabetical order. */
    public List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(file -> file.endsWith(SUFFIX))
                    .map(file -> file.substring(0, file.length() - SUFFIX.length()))
                    .sorted()
                    .toList();
        } catch (NoSuchFileException e) {
            return List.of();
        }
    }

    /** Stores the flags of {@link BrokerOptions#forContext} under a name. */
    public void add(String name, Map<String, String> flags, boolean replace) throws IOException {
        rejectOtherSpelling(name);
        if (!replace && Files.exists(file(name))) {
            throw new IllegalArgumentException(
                    "context '%s' already exists: add --replace to overwrite it".formatted(name));
        }
        var _ = settings(flags);
        Properties stored = new Properties();
        stored.putAll(flags);
        StringWriter text = new StringWriter();
        stored.store(text, "Written by mlog context add");
        login(name).delete();
        write(file(name), text.toString());
    }

    /** Selects a usable context, or {@link #NONE}. */
    public void select(String name) throws IOException {
        if (name.equals(NONE)) {
            Files.deleteIfExists(selection());
        } else {
            rejectOtherSpelling(name);
            var _ = read(name);
            write(selection(), name + "\n");
        }
    }

    /** Deletes a context and its login, but not the files that it names. */
    public void delete(String name) throws IOException {
        rejectOtherSpelling(name);
        if (selected().equals(Optional.of(name))) {
            throw new IllegalArgumentException(
                    "context '%s' is selected: first run 'mlog context use' with another name, or with none"
                            .formatted(name));
        }
        login(name).delete();
        Files.delete(existing(name));
    }

    private static ClientSettings settings(Map<String, String> flags) {
        Map<String, String> others = new HashMap<>(flags);
        String file = others.remove(CLIENT_CONFIG);
        ClientSettings settings =
                (file == null ? ClientSettings.none() : ClientSettings.read(Path.of(file)))
                        .with(others);
        if (settings.addresses().isEmpty()) {
            throw new IllegalArgumentException(
                    "a context needs an address: add it with -b HOST:PORT, or with a --client-config file that has addresses");
        }
        return settings;
    }

    /**
     * On a file system that ignores letter case, {@code Prod} would name the file of {@code prod}.
     */
    private void rejectOtherSpelling(String name) throws IOException {
        List<String> names = names();
        for (String other : names) {
            if (other.equalsIgnoreCase(name) && !names.contains(name)) {
                throw new IllegalArgumentException(
                        "'%s' differs from the context '%s' only in letter case: use that spelling, or another name"
                                .formatted(name, other));
            }
        }
    }

    private Path existing(String name) {
        if (Files.notExists(file(name))) {
            throw new IllegalArgumentException(
                    "context '%s' does not exist: run 'mlog context list' to see the contexts"
                            .formatted(name));
        }
        return file(name);
    }

    private Path file(String name) {
        if (!name.matches(NAME) || name.equals(NONE)) {
            throw new IllegalArgumentException(
                    "'%s' is not a valid context name: use up to 64 letters, digits, '.', '_' and '-', start with a letter or digit, and do not use 'none'"
                            .formatted(Printable.of(name)));
        }
        return directory.resolve(name + SUFFIX);
    }

    private Path selection() {
        return directory.resolve("selected");
    }

    private static String text(Path file) throws IOException {
        return UnicodeText.decode(Files.readAllBytes(file));
    }

    /** Replaces a file atomically. As a temporary file, it has the mode 0600. */
    static void write(Path file, String text) throws IOException {
        Path next =
                Files.createTempFile(Files.createDirectories(file.resolveSibling("")), ".next", "");
        try {
            Files.move(Files.writeString(next, text), file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(next);
        }
    }

    private Optional<String> addressVariable() {
        return Stream.of("MLOG_ADDRS", "MLOG_CLIENT_CONFIG")
                .filter(name -> !variable(name).isEmpty())
                .findFirst();
    }

    private String variable(String name) {
        return environment.getOrDefault(name, "").strip();
    }
}
