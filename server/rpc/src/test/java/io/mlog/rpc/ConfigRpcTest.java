package io.mlog.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.image.ConfigOwner;
import io.mlog.model.ErrorCode;
import io.mlog.protocol.AlterConfigs;
import io.mlog.protocol.DescribeConfigs;
import io.mlog.protocol.ErrorResponse;
import io.mlog.protocol.RpcResponse;
import io.mlog.services.topics.ConfigEntry;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ConfigRpcTest {
    private RpcFixture rpc;

    @BeforeEach
    void start() throws Exception {
        rpc = RpcFixture.serving();
        rpc.broker.configs.described.put(
                ConfigOwner.Kind.GROUP,
                List.of(entry("consumer.session.timeout.ms", ConfigEntry.Source.GROUP, false)));
        rpc.broker.configs.described.put(
                ConfigOwner.Kind.BROKER,
                List.of(
                        entry("retention-ms", ConfigEntry.Source.ALL_BROKERS, false),
                        entry("log.retention.ms", ConfigEntry.Source.ALL_BROKERS, false),
                        entry("rpc-port", ConfigEntry.Source.BROKER, true)));
    }

    private static ConfigEntry entry(String name, ConfigEntry.Source source, boolean readOnly) {
        return new ConfigEntry(name, "5", source, readOnly, ConfigEntry.Type.LONG, "meaning");
    }

    @AfterEach
    void stop() throws Exception {
        rpc.close();
    }

    private RpcResponse alter(
            Optional<String> node, Optional<String> group, String name, Optional<String> value)
            throws Exception {
        return rpc.call(new AlterConfigs.Request(node, group, Map.of(name, value)));
    }

    @Test
    void settingsAreToldUnderMlogsNames() throws Exception {
        DescribeConfigs.Response told =
                (DescribeConfigs.Response) rpc.call(new DescribeConfigs.Request(Optional.empty()));

        assertThat(told.node()).isEqualTo("node-1");
        assertThat(told.configs())
                .containsExactly(
                        new DescribeConfigs.Config(
                                "retention-ms", Optional.of("5"), "cluster", true, "meaning"),
                        new DescribeConfigs.Config(
                                "rpc-port", Optional.of("5"), "start", false, "meaning"));
        told =
                (DescribeConfigs.Response)
                        rpc.call(new DescribeConfigs.Request(Optional.of("billing")));
        assertThat(told.configs())
                .extracting(DescribeConfigs.Config::source)
                .containsExactly("group");
    }

    @Test
    void changesAreForAllNodesForOneOrForAGroup() throws Exception {
        Optional<String> none = Optional.empty();
        alter(none, none, "retention-ms", Optional.of("7"));
        alter(Optional.of("node-2"), none, "retention-ms", none);
        alter(none, Optional.of("billing"), "consumer.session.timeout.ms", Optional.of("9"));

        assertThat(rpc.broker.configs.changes)
                .containsExactly(
                        "BROKER '' SET retention-ms=7",
                        "BROKER '2' DELETE retention-ms=null",
                        "GROUP 'billing' SET consumer.session.timeout.ms=9");
    }

    @Test
    void typingErrorsAreRefused() throws Exception {
        Optional<String> none = Optional.empty();
        refused(alter(Optional.of("node-9"), none, "retention-ms", none), "[node-1, node-2]");
        refused(alter(none, none, "retentoin-ms", none), "'retentoin-ms'");
        refused(
                alter(Optional.of("node-1"), Optional.of("g"), "a", none),
                "cannot be used together");
        refused(rpc.call(new AlterConfigs.Request(none, none, Map.of())), "nothing to alter");
        assertThat(rpc.broker.configs.changes).isEmpty();
    }

    private static void refused(RpcResponse response, String word) {
        assertThat(response)
                .isInstanceOfSatisfying(
                        ErrorResponse.class,
                        error -> {
                            assertThat(error.code()).isEqualTo(ErrorCode.INVALID_REQUEST);
                            assertThat(error.message()).contains(word);
                        });
    }
}
