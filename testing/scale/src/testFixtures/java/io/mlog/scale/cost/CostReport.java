package io.mlog.scale.cost;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;

/**
 * Measures each test class. When the JVM exits, it appends one row for each to the file that the
 * system property {@code mlog.costs} names. JUnit finds this extension as a service.
 */
public final class CostReport implements BeforeAllCallback, AfterAllCallback {
    private static final long SAMPLE_PERIOD_NANOS = 500_000_000;
    private static final long BEGAN_NANOS = System.nanoTime();

    /** One for the JVM, because Surefire may start JUnit again for each class. */
    private static final CpuMeter METER = new CpuMeter();

    static {
        Thread.ofPlatform().daemon().name("test-costs").start(CostReport::sample);
        Runtime.getRuntime().addShutdownHook(new Thread(CostReport::write));
    }

    private record Running(Cost cost, ThreadOwner.Scope scope) {}

    @Override
    public void beforeAll(ExtensionContext context) {
        Cost cost = new Cost(context.getRequiredTestClass().getName());
        METER.begin(cost);
        context.getStore(Namespace.GLOBAL).put(Running.class, new Running(cost, cost.enter()));
    }

    @Override
    public void afterAll(ExtensionContext context) {
        Running running = context.getStore(Namespace.GLOBAL).remove(Running.class, Running.class);
        if (running != null) {
            METER.end(running.cost());
            running.cost().finish();
            running.scope().close();
        }
    }

    private static void sample() {
        while (!Thread.interrupted()) {
            METER.sample();
            LockSupport.parkNanos(SAMPLE_PERIOD_NANOS);
        }
    }

    private static void write() {
        String file = System.getProperty("mlog.costs");
        if (file == null) {
            return;
        }
        try {
            Files.write(
                    Path.of(file),
                    Cost.ALL.stream().map(cost -> cost.row(BEGAN_NANOS)).toList(),
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
