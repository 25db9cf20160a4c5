package io.mlog.config;

import io.mlog.protocol.text.TrailingComment;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * One row of the table of settings: {@code --name} as a flag, {@code MLOG_NAME} in the environment,
 * {@code name=value} in a configuration file.
 *
 * @param name lower case words joined by dashes; ends in the unit where there is one
 * @param kind parser and range of the values
 * @param defaultText text of the default; empty when there is none
 * @param meaning one sentence for the operator
 * @param <T> the value's type
 */
public record Setting<T>(
        String name,
        ValueKind<T> kind,
        Optional<String> defaultText,
        String meaning,
        Set<Trait> traits) {
    /** How a running broker and the rest of the cluster treat a setting. */
    public enum Trait {
        /** A change takes effect without a restart. */
        DYNAMIC,
        /** Should be equal on all brokers, and a new broker inherits it. Must not be a secret. */
        CLUSTER_WIDE,
        /** The startup value is stored in the metadata, and applies when all brokers have it. */
        STORED,
        /** Cannot be changed for one broker, for example because it affects commits or backups. */
        SHARED,
        /** A new broker inherits it, but brokers may have good reasons to differ. */
        INHERITED,
        /** Inherited, and possibly the path of a file, relative to the configuration file. */
        INHERITED_FILE
    }

    /** A setting of one broker that requires a restart. */
    public Setting(String name, ValueKind<T> kind, Optional<String> defaultText, String meaning) {
        this(name, kind, defaultText, meaning, Set.of());
    }

    Setting<T> with(Trait... all) {
        return new Setting<>(name, kind, defaultText, meaning, Set.of(all));
    }

    public boolean is(Trait trait) {
        return traits.contains(trait);
    }

    /** The flag, with its two dashes. */
    public String flag() {
        return "--" + name;
    }

    /** The environment variable. */
    public String variable() {
        return "MLOG_" + name.toUpperCase(Locale.ROOT).replace('-', '_');
    }

    /** Whether the flag may stand without a value. */
    public boolean isSwitch() {
        return kind instanceof ValueKind.Switch;
    }

    /** Whether a second value adds to the first instead of being a mistake. */
    public boolean isRepeatable() {
        return kind instanceof ValueKind.Repeated;
    }

    /**
     * Reads a value.
     *
     * @param origin place of the text, for the refusal
     * @throws ConfigRefusedException naming the setting, the text unless it is secret, its origin
     *     and what is allowed
     */
    public T parse(String text, String origin) {
        try {
            return kind.parse(text);
        } catch (WrongValueException e) {
            throw refused(text, origin, String.valueOf(e.getMessage()));
        } catch (IllegalArgumentException e) {
            throw refused(text, origin, "it must be " + kind.allowed());
        }
    }

    /** The text in canonical spelling; fails as {@link #parse} does. */
    String canonical(String text, String origin) {
        return kind.format(parse(text, origin));
    }

    private ConfigRefusedException refused(String text, String origin, String why) {
        String hint =
                kind.isSecret() && TrailingComment.isIn(text)
                        ? "; a comment after a secret is part of it"
                        : "";
        return new ConfigRefusedException(
                "%s %s (from %s) is invalid: %s"
                        .formatted(name, kind.shown(text), origin, why + hint));
    }

    /**
     * Returns {@code value} when the table allows it.
     *
     * @throws ConfigRefusedException naming the setting, the value and what is allowed
     */
    public T check(T value) {
        return parse(kind.format(value), "the program");
    }
}
