package io.mlog.cli.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.config.BrokerConfig;
import io.mlog.config.ConfigRefusedException;
import io.mlog.config.Secret;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The settings that result from the variables of Kafka's images. */
final class KafkaTranslationTest {
    @TempDir Path root;

    @Test
    void outsideTheImageNothingIsTranslated() {
        Map<String, String> environment = Map.of("KAFKA_NUM_PARTITIONS", "3");

        KafkaTranslation.Result read = KafkaTranslation.read(List.of(), environment, root);

        assertThat(read.config().topics().partitions()).isEqualTo(1);
        assertThat(read.directory()).isEmpty();
    }

    @Test
    void kerberosTakesItsKeytabAndPrincipalFromTheJaasFile() throws IOException {
        Container container = new Container(root);
        container.write(
                "jaas.conf",
                """
                KafkaServer {
                  com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true storeKey=true
                  keyTab="/etc/kafka/secrets/b.keytab" principal="kafka/b@EXAMPLE.COM";
                };
                """);
        String variables =
                "SASL KAFKA_SASL_ENABLED_MECHANISMS=GSSAPI KAFKA_SASL_KERBEROS_SERVICE_NAME=kafka KAFKA_OPTS=-Djava.security.auth.login.config=~/jaas.conf KAFKA_SASL_KERBEROS_PRINCIPAL_TO_LOCAL_RULES=RULE:[1:$1]/L";

        assertThat(
                        Stream.of("keytab", "principal", "rules")
                                .map(name -> container.setting(variables, "kerberos-" + name)))
                .containsExactly(
                        "/etc/kafka/secrets/b.keytab", "kafka/b@EXAMPLE.COM", "RULE:[1:$1]/L");
    }

