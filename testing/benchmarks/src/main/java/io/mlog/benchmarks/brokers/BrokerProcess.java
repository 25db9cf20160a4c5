package io.mlog.benchmarks.brokers;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The process of one broker, with what the operating system accounts to it. */
final class BrokerProcess {
    private static final double TICKS_PER_SECOND = 100; // USER_HZ, 100 on every Linux we know of

    private static final int OWN_TIME = 11;
    static final int CHILDREN_TIME = 13;

    private final Process process;
    private final Path log;

    private BrokerProcess(Process process, Path log) {
        this.process = process;
        this.log = log;
    }

    /** Starts it; what it says is added to {@code log}. */
    static BrokerProcess start(List<String> command, Map<String, String> environment, Path log)
            throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().putAll(environment);
        // A broker's S3 client must not ask a cloud's metadata service for anything.
        builder.environment().put("AWS_EC2_METADATA_DISABLED", "true");
        return new BrokerProcess(
                builder.redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                        .start(),
                log);
    }

    /**
     * Asks on a raw socket for the API versions, as every client does first, until that is
     * answered.
     */
    void awaitAnswer(int port) throws IOException, InterruptedException {
        byte[] apiVersions = {0, 0, 0, 10, 0, 18, 0, 0, 0, 0, 0, 1, 0, 0};
        long giveUp = System.nanoTime() + TimeUnit.SECONDS.toNanos(180);
        while (System.nanoTime() < giveUp && process.isAlive()) {
            try (Socket socket = new Socket()) {
                socket.connect(new InetSocketAddress("127.0.0.1", port), 1000);
                socket.setSoTimeout(5000);
                socket.getOutputStream().write(apiVersions);
                if (socket.getInputStream().read() >= 0) {
                    return;
                }
            } catch (IOException notYet) {
                // The broker is still starting.
            }
            TimeUnit.MILLISECONDS.sleep(5);
        }
        throw new IOException(
                "nothing answers on port " + port + "; the broker said: " + Files.readString(log));
    }

    /** User and system time of the process since its start, in seconds. */
    double cpuSeconds() throws IOException {
        return cpuSeconds(String.valueOf(process.pid()), OWN_TIME);
    }

    /** The sum of a user time in /proc/PID/stat and of the system time after it. */
    static double cpuSeconds(String pid, int field) throws IOException {
        String stat = Files.readString(Path.of("/proc", pid, "stat"));
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
        return (Long.parseLong(fields[field]) + Long.parseLong(fields[field + 1]))
                / TICKS_PER_SECOND;
    }

    /** Resident memory, in MiB. */
    long rssMiB() throws IOException {
        for (String line :
                Files.readAllLines(Path.of("/proc", String.valueOf(process.pid()), "status"))) {
            if (line.startsWith("VmRSS:")) {
                return Long.parseLong(line.replaceAll("\\D", "")) / 1024;
            }
        }
        throw new IOException("no VmRSS of process " + process.pid());
    }

    /** Sends SIGTERM, and waits until the broker has shut down. */
    void stop() throws IOException, InterruptedException {
        process.destroy();
        if (!process.waitFor(2, TimeUnit.MINUTES)) {
            throw new IOException("the broker did not shut down within two minutes");
        }
    }

    /** Suspends the process, so that its connections stay open but silent. */
    void freeze() throws IOException, InterruptedException {
        if (new ProcessBuilder("sh", "-c", "kill -STOP " + process.pid()).start().waitFor() != 0) {
            throw new IOException("could not suspend process " + process.pid());
        }
    }

    /** Kills it as {@code kill -9} does. */
    void kill() {
        process.destroyForcibly().onExit().join();
    }
}
