package io.mlog.cli.terminal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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

    /**
     * Whether an interactive shell has started this process, which then leads the terminal's
     * foreground process group but not its session. A script's commands lead neither, and the
     * command of {@code ssh -t} or {@code docker exec -t} leads both. False without Linux's {@code
     * /proc}.
     */
    static boolean isForegroundJob() {
        try {
            String stat = Files.readString(Path.of("/proc/self/stat"));
            String pid = stat.substring(0, stat.indexOf(' '));
            // After the name come the state, parent, group, session, terminal and foreground group.
            String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
            return fields[5].equals(pid) && !fields[3].equals(pid);
        } catch (IOException e) {
            return false;
        }
    }

    /** What a person types, unseen; empty unless stdin and stdout are a terminal. */
    public static Optional<String> askSecret(String prompt) {
        return Optional.ofNullable(is(Stream.IN) && is(Stream.OUT) ? System.console() : null)
                .map(console -> console.readPassword("%s: ", prompt))
                .map(String::new);
    }
}
