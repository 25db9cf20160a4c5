package io.mlog.systemtests.power;

import io.mlog.broker.BrokerServer;
import io.mlog.config.BrokerConfig;
import io.mlog.systemtests.harness.Child;
import io.mlog.systemtests.harness.Launch;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/**
 * Starts brokers one after the other in one process of the product's jars, where a start takes a
 * tenth of the time of {@code bin/server}. One thread.
 */
final class BrokerAfterBroker implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String SERVES = "broker %d serves on ";
    private static final String STOPPED = "broker %d has stopped";

    /** None of its brokers lives long enough for the optimising compiler. */
    private final Child program =
            Child.start(
                    Launch.withProduct(BrokerAfterBroker.class)
                            .env("JDK_JAVA_OPTIONS", "-XX:TieredStopAtLevel=1"));

    private int number;

    BrokerAfterBroker() throws IOException {}

    /**
     * Starts one and waits until it serves.
     *
     * @param flags of {@code mlog server}
     * @return its address
     */
    String start(String... flags) throws IOException, InterruptedException {
        number++;
        say(String.join("\t", flags));
        return await(SERVES.formatted(number));
    }

    /** Stops it in order. */
    void stop() throws IOException, InterruptedException {
        say("stop");
        await(STOPPED.formatted(number));
    }

    /** Returns what follows these words. */
    private String await(String words) throws InterruptedException {
        try {
            return program.out()
                    .awaitLine(LIMIT, words, line -> line.startsWith(words))
                    .substring(words.length());
        } catch (AssertionError e) {
            throw new AssertionError("the brokers logged:\n" + program.err().text(), e);
        }
    }

    private void say(String line) throws IOException {
        program.stdin().write((line + "\n").getBytes(StandardCharsets.UTF_8));
        program.stdin().flush();
    }

    @Override
    public void close() {
        program.close();
    }

    /**
     * Reads flags with tabs between them, starts a broker, reads a line, stops it, and so on until
     * the input ends.
     */
    public static void main(String[] none) throws Exception {
        BufferedReader in =
                new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        int number = 1;
        for (String flags = in.readLine(); flags != null; flags = in.readLine()) {
            try (BrokerServer broker =
                    BrokerServer.start(BrokerConfig.ofFlags(flags.split("\t", -1)))) {
                System.out.println(SERVES.formatted(number) + broker.clientAddress());
                in.readLine();
            }
            System.out.println(STOPPED.formatted(number));
            number++;
        }
    }
}