    @Test
    void ignoredVariablesAreNamedInOneLineAndPlaintextCountsAsInsecure() {
        KafkaTranslation.Result translation =
                translate(
                        "PLAIN KAFKA_NUM_IO_THREADS=8 KAFKA_JMX_PORT=9101 KAFKA_PORT=tcp://10.0.0.1:9092 KAFKA_SERVICE_HOST=10.0.0.1");

        assertThat(translation.warnings())
                .containsExactly(
                        "running with insecure=true, because the Kafka variables ask for listeners without TLS or authentication: PLAINTEXT",
                        "these Kafka variables are ignored: KAFKA_JMX_PORT, KAFKA_NUM_IO_THREADS");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    KAFKA_NODE_ID=1                                               | insecure           | false
                    PLAIN MLOG_INSECURE=false                                     | insecure           | false
                    PLAIN                                                         | bind-addr          | 127.0.0.1:9192
                    PLAIN MLOG_RPC_PORT=7000                                      | rpc-port           | 7000
                    KAFKA_NUM_PARTITIONS="3"                                      | default-partitions | 3
                    KAFKA_NUM_PARTITIONS=3 MLOG_DEFAULT_PARTITIONS=5              | default-partitions | 5
                    KAFKA_LOG_RETENTION_HOURS=2                                   | retention-ms       | 7200000
                    KAFKA_LOG_RETENTION_HOURS=-1                                  | retention-ms       | -1
                    KAFKA_LOG_RETENTION_HOURS=2 KAFKA_LOG_RETENTION_MINUTES=1     | retention-ms       | 60000
                    KAFKA_LOG_RETENTION_HOURS=2 KAFKA_LOG_RETENTION_MS=5          | retention-ms       | 5
                    KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://b:1                    | listeners          | PLAINTEXT://:1
                    KAFKA_LISTENERS=PLAINTEXT://:1,CONTROLLER://:2                | listeners          | PLAINTEXT://:1
                    PLAIN THREE                                                   | peer               | a:9093,b:9093,c:9093
                    PLAIN THREE                                                   | bind-addr          | 0.0.0.0:9093
                    PLAIN THREE                                                   | advertise-addr     | b
                    PLAIN THREE                                                   | bootstrap-expect   | 3
                    PLAIN THREE KAFKA_NODE_ID=4 KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://d:1 | advertise-addr | d
                    PLAIN KAFKA_COMPRESSION_TYPE=none                             | compression-type   | producer
                    KAFKA_COMPRESSION_TYPE=None                                   | compression-type   | producer
                    PLAIN KAFKA_COMPRESSION_TYPE=zstd                             | compression-type   | zstd
                    PLAIN KAFKA_ZOOKEEPER_CONNECT=zk:2181 KAFKA_BROKER_ID=1       | node-id            | node-1
                    SASL THREE MLOG_CLUSTER_KEY=a-key-of-22-characters-or-more    | login              | required
                    SASL KAFKA_SASL_ENABLED_MECHANISMS=SCRAM-SHA-512              | plain-without-tls  | false
                    SASL KAFKA_AUTHORIZER_CLASS_NAME=org.apache.kafka.metadata.authorizer.StandardAuthorizer KAFKA_SUPER_USERS=User:a | acls | on
                    KAFKA_LISTENERS=SSL://:1 KAFKA_SSL_KEYSTORE_LOCATION=/k.jks KAFKA_SSL_TRUSTSTORE_LOCATION=/t.jks KAFKA_SSL_CLIENT_AUTH=required | insecure | false
                    SASL OPEN_ACLS                                                | allow-everyone-if-no-acl-found | true
                    SASL OPEN_ACLS                                                | login              | required
                    PLAIN OPEN_ACLS                                               | login              | optional
                    PLAIN OPEN_ACLS KAFKA_CONTROLLER_QUORUM_VOTERS=1@a:9093       | bind-addr          | 127.0.0.1:9192
                    KAFKA_LOG_CLEANUP_POLICY=compact                              | cleanup-policy     | compact
                    KAFKA_LOG_CLEANUP_POLICY=                                     | cleanup-policy     | ''
                    KAFKA_CFG_LOG_CLEANUP_POLICY=""                               | cleanup-policy     | ''
                    KAFKA_MIN_INSYNC_REPLICAS=2                                   | min-insync-replicas | 2
                    KAFKA_MESSAGE_MAX_BYTES=104857600                             | max-message-bytes  | 104857600
                    KAFKA_OFFSETS_RETENTION_MINUTES=-1                            | offsets-retention-minutes | -1
                    KAFKA_PRODUCER_ID_EXPIRATION_MS=5000                          | producer-id-expiration-ms | 5000
                    KAFKA_LOG_MESSAGE_TIMESTAMP_DIFFERENCE_MAX_MS=7               | message-timestamp-before-max-ms | 7
                    KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR=1 KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR=2 | offsets-replicas | 2
                    KAFKA_ADVERTISED_HOST_NAME=b KAFKA_ADVERTISED_PORT=1          | advertised-listeners | PLAINTEXT://b:1
                    PLAIN KAFKA_ZOOKEEPER_SET_ACL=true KAFKA_LOG_CLEANER_ENABLE=TRUE | acls            | off
                    KAFKA_LISTENERS=SSL://:1 KAFKA_SSL_KEYSTORE_LOCATION=/all.jks KAFKA_LISTENER_NAME_SSL_SSL_KEYSTORE_LOCATION=/k.jks | tls-certificate | /k.jks
                    KAFKA_SASL_PASSWORD=of-an-application                         | login              | off
                    """)
    void variablesBecomeSettings(String variables, String setting, String value) {
        assertThat(new Container(root).setting(variables, setting)).isEqualTo(value);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    SASL KAFKA_SASL_ENABLED_MECHANISMS=PLAIN,GSSAPI               | options keyTab and principal
                    SASL KAFKA_SASL_ENABLED_MECHANISMS=AWS_MSK_IAM                | does not support AWS_MSK_IAM
                    SASL KAFKA_SASL_ENABLED_MECHANISMS=OAUTHBEARER                | JWKS_ENDPOINT_URL
                    PLAIN KAFKA_SSL_CIPHER_SUITES=x                               | KAFKA_SSL_CIPHER_SUITES
                    PLAIN KAFKA_PRINCIPAL_BUILDER_CLASS=x                         | KAFKA_PRINCIPAL_BUILDER_CLASS
                    PLAIN KAFKA_LISTENER_NAME_A_SSL_CLIENT_AUTH=required          | KAFKA_LISTENER_NAME_A_SSL_CLIENT_AUTH
                    PLAIN KAFKA_AUTHORIZER_CLASS_NAME=com.example.Own             | standard ACLs
                    PLAIN THREE OPEN_ACLS                                         | MLOG_CLUSTER_KEY
                    PLAIN KAFKA_LOG_CLEANER_ENABLE=false                          | always compacts
                    PLAIN KAFKA_CREATE_TOPIC_POLICY_CLASS_NAME=x                  | no plugins
                    PLAIN KAFKA_CONFIG_PROVIDERS=file                             | placeholders
                    PLAIN KAFKA_MAX_CONNECTIONS_PER_IP_OVERRIDES=a:5,b:0          | cannot block
                    PLAIN KAFKA_GROUP_SHARE_DELIVERY_COUNT_LIMIT=10               | share.delivery.count.limit
                    PLAIN KAFKA_TRANSACTION_STATE_LOG_MIN_ISR=3                   | majority
                    PLAIN KAFKA_REMOTE_LOG_STORAGE_SYSTEM_ENABLE=true             | MLOG_REMOTE_STORE
                    PLAIN KAFKA_SSL_ENABLED_PROTOCOLS=TLSv1.3                     | KAFKA_SSL_ENABLED_PROTOCOLS
                    KAFKA_AUTHORIZER_CLASS_NAME=com.example.Own                   | standard ACLs
                    KAFKA_LISTENERS=SASL_SSL://:1 KAFKA_LISTENER_NAME_SASL__SSL_SSL_CLIENT_AUTH=required | SASL__SSL_SSL_CLIENT_AUTH
                    KAFKA_PROCESS_ROLES=controller                                | KAFKA_PROCESS_ROLES: broker,controller
                    KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://b:1 KAFKA_ZOOKEEPER_CONNECT=zk KAFKA_BROKER_ID=2 | KAFKA_CONTROLLER_QUORUM_VOTERS: 2@b:9192,
                    SASL KAFKA_SASL_JAAS_CONFIG=user_a=one KAFKA_LISTENER_NAME_A_PLAIN_SASL_JAAS_CONFIG=user_a=two | two passwords
                    KAFKA_LISTENERS=OUTSIDE://:1                                  | must map the listener OUTSIDE
                    KAFKA_LISTENERS=localhost:1                                   | NAME://HOST:PORT
                    SASL THREE                                                    | MLOG_CLUSTER_KEY
                    KAFKA_PROCESS_ROLES=controller                                | no dedicated controllers
                    PLAIN KAFKA_ZOOKEEPER_CONNECT=zk:2181 KAFKA_BROKER_ID=2       | cannot find the other brokers
                    KAFKA_LOG_RETENTION_HOURS=1d                                  | is not a whole number
                    """)
    void whatCannotBeTranslatedStopsTheStart(String variables, String message) {
        assertThatThrownBy(() -> translate(variables))
                .isInstanceOf(ConfigRefusedException.class)
                .hasMessageContaining(message);
    }

