package io.mlog.test;

import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.Store;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestInstancePostProcessor;

/**
 * The JUnit extension behind {@link MlogTest}. Brokers and system properties are registered in the
 * store of their extension context, so JUnit cleans them up. The extension supports JUnit 5 and 6,
 * and therefore uses methods that are deprecated in JUnit 6.
 */
@SuppressWarnings("deprecation")
public final class MlogExtension
        implements BeforeAllCallback,
                TestInstancePostProcessor,
                AfterEachCallback,
                ParameterResolver {
    private static final Namespace OURS = Namespace.create(MlogExtension.class);

    /** The brokers that a context, and those below it, use. */
    private interface Running {
        MlogCluster cluster();
    }

    /** Those for an application, which several classes use. */
    private record Shared(MlogCluster cluster) implements Running {}

    /** JUnit closes the one kind before 5.13 and the other since. */
    private interface Closed extends Store.CloseableResource, AutoCloseable {
        @Override
        void close();
    }

    private record Owned(MlogCluster cluster) implements Running, Closed {
        @Override
        public void close() {
            cluster.close();
        }
    }

    private record SetProperty(String name, @Nullable String before) implements Closed {
        static SetProperty to(String name, String value) {
            return new SetProperty(name, System.setProperty(name, value));
        }

        @Override
        public void close() {
            if (before == null) {
                System.clearProperty(name);
            } else {
                System.setProperty(name, before);
            }
        }
    }

    /** Called by JUnit. */
    public MlogExtension() {}

    @Override
    public void beforeAll(ExtensionContext tests) {
        tellApplication(tests);
    }

    /**
     * With the per-class lifecycle, JUnit creates the test instance before it calls {@link
     * #beforeAll}.
     */
    @Override
    public void postProcessTestInstance(Object instance, ExtensionContext tests) {
        tellApplication(tests);
    }

    /**
     * Starts the broker that the application of these tests reads the address of. Nobody closes it:
     * a framework ends its application after all tests, which would miss it, and it keeps no JVM
     * alive.
     */
    private static void tellApplication(ExtensionContext tests) {
        WantedBroker wanted = WantedBroker.of(tests.getRequiredTestClass());
        if (!wanted.property().isEmpty() || !wanted.schemaRegistryProperty().isEmpty()) {
            Store all = tests.getRoot().getStore(OURS);
            Shared shared = held(all, wanted, Shared.class, () -> new Shared(wanted.start()));
            Store store = tests.getStore(OURS);
            held(store, Running.class, Running.class, () -> shared);
            MlogCluster cluster = shared.cluster();
            set(store, "address", wanted.property(), cluster.bootstrapServers());
            set(store, "registry", wanted.schemaRegistryProperty(), cluster.schemaRegistryUrl());
        }
    }

    private static void set(Store store, String key, String property, String value) {
        if (!property.isEmpty()) {
            held(store, key, SetProperty.class, () -> SetProperty.to(property, value));
        }
    }

    /** What a context, or one above it, has under that key; made when nobody has it. */
    private static <T> T held(Store store, Object key, Class<T> type, Supplier<T> made) {
        return Objects.requireNonNull(store.getOrComputeIfAbsent(key, any -> made.get(), type));
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == MlogBroker.class;
    }

    @Override
    public MlogBroker resolveParameter(ParameterContext parameter, ExtensionContext context) {
        List<MlogBroker> brokers = clusterOf(context).brokers();
        if (brokers.size() > 1) {
            throw new ParameterResolutionException(
                    "this test has %s brokers: declare a MlogCluster parameter instead of a MlogBroker"
                            .formatted(brokers.size()));
        }
        return brokers.get(0);
    }

    /** The brokers of a context or of one above it; started when none has any. */
    static MlogCluster clusterOf(ExtensionContext context) {
        WantedBroker wanted = WantedBroker.of(context.getRequiredTestClass());
        return held(
                        context.getStore(OURS),
                        Running.class,
                        Running.class,
                        () -> new Owned(wanted.start()))
                .cluster();
    }

    /** Prints the broker logs if the test failed. */
    @Override
    public void afterEach(ExtensionContext test) {
        Running running = test.getStore(OURS).get(Running.class, Running.class);
        if (running != null && test.getExecutionException().isPresent()) {
            for (MlogBroker broker : running.cluster().brokers()) {
                System.err.printf(
                        "%s failed; log of the broker at %s:%n  %s%n",
                        test.getDisplayName(),
                        broker.bootstrapServers(),
                        String.join(System.lineSeparator() + "  ", broker.log()));
            }
        }
    }
}
