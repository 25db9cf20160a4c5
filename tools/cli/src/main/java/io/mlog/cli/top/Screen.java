package io.mlog.cli.top;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.cli.terminal.Terminal;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;

/** The terminal's alternate screen. Closing it restores the terminal. One thread. */
final class Screen implements AutoCloseable {
    /**
     * Selects the alternate screen, hides the cursor, and stops wide characters from wrapping a
     * line.
     */
    private static final String ENTER = "\033[?1049h\033[?25l\033[?7l";

    private static final String LEAVE = "\033[?7h\033[?25h\033[?1049l";
    private static final String CLEAR_ROW = "\033[%d;1H\033[K";

    private final PrintWriter out;
    private final Optional<String> savedMode;
    private String shown = "";
    private Size size = new Size(24, 80);

    record Size(int rows, int columns) {}

    Screen(PrintWriter out) {
        this.out = out;
        savedMode = Terminal.is(Terminal.Stream.IN) ? stty("-g") : Optional.empty();
        // Ctrl-Z is disabled, because it would leave the shell on this screen.
        savedMode.ifPresent(_ -> stty("-icanon", "-echo", "min", "1", "susp", "undef"));
        out.print(ENTER);
    }

    /** The current size, or the last known one. */
    Size size() {
        size =
                stty("size")
                        .filter(text -> text.matches("[1-9]\\d* [1-9]\\d*"))
                        .map(text -> text.split(" "))
                        .map(parts ->
                                new Size(Integer.parseInt(parts[0]), Integer.parseInt(parts[1])))
                        .orElse(size);
        return size;
    }

    /** Replaces the contents, with {@code status} in the last row. */
    void draw(List<String> lines, String status) {
        StringBuilder frame = new StringBuilder();
        for (int row = 1; row < size.rows(); row++) {
            frame.append(CLEAR_ROW.formatted(row))
                    .append(row <= lines.size() ? lines.get(row - 1) : "");
        }
        frame.append(CLEAR_ROW.formatted(size.rows())).append(status);
        if (!shown.contentEquals(frame)) {
            shown = frame.toString();
            out.print(shown);
            out.flush();
        }
    }

    /** Consumes the typed keys without blocking. */
    boolean quitTyped() throws IOException {
        while (Terminal.is(Terminal.Stream.IN) && System.in.available() > 0) {
            if (Character.toLowerCase(System.in.read()) == 'q') {
                return true;
            }
        }
        return false;
    }

    @Override
    public void close() {
        out.print(LEAVE);
        out.flush();
        // A second Ctrl-C also ends stty, so a failure is retried.
        savedMode.ifPresent(mode -> {
            if (stty(mode).isEmpty()) {
                stty(mode);
            }
        });
    }

    /** Java has no API for a terminal's size and mode. Empty if the command is missing or fails. */
    private static Optional<String> stty(String... arguments) {
        ProcessBuilder command =
                new ProcessBuilder("stty")
                        .redirectInput(new File("/dev/tty"))
                        .redirectErrorStream(true);
        command.command().addAll(List.of(arguments));
        try {
            Process process = command.start();
            try (InputStream in = process.getInputStream()) {
                String output = new String(in.readAllBytes(), UTF_8).strip();
                return process.onExit().join().exitValue() == 0
                        ? Optional.of(output)
                        : Optional.empty();
            }
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
