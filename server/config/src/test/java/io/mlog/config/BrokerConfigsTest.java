package io.mlog.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.core.access.AccessImage;
import io.mlog.core.metadata.image.ConfigOwner;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.model.ErrorCode;
import io.mlog.model.HostPort;
import io.mlog.model.MlogException;
import io.mlog.services.cluster.AdvertisedAddresses;
import io.mlog.services.text.Unit;
import io.mlog.services.topics.ConfigEntry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The settings of broker 7 as its clients see them. */
class BrokerConfigsTest {
    private static final HostPort ADDRESS = HostPort.parse("127.0.0.1:9094");
    private static final List<BoundListener> LISTENERS =
            List.of(
                    new BoundListener(
                            AdvertisedAddresses.CLIENT_PORT,
                            ADDRESS,
                            ADDRESS,
                            ListenerProtocol.PLAINTEXT));

    private final Map<ConfigOwner, Map<String, String>> stored = new HashMap<>();

    private LiveConfig live(String... flags) {
        LiveConfig live = new LiveConfig(BrokerConfig.ofFlags(flags));
        follow(live);
        return live;
    }

    private void follow(LiveConfig live) {
        live.follow(
                new MetadataImage(
                        1,
                        1,
                        6,
                        "c",
                        Map.of(),
                        Map.of(),
                        Map.of(),
                        1,
                        0,
                        stored,
                        AccessImage.EMPTY),
                7);
    }

    private Map<String, ConfigEntry> entries(LiveConfig live) {
        return new BrokerConfigs(7, live, LISTENERS)
                        .inForce(
                                stored.getOrDefault(ConfigOwner.broker(7), Map.of()),
                                stored.getOrDefault(ConfigOwner.ALL_BROKERS, Map.of()),
                                3)
                        .stream()
                        .collect(Collectors.toMap(ConfigEntry::name, each -> each));
    }

    private Map<String, String> told(LiveConfig live) {
        return entries(live).values().stream()
                .collect(
                        Collectors.toMap(
                                ConfigEntry::name, each -> each.value() + " " + each.source()));
    }

    @Test
    void unitsAreNeitherStoredNorReturned() {
        LiveConfig live = live("--segment-bytes=64MiB");
        BrokerConfigs configs = new BrokerConfigs(7, live, LISTENERS);

        assertThat(told(live)).containsEntry("log.segment.bytes", "67108864 BROKER");
        assertThat(BrokerConfig.ofFlags("--delete-retention-ms=2d").settings().stored())
                .containsEntry("delete-retention-ms", "172800000");
        assertThat(configs.checked(ConfigOwner.ALL_BROKERS, "log.retention.ms", "1h"))
                .isEqualTo("3600000");
        refused(
                configs,
                "follower.replication.throttled.rate",
                "0MB",
                ErrorCode.INVALID_CONFIG,
                "for no limit");
        refused(configs, "segment-bytes", "1TB", ErrorCode.INVALID_CONFIG, "'1TB'");
    }

    @Test
    void commandsDeriveTheUnitOfEverySettingFromItsName() {
        for (Setting<?> setting : Settings.all()) {
            assertThat(Unit.of(setting.name()))
                    .as(setting.name())
                    .isEqualTo(Unit.of(setting.kind().unit()));
        }
    }

    @Test
    void whatOperatorsAndConnectorsAskForHasKafkasNames() {
        assertThat(told(live("--retention-ms=5000", "--auto-create-topics=false")))
                .containsEntry("auto.create.topics.enable", "false BROKER")
                .containsEntry("num.partitions", "1 DEFAULT")
                .containsEntry("default.replication.factor", "3 DEFAULT")
                .containsEntry("min.insync.replicas", "2 DEFAULT")
                .containsEntry("message.max.bytes", "1048588 DEFAULT")
                .containsEntry("delete.topic.enable", "true DEFAULT")
                .containsEntry("offsets.retention.minutes", "2147483647 DEFAULT")
                .containsEntry("follower.replication.throttled.rate", Long.MAX_VALUE + " DEFAULT")
                .containsEntry("log.retention.ms", "5000 BROKER");
    }

    /** Kafka's order: this broker, all brokers, what it was started with, the default. */
    @Test
    void whatWasStoredWinsOverTheFlag() {
        stored.put(ConfigOwner.ALL_BROKERS, Map.of("retention-ms", "2", "segment-ms", "9"));
        stored.put(ConfigOwner.broker(7), Map.of("retention-ms", "1"));
        stored.put(ConfigOwner.broker(8), Map.of("segment-ms", "8"));
        LiveConfig live = live("--retention-ms=3", "--segment-ms=4");

        assertThat(live.now().topics().retentionMs()).isEqualTo(1);
        assertThat(live.now().topics().segmentMs()).isEqualTo(9);
        ConfigEntry retention = Objects.requireNonNull(entries(live).get("log.retention.ms"));
        assertThat(retention.value()).isEqualTo("1");
        assertThat(retention.source()).isEqualTo(ConfigEntry.Source.THIS_BROKER);
        assertThat(retention.readOnly()).isFalse();
        assertThat(retention.fallbacks())
                .containsExactly(
                        new ConfigEntry.Fallback("2", ConfigEntry.Source.ALL_BROKERS),
                        new ConfigEntry.Fallback("3", ConfigEntry.Source.BROKER),
                        new ConfigEntry.Fallback("-1", ConfigEntry.Source.DEFAULT));
        assertThat(BrokerConfigs.setForAll(stored.get(ConfigOwner.ALL_BROKERS)))
                .extracting(each -> each.name() + "=" + each.value())
                .containsExactly(
                        "segment-ms=9", "log.roll.ms=9", "retention-ms=2", "log.retention.ms=2");
    }

