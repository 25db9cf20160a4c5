package io.mlog.systemtests.conditions;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.systemtests.harness.Checkout;
import io.mlog.systemtests.harness.Child;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.PythonSpeaker;
import java.io.IOException;
import java.time.Duration;

/** A command of {@code conditional_writes.py}, which has connected and waits for its start. */
record LibrdkafkaWriter(Child script) implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    static LibrdkafkaWriter connect(String... arguments) throws Exception {
        new PythonSpeaker(PythonSpeaker.Library.CONFLUENT).requireOrSkip();
        String file =
                Checkout.root()
                        .resolve("testing/system-tests/src/test/python/conditional_writes.py")
                        .toString();
        Child script = Child.start(Launch.of("/usr/bin/python3", file).with(arguments));
        try {
            script.out().awaitLine(LIMIT, "the producers to connect", "ready"::equals);
        } catch (InterruptedException | AssertionError e) {
            script.close();
            throw e;
        }
        return new LibrdkafkaWriter(script);
    }

    void start() throws IOException {
        script.stdin().write('\n');
        script.stdin().flush();
    }

    /** Lets the command end, and returns its result. */
    long finish() throws IOException, InterruptedException {
        script.stdin().close();
        assertThat(script.awaitExit(LIMIT)).as(script.output()).isZero();
        return Long.parseLong(
                script.out()
                        .awaitLine(LIMIT, "the result", line -> line.startsWith("result "))
                        .substring("result ".length()));
    }

    @Override
    public void close() {
        script.close();
    }
}
