package io.mlog.systemtests.selection;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/**
 * What the selection knows of a commit. It depends on neither the clock nor a branch, because a
 * fresh clone has no base to compare with.
 *
 * @param number the count of commits in its history, which selects the share
 * @param changedFiles the files that it, or an ancestor within {@link #RECENT}, has changed
 */
record Commit(int number, List<String> changedFiles) {
    static final Duration RECENT = Duration.ofHours(6);

    /** Reads the commit that is checked out. */
    static Commit read(Path root) throws IOException, InterruptedException {
        long seconds = Long.parseLong(git(root, "log", "-1", "--format=%ct").strip());
        String since = "--since=" + Instant.ofEpochSecond(seconds).minus(RECENT);
        String files = git(root, "log", since, "--format=", "--name-only", "--no-renames");
        return new Commit(
                Integer.parseInt(git(root, "rev-list", "--count", "HEAD").strip()),
                files.lines().filter(file -> !file.isEmpty()).distinct().sorted().toList());
    }

    private static String git(Path root, String... arguments)
            throws IOException, InterruptedException {
        Process git =
                new ProcessBuilder(Stream.concat(Stream.of("git"), Stream.of(arguments)).toList())
                        .directory(root.toFile())
                        .redirectError(ProcessBuilder.Redirect.INHERIT)
                        .start();
        String output = new String(git.getInputStream().readAllBytes(), UTF_8);
        if (git.waitFor() != 0) {
            throw new IOException("the selection depends on the commit: run it in a Git clone");
        }
        return output;
    }
}
