package io.mlog.systemtests.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** The effect of {@link CpuHeavy} and {@link LongTest}, in a separate run of JUnit. */
final class SchedulingTest {
    private static final List<String> EVENTS = new CopyOnWriteArrayList<>();
    private static volatile CountDownLatch lightClasses = new CountDownLatch(0);

    @Test
    void theFirstClassNeedsNoLockAndHeavyClassesFollowBeforeLongOnes() {
        lightClasses = new CountDownLatch(0);

        run(1, Ordinary.class, Lengthy.class, AlsoLengthy.class, Heavy.class);

        assertThat(EVENTS)
                .filteredOn(event -> event.endsWith("begins"))
                .map(event -> event.replace("Also", ""))
                .containsExactly(
                        "Lengthy begins", "Heavy begins", "Lengthy begins", "Ordinary begins");
    }

    @Test
    void aHeavyClassRunsBesideOthersButNotBesideAnotherHeavyOne() {
        lightClasses = new CountDownLatch(2);

        run(3, Heavy.class, AlsoHeavy.class, Lengthy.class, Ordinary.class);

        assertThat(EVENTS).hasSize(8);
        assertThat(EVENTS)
                .filteredOn(event -> event.contains("Heavy"))
                .map(event -> event.replace("Also", ""))
                .containsExactly("Heavy begins", "Heavy ends", "Heavy begins", "Heavy ends");
    }

    private static void run(int threads, Class<?>... classes) {
        EVENTS.clear();
        String parallel = "junit.jupiter.execution.parallel.";
        var request =
                LauncherDiscoveryRequestBuilder.request()
                        .selectors(Stream.of(classes).map(DiscoverySelectors::selectClass).toList())
                        .configurationParameters(
                                Map.of(
                                        ClassOrderer.DEFAULT_ORDER_PROPERTY_NAME,
                                        ClassOrder.class.getName(),
                                        parallel + "enabled",
                                        Boolean.toString(threads > 1),
                                        parallel + "mode.classes.default",
                                        "concurrent",
                                        parallel + "config.executor-service",
                                        "worker_thread_pool",
                                        parallel + "config.strategy",
                                        "fixed",
                                        parallel + "config.fixed.parallelism",
                                        Integer.toString(threads)));
        LauncherFactory.create().execute(request.build());
    }

    /** A heavy class ends only after the others have. */
    abstract static class Recorded {
        @Test
        void run(TestInfo test) throws InterruptedException {
            Class<?> type = test.getTestClass().orElseThrow();
            EVENTS.add(type.getSimpleName() + " begins");
            if (type.isAnnotationPresent(CpuHeavy.class)) {
                assertThat(lightClasses.await(1, TimeUnit.MINUTES)).isTrue();
            } else {
                lightClasses.countDown();
            }
            EVENTS.add(type.getSimpleName() + " ends");
        }
    }

    @CpuHeavy
    static final class Heavy extends Recorded {}

    @CpuHeavy
    static final class AlsoHeavy extends Recorded {}

    @LongTest
    static final class Lengthy extends Recorded {}

    @LongTest
    static final class AlsoLengthy extends Recorded {}

    static final class Ordinary extends Recorded {}
}
