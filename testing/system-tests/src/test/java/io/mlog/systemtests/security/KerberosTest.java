package io.mlog.systemtests.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.Checkout;
import io.mlog.systemtests.harness.Child;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ports;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.SecureFiles;
import io.mlog.systemtests.harness.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Kafka's Java client and librdkafka get tickets from MIT's KDC. The broker runs on the Java
 * runtime of the packages.
 */
@Timeout(300)
final class KerberosTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final Path PROGRAMS =
            Checkout.root().resolve("testing/system-tests/target/kerberos");
    private static final String JAVA_CONFIGURATION = "java.security.krb5.conf";
    private static final String CONFIGURATION =
            """
            [libdefaults]
            default_realm = MLOG.TEST
            dns_lookup_kdc = false
            dns_lookup_realm = false
            dns_canonicalize_hostname = false
            qualify_shortname = ""
            rdns = false
            udp_preference_limit = 1
            [realms]
            MLOG.TEST = {
              kdc = 127.0.0.1:%1$d
              kdc_listen = 127.0.0.1:%1$d
              kdc_tcp_listen = 127.0.0.1:%1$d
              database_name = %2$s/principals
              key_stash_file = %2$s/stash
            }
            [logging]
            default = STDERR
            """;

    private static Path directory;
    private static Child kdc;
    private static BrokerProcess broker;
    private static SecureFiles files;

    @BeforeAll
    static void start(@TempDir Path temporary) throws Exception {
        Tools.requireOrSkip("kcat");
        Tools.requireOrSkip(
                Files.exists(PROGRAMS.resolve("sbin/krb5kdc")),
                "MIT Kerberos is missing: run .ci/install");
        directory = temporary;
        Path configuration =
                Files.writeString(
                        directory.resolve("krb5.conf"),
                        CONFIGURATION.formatted(Ports.free(1).getFirst(), directory));
        System.setProperty(JAVA_CONFIGURATION, configuration.toString());
        // The Java client resolves the broker's address to localhost, and librdkafka does not.
        run("""
        kdb5_util create -s -P unused
        add() { kadmin.local addprinc -randkey "$2"; kadmin.local ktadd -k "$1.keytab" "$2"; }
        add broker kafka/localhost
        add broker kafka/127.0.0.1
        add other other/localhost
        add Ann Ann
        add admin admin
        add shop shop/app1
        add stranger stranger/app1
        '%1$s/scripts/runtime' "$PWD/runtime" '%1$s/dist/lib'
        """
                        .formatted(Checkout.root()))
                .ok();
        kdc = Child.start(shell("exec krb5kdc -n"));
        Await.until(LIMIT, "the KDC", () -> kdc.output().contains("commencing operation"));

        broker =
                BrokerProcess.in(directory.resolve("data"))
                        .environment("JAVA_HOME", directory.resolve("runtime").toString());
        files = SecureFiles.secure(directory.resolve("security"), broker);
        broker.start(
                "--kerberos-keytab=" + directory.resolve("broker.keytab"),
                "--kerberos-principal=kafka/localhost@MLOG.TEST",
                "--kerberos-rules=RULE:[1:$1]/L,RULE:[2:$1](shop)",
                "--login-lifetime-ms=2000");
        assertThat(Path.of("/proc/" + broker.process().pid() + "/exe").toRealPath())
                .startsWith(directory);
        for (String user : List.of("ann", "shop")) {
            files.mlog("topic", "create", user).ok();
            files.mlog("acl", "add", "--user", user, "--operation", "write", "--topic", user).ok();
        }
    }

    @AfterAll
    static void stop() {
        try (Child _ = kdc;
                BrokerProcess _ = broker) {
            System.clearProperty(JAVA_CONFIGURATION);
        }
    }

    @Test
    void theJavaClientHasTheAclsOfItsShortNameAndAuthenticatesAgain() throws Exception {
        try (var producer = producer("Ann", "kafka")) {
            Await.until(
                    LIMIT,
                    "a re-authentication",
                    () -> {
                        producer.send(new ProducerRecord<>("ann", new byte[1])).get();
                        return producer.metrics().values().stream()
                                .anyMatch(metric ->
                                        metric.metricName()
                                                        .name()
                                                        .equals("successful-reauthentication-total")
                                                && (double) metric.metricValue() > 0);
                    });
            assertThatThrownBy(producer.send(new ProducerRecord<>("shop", new byte[1]))::get)
                    .hasCauseInstanceOf(TopicAuthorizationException.class);
        }
    }

    @Test
    void librdkafkaHasTheAclsOfItsShortName() throws Exception {
        String produce =
                "kinit -kt shop.keytab shop/app1; echo hello | kcat -P -b %s -X security.protocol=SASL_SSL -X ssl.ca.location='%s' -X sasl.kerberos.min.time.before.relogin=0 -t "
                        .formatted(broker.address(), files.ca());
        run(produce + "shop").ok();
        assertThat(run(produce + "ann").err()).containsIgnoringCase("authorization failed");
    }

    @ParameterizedTest
    @CsvSource({
        "stranger/app1, kafka, kerberos-rules",
        "Ann, other, sasl.kerberos.service.name",
        "admin, kafka, oauth-shared-users"
    })
    void aRejectedTicketNamesTheSettingToCheck(String principal, String service, String setting)
            throws Exception {
        try (var producer = producer(principal, service)) {
            assertThatThrownBy(() -> producer.partitionsFor("ann"))
                    .isInstanceOf(SaslAuthenticationException.class)
                    .hasMessageContaining(setting);
        }
    }

    private static KafkaProducer<byte[], byte[]> producer(String principal, String service)
            throws IOException {
        Map<String, Object> settings = files.kafka(SecureFiles.ADMIN);
        settings.putAll(
                Map.of(
                        "sasl.mechanism",
                        "GSSAPI",
                        "sasl.kerberos.service.name",
                        service,
                        "sasl.jaas.config",
                        "com.sun.security.auth.module.Krb5LoginModule required refreshKrb5Config=true useKeyTab=true keyTab=\"%s/%s.keytab\" principal=\"%s\";"
                                .formatted(directory, principal.split("/", 2)[0], principal)));
        return KafkaClients.producer(broker.address(), settings);
    }

    private static Ran run(String script) throws Exception {
        return Commands.run(LIMIT, shell(script));
    }

    private static Launch shell(String script) {
        return Launch.of("sh", "-ec", "cd '%s'; %s".formatted(directory, script))
                .env("PATH", "%1$s/bin:%1$s/sbin:%2$s".formatted(PROGRAMS, System.getenv("PATH")))
                .env("KRB5_CONFIG", directory + "/krb5.conf")
                .env("KRB5_KDC_PROFILE", directory + "/krb5.conf")
                .env("KRB5CCNAME", "FILE:" + directory + "/tickets");
    }
}
