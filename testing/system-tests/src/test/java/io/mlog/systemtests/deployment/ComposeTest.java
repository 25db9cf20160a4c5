package io.mlog.systemtests.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.systemtests.harness.Checkout;
import io.mlog.systemtests.harness.Child;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.Tools;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Compose services in the styles that are usual for Kafka, started by the image's entry point. */
@Timeout(600)
final class ComposeTest {
    private static final int NETWORK = 32;
    private static final int CLIENT_PORT = 9194;

    private final Map<Hosts.Host, Child> services = new LinkedHashMap<>();
    private Path folder;
    private Hosts hosts;
    private Hosts.Host client;

    @BeforeEach
    void network(@TempDir Path temporary) throws Exception {
        Tools.requireOrSkip("kcat");
        Tools.requireOrSkip(
                python("-c", "import yaml").exit() == 0, "python3-yaml is not installed");
        folder = temporary;
        hosts = new Hosts(folder);
        client = hosts.add();
        client.connect(NETWORK, 100);
    }

    @AfterEach
    void down() {
        if (hosts != null) {
            hosts.close();
        }
    }

    @Test
    void aSingleNodeServesOnLocalhost() throws Exception {
        Hosts.Host broker = up("single-node");

        assertRoundTrip(broker, "-b localhost:9092");
        assertThat(broker.shell("kcat -b localhost:9092 -L -t trip")).contains("with 2 partitions");
        assertThat(Objects.requireNonNull(services.get(broker)).output())
                .contains(
                        "insecure=true",
                        "these Kafka variables are ignored: KAFKA_NUM_NETWORK_THREADS\n");
    }

    @Test
    void twoListenersAdvertiseTwoAddresses() throws Exception {
        Hosts.Host broker = up("two-listeners");

        assertRoundTrip(client, "-b kafka:9092");
        assertThat(broker.shell("kcat -b 127.0.0.1:9094 -L")).contains("at localhost:9094");
    }

    @Test
    void threeNodesFormOneCluster() throws Exception {
        up("three-nodes");

        assertRoundTrip(client, "-b kafka-2:19092");
        assertThat(client.shell("kcat -b kafka-1:19092 -L -t trip"))
                .containsPattern("replicas: \\d,\\d,\\d");
        assertThat(client.shell("kcat -b kafka-3:9092 -L"))
                .contains(
                        "3 brokers",
                        "at localhost:29092",
                        "at localhost:39092",
                        "at localhost:49092");
    }

    @Test
    void saslAdmitsOnlyTheUsersOfTheJaasConfiguration() throws Exception {
        up("sasl");
        String shop =
                "-b kafka:9092 -X security.protocol=SASL_PLAINTEXT -X sasl.mechanism=PLAIN -X sasl.username=shop -X sasl.password=";

        assertRoundTrip(client, shop + "shop-secret");
        for (String options : List.of(shop + "wrong", "-b kafka:9092", "-b kafka:" + CLIENT_PORT)) {
            assertThat(client.run(Launch.of("sh", "-c", "kcat -L -m 2 " + options)).exit())
                    .as(options)
                    .isNotZero();
        }
    }

    @Test
    void theTopicsExistOnceTheServiceIsHealthy() throws Exception {
        up("topics-at-start");

        assertThat(client.shell("kcat -b kafka:9092 -L"))
                .contains("\"orders\" with 6 partitions", "\"prices\" with 1 partitions");
    }

    @Test
    void aBitnamiServiceWithProductionDefaultsWorksOnOneBroker() throws Exception {
        Hosts.Host broker = up("bitnami");

        client.shell("echo k:v | kcat -P -K: -X acks=all -b kafka:9092 -t prices");

        assertThat(client.shell("kcat -C -e -b kafka:9092 -t prices")).isEqualTo("v\n");
        assertThat(mlog(broker, "topic describe prices --all").ok().out())
                .containsPattern("cleanup.policy\\W+compact")
                .containsPattern("retention.ms\\W+1h")
                .containsPattern("min.insync.replicas\\W+2")
                .containsPattern("max.message.bytes\\W+100MiB");
    }

    private static Ran mlog(Hosts.Host host, String command) throws Exception {
        return host.run(
                Hosts.image(Map.of("MLOG_ADDRS", "127.0.0.1:" + CLIENT_PORT))
                        .with(command.split(" ")));
    }

    private static void assertRoundTrip(Hosts.Host from, String options) throws Exception {
        from.shell("seq 10 | kcat -P -t trip " + options);

        assertThat(
                        from.shell(
                                        "kcat -G readers -X auto.offset.reset=earliest -c 10 %s trip"
                                                .formatted(options))
                                .lines())
                .hasSize(10);
    }

    /** Starts the services of a file, waits for their health checks, and returns the first. */
    private Hosts.Host up(String name) throws Exception {
        String script = Hosts.testFile("python/compose_variables.py");
        String file = Hosts.testFile("resources/compose/" + name + ".yaml");
        Map<Hosts.Host, Launch> healthChecks = new HashMap<>();
        for (String service : python(script, file).ok().out().lines().toList()) {
            Hosts.Host host = hosts.add();
            hosts.name(service, host.connect(NETWORK, services.size() + 1));
            Map<String, String> variables =
                    Hosts.variables(python(script, file, service).ok().out());
            variables.put("MLOG_DATA_DIR", folder.resolve(service).toString());
            services.put(host, host.startImage(variables));
            healthChecks.put(
                    host,
                    Hosts.image(variables)
                            .with(Checkout.root().resolve("infra/image/is-ready").toString()));
        }
        for (var service : services.entrySet()) {
            service.getKey().awaitPage(service.getValue(), CLIENT_PORT, "/ready");
            service.getKey().run(Objects.requireNonNull(healthChecks.get(service.getKey()))).ok();
        }
        return services.keySet().iterator().next();
    }

    private static Ran python(String... arguments) throws Exception {
        return Commands.run(Hosts.LIMIT, Launch.of("/usr/bin/python3").with(arguments));
    }
}
