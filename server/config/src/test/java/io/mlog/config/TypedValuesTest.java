package io.mlog.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Values as people and other programs write them: understood, or refused with the cause. */
final class TypedValuesTest {
    @TempDir Path folder;

    @ParameterizedTest
    @ValueSource(
            strings = {"\"/var/lib/x y\"", "'/var/lib/x y'", "/var/lib/x y", " \"/var/lib/x y\" "})
    void quotesAroundAValueAreNoPartOfItWhereverItIsGiven(String typed) throws IOException {
        Path meant = Path.of("/var/lib/x y");
        assertThat(dataDir(List.of(), Map.of("MLOG_DATA_DIR", typed))).isEqualTo(meant);
        assertThat(dataDir(List.of("--data-dir=" + typed.strip()), Map.of())).isEqualTo(meant);
        Path file = Files.writeString(folder.resolve("mlog.conf"), "data-dir = " + typed + "\n");
        assertThat(dataDir(List.of(), Map.of("MLOG_CONFIG", "'" + file + "'"))).isEqualTo(meant);
    }

    @Test
    void eachOfSeveralValuesMayHaveItsQuotes() {
        for (String typed : List.of("\"a:1,b:2\"", "\"a:1\",\"b:2\"", "a:1, 'b:2'")) {
            assertThat(read(Map.of("MLOG_PEER", typed)).node().peers())
                    .extracting(Object::toString)
                    .containsExactly("a:1", "b:2");
        }
    }

    @Test
    void quotesOfASecretStayAndAreToldBecauseOtherNodesMayHaveThem() {
        String key = "\"a-key-of-more-than-22-characters\"";
        BrokerConfig config = read(Map.of("MLOG_CLUSTER_KEY", key));
        assertThat(config.node().clusterKeys()).containsExactly(new Secret(key));
        assertThat(config.settings().warnings())
                .singleElement()
                .asString()
                .contains("cluster-key", "MLOG_CLUSTER_KEY", "quotes")
                .doesNotContain("a-key");
    }

