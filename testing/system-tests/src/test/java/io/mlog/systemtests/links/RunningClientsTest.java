package io.mlog.systemtests.links;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.kafka.common.IsolationLevel.READ_COMMITTED;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.clients.PythonSerializers;
import io.mlog.systemtests.harness.ApacheKafka;
import io.mlog.systemtests.harness.Checkout;
import io.mlog.systemtests.harness.Child;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.CuttingProxy;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ports;
import io.mlog.systemtests.harness.TestBroker;
import io.mlog.systemtests.harness.Tools;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.utils.internals.AppInfoParser;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * What "Moving from Kafka" says about clients that keep running through a cutover. All tests share
 * one cutover. For the {@code proxied} applications, the broker's advertised address then leads to
 * mlog. For the others, only the bootstrap address does.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class RunningClientsTest {
    private static final Path MODULE = Checkout.root().resolve("testing/system-tests");
    private static final String SCRIPT =
            MODULE.resolve("src/test/python/running_clients.py").toString();
    private static final Launch DEBIAN_PYTHON = Launch.of("/usr/bin/python3", "-I");

    private final Deque<AutoCloseable> begun = new ArrayDeque<>();
    private final List<Application> all = new ArrayList<>();
    private List<Application> proxied;
    private List<Application> bootstrapped;
    private List<Application> needingRestart;
    private ApacheKafka kafka;
    private Site source;
    private Site target;

    /** A process of {@link RunningClients}, or of its counterpart in Python. */
    private record Application(String topic, List<String> protocols, Child process) {
        void command(String line) throws IOException {
            process.stdin().write((line + "\n").getBytes(UTF_8));
            process.stdin().flush();
        }

        /** The rest of each printed line with this start. */
        List<String> printed(String start) {
            return process.out()
                    .text()
                    .lines()
                    .filter(line -> line.startsWith(start + " "))
                    .map(line -> line.substring(start.length() + 1))
                    .toList();
        }

        void await(String what, Await.Look condition) {
            try {
                Await.until(
                        Site.LIMIT,
                        what,
                        () -> {
                            assertThat(printed("failed")).isEmpty();
                            assertThat(process.isAlive()).isTrue();
                            return condition.isThere();
                        });
            } catch (AssertionError e) {
                throw new AssertionError(topic + ", " + what + ":\n" + process.output(), e);
            }
        }

        void awaitPrinted(String start, String rest) {
            await(start + " " + rest, () -> printed(start).contains(rest));
        }

        void awaitCommits(Site site, long offset) {
            for (String protocol : protocols) {
                String group = topic + "." + protocol;
                await(
                        "offset " + offset + " of " + group,
                        () ->
                                protocol.equals("share")
                                        ? printed("share read").contains(Long.toString(offset - 1))
                                                && hasNoLag(site, group)
                                        : site.committed(group).containsValue(offset));
            }
        }
    }

    @BeforeAll
    void cutOverWhileTheClientsRun(@TempDir Path folder) throws Exception {
        Tools.requireOrSkip("/usr/bin/python3");
        Tools.requireOrSkip(
                Commands.run(Site.LIMIT, DEBIAN_PYTHON.with("-c", "import confluent_kafka")).exit()
                        == 0,
                "python3-confluent-kafka is not installed");
        PythonSerializers.requireOrSkip();
        int advertised = Ports.firstOfFree(1);
        int bootstrap = Ports.firstOfFree(1);
        kafka = begun(ApacheKafka.in(folder.resolve("kafka")).advertising(_ -> advertised).start());
        TestBroker mlog = begun(TestBroker.in(folder.resolve("mlog")));
        mlog.start();
        CuttingProxy brokerProxy = begun(CuttingProxy.before(kafka.port(), advertised));
        CuttingProxy bootstrapProxy = begun(CuttingProxy.before(kafka.directPort(1), bootstrap));
        source = begun(Site.at("127.0.0.1:" + kafka.directPort(1)));
        target = begun(Site.at(mlog.address()));
        Launch java4 = java(AppInfoParser.getVersion());
        Launch java3 = java("3.9.1");
        Launch newLibrdkafka = PythonSerializers.python(SCRIPT);
        Launch oldLibrdkafka = DEBIAN_PYTHON.with(SCRIPT);
        proxied =
                List.of(
                        start("proxied-java-4", java4, advertised, "classic,consumer,share"),
                        start("proxied-java-3", java3, advertised, "classic"),
                        start("proxied-new-c", newLibrdkafka, advertised, "classic,consumer"),
                        start("proxied-old-c", oldLibrdkafka, advertised, "classic"));
        bootstrapped =
                List.of(
                        start("java-4", java4, bootstrap, "classic,consumer,share"),
                        start(
                                "java-3",
                                java3,
                                bootstrap,
                                "classic",
                                "metadata.recovery.strategy=rebootstrap"));
        needingRestart =
                List.of(
                        start("default-java-3", java3, bootstrap, "classic"),
                        // librdkafka keeps its coordinator's old address. Both brokers have the ID
                        // 1.
                        start("new-c", newLibrdkafka, bootstrap, "classic"),
                        start("old-c", oldLibrdkafka, bootstrap, "classic"));
        target.link("old", source, ".*");
        for (Application each : all) {
            each.awaitPrinted("committed", "before");
            each.awaitPrinted("acknowledged", "9");
            each.awaitCommits(source, 10);
        }

        // Kafka stores these records, but their producers must send them again.
        brokerProxy.dropResponses();
        for (Application each : proxied) {
            each.command("send");
        }
        for (Application each : proxied) {
            each.await(
                    "an unacknowledged record", () -> !source.ends(each.topic).containsValue(10L));
        }
        target.mlog("link", "cutover", "old", "--yes").ok();
        brokerProxy.leadTo(mlog.rpcPort());
        bootstrapProxy.leadTo(mlog.rpcPort());
        for (Application each : proxied) {
            each.command("send");
            each.command("after");
        }
    }

    @AfterAll
    void stop() throws Exception {
        for (AutoCloseable each : begun) {
            each.close();
        }
    }

    @Test
    @Order(1)
    void idempotentProducersContinueWithoutErrorsLossesOrDuplicates() throws Exception {
        for (Application each : proxied) {
            assertProduced(each, 30);
        }
    }

    @Test
    @Order(2)
    void consumersOfEveryProtocolRejoinAndContinueAtTheirCommittedOffsets() {
        proxied.forEach(each -> assertConsumed(each, 30));
    }

    @Test
    @Order(3)
    void aTransactionFailsOnceAndSucceedsAfterAnAbortOrWithANewJavaProducer() throws Exception {
        for (Application each : proxied) {
            each.awaitPrinted("committed", "after");
            assertThat(each.printed("transaction rejected:")).as(each.topic).hasSize(1);
            each.await(
                    "each transaction once",
                    () -> values(each.topic + ".transactions").equals(List.of("before", "after")));
        }
    }

    @Test
    @Order(4)
    void withANewBootstrapAddressOnlyRebootstrappingJavaClientsMoveWhenKafkaStops()
            throws Exception {
        for (Application each : bootstrapped) {
            assertThat(hasJoinedMlog(each)).as(each.topic).isFalse();
        }

        kafka.kill9(1);

        for (Application each : bootstrapped) {
            each.command("send");
        }
        for (Application each : bootstrapped) {
            assertProduced(each, 20);
            assertConsumed(each, 20);
            assertThat(hasJoinedMlog(each)).as(each.topic).isTrue();
        }
        for (Application each : needingRestart) {
            assertThat(hasJoinedMlog(each)).as(each.topic).isFalse();
        }
    }

    private void assertProduced(Application application, int count) throws Exception {
        application.awaitPrinted("acknowledged", Integer.toString(count - 1));
        assertThat(values(application.topic)).as(application.topic).isEqualTo(numbers(count));
    }

    /** The first ten records were committed on Kafka. Later ones may be read twice. */
    private void assertConsumed(Application application, int count) {
        application.awaitCommits(target, count);
        for (String protocol : application.protocols) {
            application.await(
                    "every record for the protocol " + protocol,
                    () -> application.printed(protocol + " read").containsAll(numbers(count)));
            // Kafka stores the start offset that a share group had before its last acknowledgement.
            if (!protocol.equals("share")) {
                assertThat(application.printed(protocol + " read"))
                        .as("%s, %s", application.topic, protocol)
                        .containsOnlyOnceElementsOf(numbers(10));
            }
        }
    }

    private boolean hasJoinedMlog(Application application) throws Exception {
        return target
                .admin()
                .describeConsumerGroups(List.of(application.topic + ".classic"))
                .all()
                .get()
                .values()
                .stream()
                .anyMatch(group -> !group.members().isEmpty());
    }

    private static boolean hasNoLag(Site site, String group) throws Exception {
        return site
                .admin()
                .listShareGroupOffsets(Map.of(group, new ListShareGroupOffsetsSpec()))
                .partitionsToOffsetInfo(group)
                .get()
                .values()
                .stream()
                .anyMatch(partition -> partition != null && partition.lag().orElse(-1L) == 0);
    }

    private List<String> values(String topic) throws Exception {
        return target.read(topic, READ_COMMITTED).stream()
                .map(row -> String.valueOf(row.value()))
                .toList();
    }

    private static List<String> numbers(int count) {
        return IntStream.range(0, count).mapToObj(Integer::toString).toList();
    }

    private void startAtEarliest(String shareGroup) throws Exception {
        AlterConfigOp earliest =
                new AlterConfigOp(
                        new ConfigEntry("share.auto.offset.reset", "earliest"),
                        AlterConfigOp.OpType.SET);
        ConfigResource group = new ConfigResource(ConfigResource.Type.GROUP, shareGroup);
        source.admin().incrementalAlterConfigs(Map.of(group, List.of(earliest))).all().get();
    }

    private Application start(
            String topic, Launch program, int port, String protocols, String... settings)
            throws Exception {
        startAtEarliest(topic + ".share");
        source.createTopic(topic, 1);
        source.createTopic(topic + ".transactions", 1);
        Child process =
                begun(
                        Child.start(
                                program.with("127.0.0.1:" + port, topic, protocols)
                                        .with(settings)));
        Application application = new Application(topic, List.of(protocols.split(",")), process);
        application.command("send");
        application.command("before");
        all.add(application);
        return application;
    }

    private static Launch java(String version) throws Exception {
        return Launch.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Xmx128m",
                "-cp",
                String.join(
                        File.pathSeparator,
                        MODULE.resolve("programs/target/jars/kafka-clients-" + version + ".jar")
                                .toString(),
                        location(org.slf4j.Logger.class),
                        location(RunningClients.class)),
                RunningClients.class.getName());
    }

    private static String location(Class<?> type) throws Exception {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI()).toString();
    }

    private <T extends AutoCloseable> T begun(T thing) {
        begun.push(thing);
        return thing;
    }
}