    @Test
    void whoeverListensHearsOfAChangeAndOfTheWayBack() {
        LiveConfig live = live("--retention-ms=3");
        StringBuilder heard = new StringBuilder();
        live.listen(now -> heard.append(now.topics().retentionMs()).append(' '));
        follow(live);
        stored.put(ConfigOwner.ALL_BROKERS, Map.of("retention-ms", "2"));
        follow(live);
        stored.clear();
        follow(live);
        assertThat(heard).hasToString("3 2 3 ");
    }

    /** All brokers have it, and this one was started with a smaller frame. */
    @Test
    void aStoredValueThatDoesNotFitThisBrokerIsLeftOutAlone() {
        stored.put(
                ConfigOwner.ALL_BROKERS,
                Map.of(
                        "max-message-bytes",
                        "9000000",
                        "retention-ms",
                        "2",
                        "of-a-newer-build",
                        "1"));
        LiveConfig live = live("--max-frame-bytes=2000000");

        assertThat(live.now().topics().maxMessageBytes()).isEqualTo(1048588);
        assertThat(live.now().topics().retentionMs()).isEqualTo(2);
        assertThat(told(live)).containsEntry("message.max.bytes", "1048588 DEFAULT");
    }

    @Test
    void aValueIsCheckedBeforeItIsStored() {
        BrokerConfigs configs = new BrokerConfigs(7, live("--max-frame-bytes=2000000"), LISTENERS);
        assertThat(checked(configs, "log.retention.ms", "5")).isEqualTo("5");
        assertThat(checked(configs, "follower.replication.throttled.rate", "" + Long.MAX_VALUE))
                .isEqualTo("0");
        assertThat(checked(configs, "leader.replication.throttled.rate", "77")).isEqualTo("77");

        refused(configs, "retention-ms", "-2", ErrorCode.INVALID_CONFIG, "'-2'", "from -1");
        refused(configs, "max-message-bytes", "9000000", ErrorCode.INVALID_CONFIG, "2000000");
        refused(
                configs,
                "rpc-port",
                "1",
                ErrorCode.INVALID_REQUEST,
                "can only be set when the broker starts",
                "retention-ms");
        refused(
                configs,
                "log.dirs",
                "/x",
                ErrorCode.INVALID_REQUEST,
                "can only be set when the broker starts");
        refused(
                configs,
                "log.retention.hours",
                "1",
                ErrorCode.INVALID_REQUEST,
                "can only be set when the broker starts");
        refused(configs, "num.io.threads", "8", ErrorCode.INVALID_REQUEST, "no setting 'num.io");
    }

    /** A rate of 0 stops copying in Kafka, and is the setting's word for no limit. */
    @Test
    void aRateIsCheckedAsKafkasBrokersDo() {
        BrokerConfigs configs = new BrokerConfigs(7, live(), LISTENERS);
        refused(
                configs,
                "follower.replication.throttled.rate",
                "0",
                ErrorCode.INVALID_CONFIG,
                "'0'",
                "" + Long.MAX_VALUE);
        refused(
                configs,
                "leader.replication.throttled.rate",
                "fast",
                ErrorCode.INVALID_CONFIG,
                "'fast'",
                "a whole number from 0");
        refused(configs, "log.retention.ms", "", ErrorCode.INVALID_CONFIG, "''", "from -1");
    }

    /** Its frames may be larger than those of the broker that is asked. */
    @Test
    void aValueForAnotherBrokerNeedsNotFitThisOne() {
        BrokerConfigs configs = new BrokerConfigs(7, live("--max-frame-bytes=2000000"), LISTENERS);
        ConfigOwner other = ConfigOwner.broker(8);
        assertThat(configs.checked(other, "max-message-bytes", "9000000")).isEqualTo("9000000");
        assertThatThrownBy(() -> configs.checked(other, "max-message-bytes", "much"))
                .hasMessageContaining("'much'");
    }

    private static String checked(BrokerConfigs configs, String name, String value) {
        return configs.checked(ConfigOwner.broker(7), name, value);
    }

    private static void refused(
            BrokerConfigs configs, String name, String value, ErrorCode code, String... words) {
        assertThatThrownBy(() -> checked(configs, name, value))
                .isInstanceOfSatisfying(
                        MlogException.class,
                        refusal -> {
                            assertThat(refusal.code()).isEqualTo(code);
                            assertThat(refusal.reason()).contains(words);
                        });
    }
}
