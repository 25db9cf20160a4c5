package io.mlog.cli.terminal;

import java.io.BufferedReader;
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
        /** A script or another program has started it, or the system does not report it. */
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
            return job(pid, fields[2], fields[5], fields[3].equals(pid), parentName(fields[1]));
        } catch (IOException notLinux) {
            return jobFromPs(ProcessHandle.current());
        }
    }

    private static Job job(
            String pid, String group, String foregroundGroup, boolean leadsSession, String parent) {
        if (Long.parseLong(foregroundGroup) > 0 && !foregroundGroup.equals(group)) {
            return Job.BACKGROUND;
        }
        return foregroundGroup.equals(pid)
                        && !leadsSession
                        && parent.matches("(.*/)?([a-z]{0,3}sh[\\d.-]*|nu)")
                ? Job.TYPED
                : Job.OTHER;
    }

    private static String parentName(String pid) {
        try {
            return Files.readString(Path.of("/proc", pid, "comm")).strip();
        } catch (IOException outsideOfContainer) {
            return "";
        }
    }

    /** For systems without {@code /proc}, such as macOS. */
    static Job jobFromPs(ProcessHandle process) {
        String pid = Long.toString(process.pid());
        String parent = process.parent().flatMap(each -> each.info().command()).orElse("");
        ProcessBuilder ps =
                new ProcessBuilder("ps", "-o", "pgid=", "-o", "tpgid=", "-o", "stat=", "-p", pid);
        try (BufferedReader out = ps.start().inputReader()) {
            String[] fields = String.valueOf(out.readLine()).strip().split(" +", -1);
            return fields.length == 3
                    ? job(pid, fields[0], fields[1], fields[2].contains("s"), parent)
                    : Job.OTHER;
        } catch (IOException | NumberFormatException unknown) {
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
