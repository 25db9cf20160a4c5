package io.mlog.cli.terminal;

import java.util.Optional;

/**
 * Tells which of the process's standard streams are terminals. The launcher passes their numbers in
 * the system property {@code mlog.terminal}; asking the JVM would take a tenth of a second.
 */
public final class Terminal {
    /** A standard stream. */
    public enum Stream {
        IN("0"),
        OUT("1"),
        ERR("2");

        private final String number;

        Stream(String number) {
            this.number = number;
        }
    }

    private Terminal() {}

    /** Whether {@code stream} is a terminal; false when the launcher has not set the property. */
    public static boolean is(Stream stream) {
        return System.getProperty("mlog.terminal", "").contains(stream.number);
    }

    /** What a person types, unseen; empty unless stdin and stdout are a terminal. */
    public static Optional<String> askSecret(String prompt) {
        return Optional.ofNullable(is(Stream.IN) && is(Stream.OUT) ? System.console() : null)
                .map(console -> console.readPassword("%s: ", prompt))
                .map(String::new);
    }
}
