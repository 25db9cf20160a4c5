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

    /** How this process relates to its terminal. */
    enum Job {
        /** A shell with job control has started it in the foreground. */
        TYPED,
        /** Reading the terminal would stop it, as under {@code timeout} in a script. */
        BACKGROUND,
        /** A script or another program has started it, or there is no Linux {@code /proc}. */
        OTHER
    }

    /**
     * A typed command leads the terminal's foreground process group but not its session. A script's
     * commands lead neither, and the command of {@code ssh -t} leads both. {@code sudo} and a
     * container's init process also create foreground groups, so the parent must be a shell.
     */
    static Job job() {
        try {
            String stat = Files.readString(Path.of("/proc/self/stat"));
            String pid = stat.substring(0, stat.indexOf(' '));
            // After the name come the state, parent, group, session, terminal and foreground group.
            String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
            if (Long.parseLong(fields[5]) > 0 && !fields[5].equals(fields[2])) {
                return Job.BACKGROUND;
            }
            String parent = Files.readString(Path.of("/proc", fields[1], "comm")).strip();
            return fields[5].equals(pid)
                            && !fields[3].equals(pid)
                            && parent.matches("[a-z]{0,3}sh[\\d.-]*|nu")
                    ? Job.TYPED
                    : Job.OTHER;
        } catch (IOException e) {
            return Job.OTHER;
        }
    }

    /** What a person types, unseen; empty unless stdin and stdout are a terminal. */
    public static Optional<String> askSecret(String prompt) {
        return Optional.ofNullable(is(Stream.IN) && is(Stream.OUT) ? System.console() : null)
                .map(console -> console.readPassword("%s: ", prompt))
                .map(String::new);
    }
}
