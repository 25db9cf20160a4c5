package io.mlog.config;

import io.mlog.config.Setting.Trait;
import io.mlog.core.metadata.image.ClusterDefaults;
import io.mlog.core.metadata.image.ConfigOwner;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.model.Remedy;
import io.mlog.services.text.Redaction;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The values of all settings, resolved: what was set while the broker runs wins over a flag, a flag
 * over the environment, the environment over the file, the file over the default. Every value was
 * checked. Immutable.
 */
public final class SettingValues {
    /** Where a value comes from, strongest first. */
    public enum Source {
        /** The metadata, for this broker. */
        THIS_BROKER,
        /** The metadata, for all brokers. */
        ALL_BROKERS,
        /** The metadata, from the startup values on which the brokers agree. */
        AGREED,
        FLAG,
        ENVIRONMENT,
        FILE,
        DEFAULT
    }

    /** A value as it was typed, with its place. */
    private record Given(String typed, boolean isSecret, Source source, String origin) {
        String text() {
            return isSecret ? typed : Quotes.without(typed);
        }

        boolean isQuoted() {
            return !Quotes.without(typed).equals(typed);
        }
    }

    private final Map<String, Given> given;
    private final List<String> warnings;
    private final List<String> ignored;
    private final Path fileFolder;

    /** The origins of values that release 0.2.0 ignored or read differently. */
    private final Map<Setting<?>, String> reinterpreted;

    private SettingValues(
            Map<String, Given> given,
            List<String> warnings,
            List<String> ignored,
            Path fileFolder,
            Map<Setting<?>, String> reinterpreted) {
        this.reinterpreted = reinterpreted;
        this.ignored = List.copyOf(ignored);
        this.fileFolder = fileFolder;
        this.given = Map.copyOf(given);
        this.warnings = List.copyOf(warnings);
    }

    /**
     * Resolves the settings.
     *
     * @param flags the words of the command line
     * @param environment the process's variables; those that begin with {@code MLOG_} are settings,
     *     and those that name the user's directories determine the default of {@code data-dir}
     * @param file the configuration file's entries
     * @throws ConfigRefusedException for an unknown name or a value that is not allowed
     */
    public static SettingValues resolve(
            FlagWords flags, Map<String, String> environment, ConfigFile file) {
        return resolve(flags, environment, file, Map.of());
    }

    /** The same, with the names of translated variables that release 0.2.0 ignored. */
    static SettingValues resolve(
            FlagWords flags,
            Map<String, String> environment,
            ConfigFile file,
            Map<Setting<?>, String> newVariables) {
        Map<String, Given> given = new LinkedHashMap<>();
        Variables variables = new Variables(environment);
        for (Setting<?> setting : Settings.all()) {
            Optional<Given> found =
                    fromFlag(setting, flags)
                            .or(() -> fromEnvironment(setting, variables))
                            .or(() -> fromFile(setting, file));
            found.ifPresent(value -> given.put(setting.name(), value));
        }
        given.putIfAbsent(
                Settings.DATA_DIR.name(),
                given(
                        Settings.DATA_DIR,
                        DefaultDataDirectory.of(environment),
                        Source.DEFAULT,
                        "its default"));
        checkAll(given);
        List<String> warnings = new ArrayList<>(variables.warnings());
        warnings.addAll(quotedSecrets(given));
        warnings.addAll(commentsInSecrets(given, file));
        return new SettingValues(
                given,
                warnings,
                List.of(),
                file.folder(),
                reinterpreted(given, file, newVariables));
    }

