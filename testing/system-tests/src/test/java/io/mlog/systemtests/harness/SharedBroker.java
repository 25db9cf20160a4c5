package io.mlog.systemtests.harness;

import io.mlog.scale.cost.Cost;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The one broker with default settings that all tests of the JVM can use. Use topic and group names
 * of your own, change nothing else, and do not stop it.
 */
public final class SharedBroker {
    private static @Nullable TestBroker running;

    private SharedBroker() {}

    /** Starts the broker for its first user. It ends with the JVM. */
    public static synchronized TestBroker get() throws IOException, InterruptedException {
        if (running == null) {
            Path directory = Files.createTempDirectory("mlog-shared");
            TestBroker broker = TestBroker.in(directory);
            Runtime.getRuntime().addShutdownHook(new Thread(() -> discard(broker, directory)));
            try (var _ = new Cost("(shared broker)").enter()) {
                broker.start();
            }
            running = broker;
        }
        if (!running.isRunning()) {
            throw new AssertionError("the shared broker has stopped:\n" + running.output());
        }
        return running;
    }

    private static void discard(TestBroker broker, Path directory) {
        broker.close();
        try {
            Folders.delete(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
