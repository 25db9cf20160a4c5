package io.mlog.systemtests.transcripts;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Uuid;

/** What the steps of one scenario share: the broker, the names, and how long they wait. */
final class Context {
    private static final Duration PAUSE = Duration.ofMillis(100);
    private static final Duration AFTER_A_DIFFERENCE = Duration.ofSeconds(10);
    private static final Uuid UNKNOWN_TOPIC = new Uuid(7, 7);

    private final int port;
    private final Admin admin;
    private final String name;
    private final Map<String, Uuid> topicIds = new ConcurrentHashMap<>();
    private Duration patience = Duration.ofSeconds(60);

    Context(int port, Admin admin, String name) {
        this.port = port;
        this.admin = admin;
        this.name = name;
    }

    int port() {
        return port;
    }

    String address() {
        return "127.0.0.1:" + port;
    }

    Admin admin() {
        return admin;
    }

    String name() {
        return name;
    }

    String group(Arguments arguments) {
        return arguments.text("group", name);
    }

    String topic(Arguments arguments) {
        return arguments.text("topic", name);
    }

    void created(String topic, Uuid id) {
        topicIds.put(topic, id);
    }

    /** The ID that the topic had when the scenario last created it, or else one of no topic. */
    Uuid topicId(Arguments arguments) {
        return topicIds.getOrDefault(topic(arguments), UNKNOWN_TOPIC);
    }

    /** After the first difference, later steps may wait for something that never happens. */
    void shortenWaits() {
        patience = AFTER_A_DIFFERENCE;
    }

    /**
     * Repeats an attempt until its result is final or the time is over. Returns the last result.
     */
    <T> T repeat(Callable<T> attempt, Predicate<T> isFinal) throws Exception {
        long deadline = System.nanoTime() + patience.toNanos();
        T result = attempt.call();
        while (!isFinal.test(result) && System.nanoTime() - deadline < 0) {
            Thread.sleep(PAUSE);
            result = attempt.call();
        }
        return result;
    }
}
