package io.mlog.cli.apply;

import io.mlog.cli.terminal.Printable;
import io.mlog.model.MlogException;
import io.mlog.model.Plural;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The errors in files, collected so that one run reports all of them. Lines are counted through all
 * files, so that a number also identifies its file.
 */
final class Problems {
    private static final int MAX_SHOWN = 50;
    private static final int MAX_CHARS = 2000;

    private final List<Invalid> found = new ArrayList<>();
    private final NavigableMap<Integer, String> filesByFirstLine = new TreeMap<>();
    private int nextLine = 1;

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

    /** Adds a file, and returns the number of its first line. */
    int addFile(String name, String text) {
        int first = nextLine;
        filesByFirstLine.put(first, name);
        // The parser reports the end of a file on a further line.
        nextLine += Math.toIntExact(text.lines().count()) + 2;
        return first;
    }

    /** A line as {@code FILE:LINE}. */
    String location(int line) {
        var file = filesByFirstLine.floorEntry(line);
        return file.getValue() + ":" + (line - file.getKey() + 1);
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
    List<String> lines() {
        List<String> all =
                found.stream()
                        .sorted(Comparator.comparingInt(each -> each.line))
                        .map(each -> Printable.line(location(each.line) + ": " + each.getMessage()))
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