    /** Else the broker would start empty beside the records that it wrote before. */
    @Test
    void aDirectoryWithTheQuotesInItsNameIsNotPassedOver() throws IOException {
        Path inQuotes = Files.createDirectories(Path.of("'target/quoted'"));
        try {
            assertThatThrownBy(() -> read(Map.of("MLOG_DATA_DIR", "'target/quoted'")))
                    .isInstanceOf(ConfigRefusedException.class)
                    .hasMessageContainingAll(
                            inQuotes.toAbsolutePath().toString(),
                            "move its contents to target/quoted");
            assertThat(dataDir(List.of(), Map.of("MLOG_DATA_DIR", "target/quoted")))
                    .isEqualTo(Path.of("target/quoted"));
        } finally {
            Files.delete(inQuotes);
            Files.delete(inQuotes.getParent());
        }
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '`',
            textBlock =
                    """
                    "/var/lib/mlog,            a quote at one end only
                    /var/lib/mlog',            a quote at one end only
                    /var/lib/mlog # the volume, move it to a separate line
                    ~/mlog,                    use the full path
                    $HOME/mlog,                use the full path
                    /data/${NODE}/mlog,        use the full path
                    ``,                        must be the path of a directory
                    """)
    void aPathThatWouldNameAnotherDirectoryThanTheOneMeantIsRefused(String typed, String advice) {
        assertThatThrownBy(() -> read(Map.of("MLOG_DATA_DIR", typed)))
                .isInstanceOf(ConfigRefusedException.class)
                .hasMessageContainingAll("data-dir '" + typed + "'", "MLOG_DATA_DIR", advice);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/x/d1,/x/d2",
                "/x/d1, /x/d2",
                "d1,d2",
                "/x/d1:/x/d2",
                "/x/d1;/x/d2",
                "/x/d1 /x/d2"
            })
    void aListOfDataDirectoriesIsRejected(String typed) {
        assertThatThrownBy(() -> read(Map.of("MLOG_DATA_DIR", typed)))
                .isInstanceOf(ConfigRefusedException.class)
                .hasMessageContainingAll(typed, "one data directory");
    }

    @Test
    void anExistingDataDirectoryMayLookLikeAList() throws IOException {
        Path existing = Files.createDirectories(folder.resolve("d1:/d2"));

        assertThat(read(Map.of("MLOG_DATA_DIR", existing.toString())).storage().dataDir())
                .isEqualTo(existing);
    }

    @Test
    void emptyVariablesAndEntriesCountAsNotGiven() throws IOException {
        Path file =
                Files.writeString(folder.resolve("mlog.conf"), "rack=\nnode-id=\nrpc-port=9194\n");
        BrokerConfig config =
                read(
                        Map.of(
                                "MLOG_CONFIG", file.toString(),
                                "MLOG_RACK", "",
                                "MLOG_PEER", " ",
                                "MLOG_RPC_PORT", ""));
        assertThat(config.node().rack()).isEmpty();
        assertThat(config.node().peers()).isEmpty();
        assertThat(config.node().nodeId()).isEqualTo("node-1");
        assertThat(config.network().clientAddress().port()).isEqualTo(9194);
        assertThat(read(Map.of("MLOG_CONFIG", "")).node().nodeId()).isEqualTo("node-1");
    }

    /** Without a key gossip is open to everyone: nobody should come to that by an empty text. */
    @Test
    void anEmptyKeyIsRefused() {
        assertThatThrownBy(() -> read(Map.of("MLOG_CLUSTER_KEY", "")))
                .hasMessageContaining("cluster-key (secret)");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "PLAINTEXT://log1:9094",
                "plaintext://log1:9094",
                "tcp://log1:9094",
                "http://log1:9094/",
                "log1:9094"
            })
    void addressesMayHaveTheSchemeOfAPlainConnection(String typed) {
        assertThat(
                        read(Map.of("MLOG_ADVERTISE_CLIENT_ADDR", typed))
                                .network()
                                .advertisedClientAddress())
                .map(Object::toString)
                .contains("log1:9094");
    }

    @ParameterizedTest
    @CsvSource({
        "SSL://log1:9094, TLS and authentication are configured with separate settings: use log1:9094",
        "SASL_PLAINTEXT://log1:9094, TLS and authentication are configured with separate settings: use log1:9094",
        "0.0.0.0:9094, use this broker's host name or IP address",
        "PLAINTEXT://0.0.0.0:9094, use this broker's host name or IP address",
        "[::]:9094, use this broker's host name or IP address",
        "log1/x:9094, must be HOST:PORT",
        "log1:9094:9094, must be HOST:PORT"
    })
    void anAddressThatNoClientCouldUseIsRefused(String typed, String advice) {
        assertThatThrownBy(() -> read(Map.of("MLOG_ADVERTISE_CLIENT_ADDR", typed)))
                .isInstanceOf(ConfigRefusedException.class)
                .hasMessageContainingAll("advertise-client-addr '" + typed + "'", advice);
    }

    @Test
    void anAdvertisedHostIsOneThatOthersReach() {
        assertThatThrownBy(() -> read(Map.of("MLOG_ADVERTISE_ADDR", "0.0.0.0")))
                .hasMessageContainingAll("advertise-addr '0.0.0.0'", "bind-addr");
        assertThatThrownBy(() -> read(Map.of("MLOG_ADVERTISE_ADDR", "log1:9094")))
                .hasMessageContaining("without a port");
        for (String typed : List.of("::1", "[::1]")) {
            assertThat(read(Map.of("MLOG_ADVERTISE_ADDR", typed)).node().advertisedHost())
                    .contains("::1");
        }
    }

    /** Kubernetes sets these in every pod beside a service; the pod's own values replace them. */
    @Test
    void whatKubernetesSetsForAServiceIsNoSetting() {
        BrokerConfig config =
                read(
                        Map.of(
                                "MLOG_RPC_PORT", "tcp://10.0.0.1:9094",
                                "MLOG_RPC_SERVICE_HOST", "10.0.0.1",
                                "MLOG_RPC_PORT_9094_TCP_ADDR", "10.0.0.1",
                                "MLOG_PORT", "tcp://10.0.0.2:9094",
                                "MLOG_SERVICE_PORT", "9094",
                                "MLOG_SERVICE_PORT_RPC", "9094",
                                "MLOG_PORT_9094_TCP", "tcp://10.0.0.2:9094"));
        assertThat(config.network().clientAddress().port()).isEqualTo(9094);
        assertThat(config.settings().warnings())
                .singleElement()
                .asString()
                .contains("MLOG_RPC_PORT", "tcp://10.0.0.1:9094", "enableServiceLinks: false");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "ISO-8859-1", "windows-1252"})
    void commentsOfTheFileMayBeInAnyEncodingAndAMarkMayStandBeforeThem(String charset)
            throws IOException {
        byte[] text = "# für alle\r\nnode-id=n7\r\n".getBytes(Charset.forName(charset));
        Path plain = Files.write(folder.resolve("plain.conf"), text);
        assertThat(read(Map.of("MLOG_CONFIG", plain.toString())).node().nodeId()).isEqualTo("n7");

        Path marked =
                Files.write(
                        folder.resolve("marked.conf"),
                        new byte[] {(byte) 0xEF, (byte) 0xBB, (byte) 0xBF});
        Files.write(
                marked,
                "node-id=n8".getBytes(StandardCharsets.UTF_8),
                java.nio.file.StandardOpenOption.APPEND);
        assertThat(read(Map.of("MLOG_CONFIG", marked.toString())).node().nodeId()).isEqualTo("n8");
    }

    @Test
    void aValueInAnotherEncodingIsRefusedByItsLine() throws IOException {
        Path latin =
                Files.write(
                        folder.resolve("latin.conf"),
                        "# für\ndata-dir=/srv/für\n".getBytes(StandardCharsets.ISO_8859_1));
        assertThatThrownBy(() -> read(Map.of("MLOG_CONFIG", latin.toString())))
                .hasMessage("line 2 of " + latin + " is not in UTF-8: save the file as UTF-8");
    }

    @Test
    void aFileInUtf16IsReadByItsMark() throws IOException {
        Path wide =
                Files.writeString(
                        folder.resolve("wide.conf"),
                        "\uFEFFnode-id=a\r\n",
                        StandardCharsets.UTF_16LE);

        assertThat(read(Map.of("MLOG_CONFIG", wide.toString())).node().nodeId()).isEqualTo("a");
    }

    private static Path dataDir(List<String> words, Map<String, String> environment) {
        return BrokerConfig.read(words, environment).storage().dataDir();
    }

    private static BrokerConfig read(Map<String, String> environment) {
        return BrokerConfig.read(List.of(), environment);
    }
}