    /**
     * Stops a broker whose cluster has so far ignored one of these values, or read it differently.
     * Such a value can delete records or grant access.
     *
     * @throws ConfigRefusedException unless the cluster is newer, or a dynamic setting wins
     */
    public void requireUnchangedMeaning(MetadataImage image) {
        Map<String, String> dynamic = image.configs(ConfigOwner.ALL_BROKERS);
        List<String> problems = new ArrayList<>();
        reinterpreted.forEach((setting, origin) -> {
            if (setting.equals(SecuritySettings.SUPER_USERS)) {
                problems.add(
                        "the text after # in %s was a part of super-users: move the comment to its own line, or put the whole value in quotes"
                                .formatted(origin));
            } else if (!dynamic.containsKey(setting.name())) {
                String value = ClusterDefaults.asTyped(setting.name(), textOf(setting).orElse(""));
                problems.add(
                        "%s had no effect: remove that variable, and if you want its value, run %s after the start"
                                .formatted(
                                        origin,
                                        Remedy.of("config")
                                                .with("--set", setting.name() + "=" + value)));
            }
        });
        if (!problems.isEmpty() && !image.defaults().sinceBootstrap()) {
            throw new ConfigRefusedException(
                    "a release before 0.3.0 bootstrapped this cluster, in which "
                            + String.join("; ", problems));
        }
    }

    /** The given values of the settings that the metadata stores, in canonical spelling. */
    public Map<String, String> stored() {
        Map<String, String> values = new TreeMap<>();
        for (Setting<?> setting : Settings.with(Trait.STORED)) {
            if (given.containsKey(setting.name())) {
                values.put(setting.name(), textOf(setting).orElseThrow());
            }
        }
        return values;
    }

    /** The same, without this broker's own values of the settings that the metadata stores. */
    SettingValues withoutStored() {
        Map<String, Given> changed = new LinkedHashMap<>(given);
        Settings.with(Trait.STORED).forEach(setting -> changed.remove(setting.name()));
        return new SettingValues(changed, warnings, ignored, fileFolder, reinterpreted);
    }

    /**
     * The same with another value of one setting.
     *
     * @throws ConfigRefusedException for a value that is not allowed
     */
    SettingValues with(Setting<?> setting, String text, Source source) {
        String origin =
                source == Source.THIS_BROKER
                        ? "the dynamic setting for this broker"
                        : "the dynamic setting for all brokers";
        var _ = setting.parse(text, origin);
        Map<String, Given> changed = new LinkedHashMap<>(given);
        changed.put(setting.name(), given(setting, text, source, origin));
        return new SettingValues(changed, warnings, ignored, fileFolder, reinterpreted);
    }

    /** The same with further sentences for {@link #ignored()}. */
    SettingValues withIgnored(List<String> sentences) {
        List<String> all = new ArrayList<>(ignored);
        all.addAll(sentences);
        return new SettingValues(given, warnings, all, fileFolder, reinterpreted);
    }

    /** The value of a setting that has a default. */
    public <T> T of(Setting<T> setting) {
        return find(setting)
                .orElseThrow(
                        () -> new IllegalStateException(setting.name() + " has no default value"));
    }

    /** The value of a setting; empty when it was not given and has no default. */
    public <T> Optional<T> find(Setting<T> setting) {
        Given value = given.get(setting.name());
        if (value != null) {
            return Optional.of(setting.parse(value.text(), value.origin()));
        }
        return setting.defaultText().map(text -> setting.parse(text, "its default"));
    }

    /** The value as text, for display; a secret is hidden. */
    public <T> Optional<String> textOf(Setting<T> setting) {
        ValueKind<T> kind = setting.kind();
        Optional<String> text =
                find(setting).map(value -> kind.isSecret() ? "(secret)" : kind.format(value));
        // The other settings for URLs reject credentials.
        return setting.equals(SecuritySettings.OAUTH_KEYS) ? text.map(Redaction::ofUrl) : text;
    }

    /** The value of a whole number setting whose range lies within that of an int. */
    public int intOf(Setting<Long> setting) {
        return Math.toIntExact(of(setting));
    }

    /** The value as it was typed, when that was in quotes. */
    public Optional<String> quotedTextOf(Setting<?> setting) {
        return Optional.ofNullable(given.get(setting.name()))
                .filter(Given::isQuoted)
                .map(Given::typed);
    }

    /**
     * A file that a setting names. In the configuration file a relative path begins beside that, so
     * that a node's folder can move.
     */
    SettingFile fileOf(Setting<?> setting, String path) {
        return new SettingFile(
                setting.name(),
                sourceOf(setting) == Source.FILE ? fileFolder.resolve(path) : Path.of(path));
    }

