package io.mlog.benchmarks.brokers;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs kcat, and the commands of the checkout from which the cluster's brokers run. */
public record Commands(Cluster cluster) {
    private static final Path NO_INPUT = Path.of("/dev/null");

    /** The CPU time of all child processes that have ended, in seconds. */
    public static double cpuSeconds() throws IOException {
        return BrokerProcess.cpuSeconds("self", BrokerProcess.CHILDREN_TIME);
    }

    public long run(String line) throws IOException, InterruptedException {
        return run(line, NO_INPUT);
    }

    /**
     * Returns the number of lines that the command has printed, or fails if the command does.
     *
     * @param line {@code mlog} or {@code kcat}, and the arguments, separated by spaces. The working
     *     directory is that of the cluster.
     */
    public long run(String line, Path input) throws IOException, InterruptedException {
        List<String> words = new ArrayList<>(List.of(line.split(" ", -1)));
        if (words.getFirst().equals("kcat")) {
            words.addAll(1, List.of("-b", cluster.addresses()));
        } else if (cluster.candidate() instanceof Candidate.Mlog mlog) {
            words.set(0, mlog.checkout().resolve("bin/mlog").toString());
        } else {
            throw new IOException("commands cannot run against " + cluster.candidate().name());
        }
        Path errors = cluster.directory().resolve("command.log");
        ProcessBuilder builder =
                new ProcessBuilder(words)
                        .directory(cluster.directory().toFile())
                        .redirectInput(input.toFile())
                        .redirectError(errors.toFile());
        builder.environment().put("MLOG_ADDRS", cluster.addresses());
        builder.environment().put("MLOG_CONTEXT", "none");
        Process command = builder.start();
        long lines = 0;
        try (InputStream output = command.getInputStream()) {
            byte[] buffer = new byte[1 << 16];
            for (int length = output.read(buffer); length >= 0; length = output.read(buffer)) {
                lines += lines(buffer, length);
            }
        }
        if (command.waitFor() != 0) {
            throw new IOException("'%s' failed: %s".formatted(line, Files.readString(errors)));
        }
        return lines;
    }

    static long lines(byte[] text, int length) {
        long lines = 0;
        for (int i = 0; i < length; i++) {
            lines += text[i] == '\n' ? 1 : 0;
        }
        return lines;
    }
}
