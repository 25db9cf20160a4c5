package io.mlog.cli.apply;

import io.mlog.cli.terminal.Printable;
import io.mlog.model.MlogException;
import io.mlog.model.Plural;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** The errors in a file, collected so that one run reports all of them. */
final class Problems {
    private static final int MAX_SHOWN = 50;
    private static final int MAX_CHARS = 2000;

    private final List<Invalid> found = new ArrayList<>();

    /** An error at a line, counted from 1. */
    static final class Invalid extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final int line;

        Invalid(int line, String message) {
            super(
                    message.length() > MAX_CHARS
                            ? message.substring(0, MAX_CHARS) + "..."
                            : message,
                    null,
                    false,
                    false);
            this.line = line;
        }
    }

    void add(int line, String message) {
        found.add(new Invalid(line, message));
    }

    /** Runs a check and records its error. An error that has no line gets this one. */
    void check(int line, Runnable check) {
        try {
            check.run();
        } catch (Invalid e) {
            found.add(e);
        } catch (MlogException e) {
            if (e.code().retriable()) {
                throw e;
            }
            add(line, e.reason());
        }
    }

    boolean isEmpty() {
        return found.isEmpty();
    }

    /** The errors as {@code FILE:LINE: message}, in the order of the file. */
    List<String> lines(String file) {
        List<String> all =
                found.stream()
                        .sorted(Comparator.comparingInt(each -> each.line))
                        .map(each ->
                                Printable.line(file + ":" + each.line + ": " + each.getMessage()))
                        .distinct()
                        .toList();
        return all.size() <= MAX_SHOWN
                ? all
                : Stream.concat(
                                all.stream().limit(MAX_SHOWN),
                                Stream.of("and " + Plural.of(all.size() - MAX_SHOWN, "more error")))
                        .toList();
    }
}