    /** Where a setting's value comes from. */
    public Source sourceOf(Setting<?> setting) {
        Given value = given.get(setting.name());
        return value == null ? Source.DEFAULT : value.source();
    }

    /** Likely mistakes that do not stop a start, one line each. */
    public List<String> warnings() {
        return warnings;
    }

    /**
     * Sentences about the variables and lines that do not have their apparent effect. The broker
     * logs them and reports them as a finding, so they must contain no secret.
     */
    public List<String> ignored() {
        return ignored;
    }

    private static Optional<Given> fromFlag(Setting<?> setting, FlagWords flags) {
        return flags.entry(setting)
                .map(entry -> given(setting, entry.text(), Source.FLAG, entry.origin()));
    }

    private static Optional<Given> fromEnvironment(Setting<?> setting, Variables variables) {
        return variables
                .value(setting)
                .map(text ->
                        given(
                                setting,
                                text,
                                Source.ENVIRONMENT,
                                "the environment variable " + setting.variable()));
    }

    private static Optional<Given> fromFile(Setting<?> setting, ConfigFile file) {
        return file.entry(setting)
                .map(entry -> given(setting, entry.text(), Source.FILE, entry.origin()));
    }

    private static Given given(Setting<?> setting, String typed, Source source, String origin) {
        return new Given(typed, setting.kind().isSecret(), source, origin);
    }

    private static void checkAll(Map<String, Given> given) {
        for (Setting<?> setting : Settings.all()) {
            Given value = given.get(setting.name());
            if (value != null) {
                var _ = setting.parse(value.text(), value.origin());
            }
        }
    }

    private static Map<Setting<?>, String> reinterpreted(
            Map<String, Given> given, ConfigFile file, Map<Setting<?>, String> newVariables) {
        Map<Setting<?>, String> origins = new LinkedHashMap<>();
        for (Setting<?> setting : Settings.all()) {
            Given value = given.get(setting.name());
            if (value == null) {
                continue;
            }
            if (setting.equals(SecuritySettings.SUPER_USERS) && hadComment(setting, value, file)) {
                origins.put(setting, value.origin());
            } else if (value.source() == Source.ENVIRONMENT
                    && (setting.is(Trait.STORED) || newVariables.containsKey(setting))) {
                Optional<String> before =
                        fromFile(setting, file)
                                .map(Given::text)
                                .or(setting::defaultText)
                                .map(text -> setting.canonical(text, "the configuration file"));
                if (!before.equals(Optional.of(setting.canonical(value.text(), value.origin())))) {
                    origins.put(setting, newVariables.getOrDefault(setting, setting.variable()));
                }
            }
        }
        return origins;
    }

    private static boolean hadComment(Setting<?> setting, Given value, ConfigFile file) {
        return value.source() == Source.FILE
                && file.entry(setting).filter(ConfigFile.Entry::hadComment).isPresent();
    }

    /** A secret may well contain a #, so the text after it stays. */
    private static List<String> commentsInSecrets(Map<String, Given> given, ConfigFile file) {
        List<String> warnings = new ArrayList<>();
        for (Setting<?> setting : Settings.all()) {
            Given value = given.get(setting.name());
            if (value != null && value.isSecret() && hadComment(setting, value, file)) {
                warnings.add(
                        "%s (from %s) is a secret, so a comment after it is part of the value: put comments on their own line"
                                .formatted(setting.name(), value.origin()));
            }
        }
        return warnings;
    }

    /** Quotes belong to a secret: taking them away would part nodes that share it. */
    private static List<String> quotedSecrets(Map<String, Given> given) {
        List<String> warnings = new ArrayList<>();
        for (Setting<?> setting : Settings.all()) {
            Given value = given.get(setting.name());
            if (value != null
                    && setting.kind().isSecret()
                    && value.isQuoted()
                    && !RemoteSettings.isKey(setting)) {
                warnings.add(
                        "%s (from %s) is in quotes, which are part of the value: use the quotes on every broker or on none"
                                .formatted(setting.name(), value.origin()));
            }
        }
        return warnings;
    }
}
