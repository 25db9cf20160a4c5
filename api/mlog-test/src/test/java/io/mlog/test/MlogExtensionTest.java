package io.mlog.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestInstancePostProcessor;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** Runs classes of tests as JUnit does, and looks at what they saw. */
class MlogExtensionTest {
    private static final String PROPERTY = "mlog.extension.test.address";
    private static final List<String> SEEN = new CopyOnWriteArrayList<>();

    @BeforeEach
    void forget() {
        SEEN.clear();
    }

    private static TestExecutionSummary run(Class<?>... tests) {
        SummaryGeneratingListener listener = new SummaryGeneratingListener();
        LauncherDiscoveryRequestBuilder request = LauncherDiscoveryRequestBuilder.request();
        for (Class<?> type : tests) {
            request.selectors(selectClass(type));
        }
        LauncherFactory.create().execute(request.build(), listener);
        return listener.getSummary();
    }

    @ExtendWith(MlogExtension.class)
    static class OwnBrokers {
        @BeforeEach
        void before(MlogBroker kafka) {
            SEEN.add(kafka.bootstrapServers());
        }

        @Test
        void one(MlogBroker kafka) throws Exception {
            use(kafka);
        }

        @Test
        void other(MlogBroker kafka) throws Exception {
            use(kafka);
        }

        private static void use(MlogBroker kafka) throws Exception {
            SEEN.add(kafka.bootstrapServers());
            assertThat(new Clients(kafka).topics()).isEmpty();
            new Clients(kafka).send("orders", "x");
        }
    }

    @Test
    void everyTestHasAnEmptyBrokerWhichItsSetupSees() {
        assertThat(run(OwnBrokers.class).getTestsSucceededCount()).isEqualTo(2);
        assertThat(SEEN).hasSize(4);
        assertThat(SEEN.get(0)).isEqualTo(SEEN.get(1)).isNotEqualTo(SEEN.get(2));
        assertThat(SEEN.get(2)).isEqualTo(SEEN.get(3));
    }

    @MlogTest(topics = {"orders:3", "bills"})
    static class OneBroker {
        @BeforeAll
        static void beforeAll(MlogBroker kafka) throws Exception {
            SEEN.add(kafka.bootstrapServers());
            SEEN.add(new Clients(kafka).topics().toString());
        }

        @Test
        void one(MlogBroker kafka) {
            SEEN.add(kafka.bootstrapServers());
        }

        @Nested
        class Inner {
            @Test
            void other(MlogBroker kafka) {
                SEEN.add(kafka.bootstrapServers());
            }
        }
    }

    @Test
    void aBrokerOfTheClassIsThereForAllOfItsTests() {
        assertThat(run(OneBroker.class).getTestsSucceededCount()).isEqualTo(2);
        assertThat(SEEN).hasSize(4).contains("{bills=1, orders=3}");
        assertThat(new HashSet<>(SEEN)).hasSize(2);
    }

    @MlogTest(brokers = 3, property = PROPERTY)
    static class ThreeBrokers {
        @Test
        void asksForAll(MlogCluster kafka) {
            assertThat(System.getProperty(PROPERTY).split(",", -1)).hasSize(3);
            assertThat(System.getProperty(PROPERTY)).isEqualTo(kafka.bootstrapServers());
            kafka.close();
        }

        @Test
        void asksForOne(MlogBroker kafka) {}
    }

    @MlogTest
    static class NumberForgotten {
        @Test
        void asksForAll(MlogCluster kafka) {}
    }

    @Test
    void severalBrokersAreAClusterAndOneIsNot() {
        TestExecutionSummary ran = run(ThreeBrokers.class, NumberForgotten.class);

        assertThat(ran.getTestsSucceededCount()).isEqualTo(1);
        assertThat(ran.getFailures())
                .map(failure -> failure.getException().getMessage())
                .containsExactlyInAnyOrder(
                        "this test has 3 brokers: declare a MlogCluster parameter instead of a MlogBroker",
                        "this test has only one broker: use @MlogTest(brokers = 3), or declare a MlogBroker parameter");
    }

    /** Starts the application when Spring would. */
    static class Framework implements TestInstancePostProcessor {
        @Override
        public void postProcessTestInstance(Object tests, ExtensionContext context) {
            ((Application) tests).told = System.getProperty(PROPERTY, "nothing");
        }
    }

    @MlogTest(topics = "orders", property = PROPERTY)
    @ExtendWith(Framework.class)
    static class Application {
        String told = "nothing";

        @Test
        void one(MlogBroker kafka) {
            SEEN.add(told);
            assertThat(told).isEqualTo(kafka.bootstrapServers());
        }
    }

    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    static class SameApplication extends Application {}

    @Test
    void anApplicationIsToldTheAddressAndKeepsItFromClassToClass() {
        assertThat(run(Application.class, SameApplication.class).getTestsSucceededCount())
                .isEqualTo(2);
        assertThat(Set.copyOf(SEEN)).hasSize(1);
        assertThat(System.getProperty(PROPERTY)).isNull();
    }

    @MlogTest(property = PROPERTY, schemaRegistryProperty = PROPERTY + ".registry")
    static class WithRegistry {
        @Test
        void one(MlogBroker kafka) {
            assertThat(System.getProperty(PROPERTY)).isEqualTo(kafka.bootstrapServers());
            assertThat(System.getProperty(PROPERTY + ".registry"))
                    .isEqualTo(kafka.schemaRegistryUrl());
            kafka.close();
        }
    }

    @MlogTest(schemaRegistryProperty = PROPERTY)
    static class OnlyRegistry {
        @Test
        void one(MlogBroker kafka) {
            assertThat(System.getProperty(PROPERTY)).isEqualTo(kafka.schemaRegistryUrl());
            kafka.close();
        }
    }

    @Test
    void anApplicationIsToldTheUrlOfTheSchemaRegistry() {
        assertThat(run(WithRegistry.class, OnlyRegistry.class).getTestsSucceededCount())
                .isEqualTo(2);
        assertThat(System.getProperties()).doesNotContainKeys(PROPERTY, PROPERTY + ".registry");
    }

    @MlogTest
    static class Failing {
        @Test
        void fails(MlogBroker kafka) {
            throw new AssertionError("as it should");
        }

        @Test
        void works(MlogBroker kafka) {
            SEEN.add(kafka.bootstrapServers());
        }

        @AfterEach
        void after(MlogBroker kafka) {
            assertThat(kafka.log()).isNotEmpty();
        }
    }

    @Test
    void theLogIsPrintedForTestsThatFailOnly() {
        PrintStream before = System.err;
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        System.setErr(new PrintStream(printed, true, StandardCharsets.UTF_8));
        try {
            assertThat(run(Failing.class).getTestsFailedCount()).isEqualTo(1);
        } finally {
            System.setErr(before);
        }
        assertThat(printed.toString(StandardCharsets.UTF_8))
                .contains(
                        "fails(MlogBroker) failed; log of the broker at 127.0.0.1:",
                        "is in service")
                .doesNotContain("works(MlogBroker)");
    }
}