    @Test
    void anInvalidValueIsReportedUnderKafkasName() {
        assertThatThrownBy(() -> translate("KAFKA_NUM_PARTITIONS=many"))
                .hasMessageContaining("from the environment variable KAFKA_NUM_PARTITIONS");
    }

    @Test
    void aMountedPropertiesFileAppliesUnlessAVariableOverridesIt() throws IOException {
        Container container = new Container(root);
        container.write(
                "mnt/shared/config/server.properties",
                "\uFEFFlog.retention.hours = 2 \r\n# a comment\r\nnum.partitions: 4\r\n");

        assertThat(container.setting("PLAIN", "retention-ms")).isEqualTo("7200000");
        assertThat(container.setting("KAFKA_NUM_PARTITIONS=5", "default-partitions"))
                .isEqualTo("5");
    }

    @Test
    void anUnsupportedLineOfAPropertiesFileStopsTheStart() throws IOException {
        Path file = new Container(root).write("own.properties", "ssl.cipher.suites=x");

        assertThatThrownBy(() -> translate("PLAIN MLOG_KAFKA_PROPERTIES=" + file))
                .hasMessageStartingWith("ssl.cipher.suites in " + file + " cannot be translated");
    }

    @Test
    void aVolumeWithKafkasDataStopsTheStart() throws IOException {
        Path volume = Files.createDirectories(root.resolve("var/lib/kafka/data"));
        Files.writeString(volume.resolve("meta.properties"), "node.id=1");

        assertThatThrownBy(() -> translate("PLAIN"))
                .hasMessageContainingAll(volume.toString(), "data of Apache Kafka");
    }

    @Test
    void usersComeFromTheServerSectionOfAJaasFileAndBrokersShareAKey() throws IOException {
        Path file =
                Files.writeString(
                        root.resolve("jaas.conf"),
                        """
                        Client { org.apache.zookeeper.server.auth.DigestLoginModule required password="zk" user_zk="zk"; };
                        KafkaServer {
                          org.apache.kafka.common.security.plain.PlainLoginModule required // user_old="gone"
                          username="admin" password="admin-secret"
                          user_admin="admin-secret" user_alice = "a};b";
                        };
                        """
                                .replace("\n", "\r\n"));
        String variables = "SASL THREE KAFKA_OPTS=-Djava.security.auth.login.config=" + file;

        assertThat(config(variables).security().users())
                .isEqualTo(
                        Map.of("admin", new Secret("admin-secret"), "alice", new Secret("a};b")));
        assertThat(config(variables).node().clusterKeys())
                .hasSize(1)
                .isEqualTo(config(variables + " KAFKA_NODE_ID=3").node().clusterKeys());
    }

    @Test
    void confluentsSecretFilesNameTheKeystoreAndItsPassword() throws IOException {
        Path secrets = Files.createDirectories(root.resolve("etc/kafka/secrets"));
        Files.writeString(secrets.resolve("creds"), "changeit\n");

        var tls =
                config(
                                "KAFKA_LISTENERS=SSL://:1 KAFKA_SSL_KEYSTORE_FILENAME=k.jks KAFKA_SSL_KEYSTORE_CREDENTIALS=creds")
                        .security()
                        .tls()
                        .orElseThrow();

        assertThat(tls.certificate().path()).isEqualTo(secrets.resolve("k.jks"));
        assertThat(tls.keyPassword().text()).isEqualTo("changeit");
    }

    private BrokerConfig config(String variables) {
        return translate(variables).config();
    }

    private KafkaTranslation.Result translate(String variables) {
        return new Container(root).translate(variables);
    }
}
