package io.mlog.cli.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.config.BrokerConfig;
import io.mlog.config.Settings;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Where a container stores its data, and what existing data changes in the translation. */
final class ImageDirectoryTest {
    private static final String BITNAMI = "KAFKA_CFG_NODE_ID=0 KAFKA_CFG_LISTENERS=PLAINTEXT://:1";

    private Container container;

    @BeforeEach
    void create(@TempDir Path root) {
        container = new Container(root);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    /bitnami                 | PLAIN                          | bitnami/kafka/data
                    /bitnami/kafka           | PLAIN                          | bitnami/kafka/data
                    /var/lib/kafka           | PLAIN                          | var/lib/kafka/data
                    /var/lib/kafka/data      | PLAIN                          | var/lib/kafka/data
                    /tmp/kraft-combined-logs | PLAIN                          | tmp/kraft-combined-logs
                    /tmp                     | PLAIN                          | var/lib/mlog
                    /bitnami:ro              | PLAIN                          | var/lib/mlog
                    /bitnami/kafka/config    | PLAIN                          | var/lib/mlog
                    /bitnami                 | MLOG_DATA_DIR=~/own            | own
                    /bitnami                 | KAFKA_CFG_LOG_DIRS=~/bitnami/x | bitnami/x
                    /var/lib/kafka/data      | KAFKA_LOG_DIRS=~/tmp/logs      | var/lib/kafka/data
                    /other                   | KAFKA_LOG_DIRS=~/tmp/logs      | var/lib/mlog
                    /other                   | KAFKA_LOG_DIRS=~/other/a,~/b   | other/a
                    /other                   | KAFKA_CFG_LOG_DIRS=~/tmp/logs  | var/lib/mlog
                    """)
    void theDataGoesIntoTheVolumeAndIsFoundThereAgain(
            String volume, String variables, String directory) throws IOException {
        container.mount(volume);

        assertThat(start(variables).storage().dataDir()).isEqualTo(path(directory));

        BrokerConfig restarted = start(variables);
        assertThat(restarted.storage().dataDir()).isEqualTo(path(directory));
        assertThat(restarted.settings().ignored()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"raft/log", "orders-0/partition.metadata"})
    void existingDataWinsOverANewlyRecognizedVolume(String file) throws IOException {
        container.write("var/lib/mlog/" + file, "");
        container.mount("/bitnami");
        container.write("bitnami/kafka/data/meta.properties", "");

        BrokerConfig config = start("PLAIN");

        assertThat(config.storage().dataDir()).isEqualTo(path("var/lib/mlog"));
        assertThat(config.settings().ignored())
                .singleElement()
                .asString()
                .contains(path("bitnami/kafka/data") + " is not used");
    }

    @Test
    void existingDataOutsideTheVolumesIsStillUsed() throws IOException {
        container.mount();
        container.write("tmp/logs/raft/log", "");

        assertThat(start("KAFKA_LOG_DIRS=~/tmp/logs").storage().dataDir())
                .isEqualTo(path("tmp/logs"));
    }

    @Test
    void aVolumeThatIsAddedLaterDoesNotHideTheData() throws IOException {
        container.mount();
        start("KAFKA_LOG_DIRS=~/tmp/logs");
        container.mount("/tmp/logs");

        BrokerConfig config = start("KAFKA_LOG_DIRS=~/tmp/logs");

        assertThat(config.storage().dataDir()).isEqualTo(path("var/lib/mlog"));
        assertThat(config.settings().ignored()).singleElement().asString().contains("is not used");
    }

    @Test
    void noFindingAdvisesMovingDataOntoOtherData() throws IOException {
        container.mount("/bitnami");
        container.write("var/lib/mlog/raft/log", "");
        container.write("bitnami/kafka/data/raft/log", "");

        assertThat(start("PLAIN").settings().ignored())
                .singleElement()
                .asString()
                .contains("Both directories have data")
                .doesNotContain("move the data");
    }

    @Test
    void noFindingAdvisesMovingDataOutOfTheVolumes() throws IOException {
        container.mount();
        container.write("var/lib/mlog/raft/log", "");

        BrokerConfig config = start("KAFKA_CFG_LOG_DIRS=~/tmp/logs MLOG_ALL_KAFKA_VARIABLES=true");

        assertThat(config.settings().ignored()).isEmpty();
    }

    @Test
    void kafkasDataInBitnamisVolumeStopsANewBroker() throws IOException {
        container.write("bitnami/kafka/data/meta.properties", "");

        assertThatThrownBy(() -> start(BITNAMI)).hasMessageContaining("data of Apache Kafka");
    }

    @Test
    void theFilesOfARejectedStartAreNoData() throws IOException {
        container.write("var/lib/mlog/identity", "");
        container.mount("/bitnami");

        assertThat(start(BITNAMI).storage().dataDir()).isEqualTo(path("bitnami/kafka/data"));
        assertThat(start(BITNAMI).node().nodeId()).isEqualTo("node-0");
    }

    @ParameterizedTest
    @CsvSource({
        "KAFKA_CFG_LOG_RETENTION_MS, 1",
        "KAFKA_CFG_NUM_PARTITIONS, many",
        "KAFKA_CFG_NODE_ID, 0",
        "ALLOW_PLAINTEXT_LISTENER, yes",
        "KAFKA_CFG_LISTENERS, PLAINTEXT://:1",
        "KAFKA_CFG_LOG_DIRS, /elsewhere",
        "KAFKA_CFG_PROCESS_ROLES, controller",
        "KAFKA_AUTHORIZER_CLASS_NAME, com.example.Own",
        "KAFKA_ADVERTISED_HOST_NAME, b",
        "KAFKA_LISTENER_NAME_A_SCRAM-SHA-256_SASL_JAAS_CONFIG, password=x",
        "KAFKA_PRODUCER_ID_EXPIRATION_MS, 1",
        "KAFKA_LOG_CLEANER_ENABLE, false"
    })
    void afterAnUpgradeAFormerlyIgnoredVariableStopsTheStart(String name, String value)
            throws IOException {
        container.write("var/lib/mlog/raft/log", "");

        assertThatThrownBy(() -> start(name + "=" + value)).hasMessageContaining(name);
    }

    @Test
    void afterAnUpgradeAMountedFileStopsTheStart() throws IOException {
        container.write("own/raft/log", "");
        Path file = container.write("mnt/shared/config/server.properties", "\0");

        assertThatThrownBy(() -> container.translate("", "--data-dir", path("own").toString()))
                .hasMessageContainingAll(file.toString(), "MLOG_ALL_KAFKA_VARIABLES=true");
    }

    @Test
    void anOperatorCanAcceptAllVariablesAndTheNodeKeepsItsIdAndData() throws IOException {
        container.write("var/lib/mlog/raft/log", "");

        BrokerConfig config =
                start(BITNAMI + " KAFKA_CFG_LOG_DIRS=~/new MLOG_ALL_KAFKA_VARIABLES=true");

        assertThat(config.settings().textOf(Settings.LISTENERS)).contains("PLAINTEXT://:1");
        assertThat(config.node().nodeId()).isEqualTo("node-1");
        assertThat(config.storage().dataDir()).isEqualTo(path("var/lib/mlog"));
    }

    @Test
    void aPlaceholderPasswordIsNoClusterKeyEvenAfterAnUpgrade() throws IOException {
        String variables = "SASL THREE KAFKA_SASL_JAAS_CONFIG=password=_";
        assertThatThrownBy(() -> start(variables)).hasMessageContaining("MLOG_CLUSTER_KEY");

        container.write("var/lib/mlog/raft/log", "");

        assertThatThrownBy(() -> start(variables)).hasMessageContaining("MLOG_CLUSTER_KEY");
    }

    /** Leaves the files that a broker's start leaves. */
    private BrokerConfig start(String variables) throws IOException {
        KafkaTranslation.Result read = container.translate(variables);
        read.directory().orElseThrow().markIfNew();
        container.write(read.config().storage().dataDir() + "/raft/log", "");
        return read.config();
    }

    private Path path(String name) {
        return container.root().resolve(name);
    }
}
