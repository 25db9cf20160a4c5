package io.mlog.config;

import io.mlog.services.topics.ConfigEntry;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The read-only broker configs that Kafka's tools expect and that no single setting provides. */
final class DerivedConfigs {
    private DerivedConfigs() {}

    static List<ConfigEntry> of(int brokerId, BrokerConfig config, List<BoundListener> bound) {
        Map<String, BoundListener> listeners = byKafkaName(bound);
        SettingValues values = config.settings();
        return List.of(
                entry("broker.id", brokerId, ConfigEntry.Type.INT, "The ID of this broker."),
                entry("node.id", brokerId, ConfigEntry.Type.INT, "The ID of this broker."),
                entry(
                        "process.roles",
                        "broker,controller",
                        ConfigEntry.Type.LIST,
                        "Every broker can be the controller."),
                listeners(
                        "listeners",
                        listeners,
                        each -> "//" + each.address(),
                        values.sourceOf(Settings.LISTENERS),
                        "The named listeners, followed by the client port."),
                listeners(
                        "advertised.listeners",
                        listeners,
                        each -> "//" + each.advertised(),
                        values.sourceOf(Settings.ADVERTISED_LISTENERS),
                        "The advertised address of each listener."),
                listeners(
                        "listener.security.protocol.map",
                        listeners,
                        each -> each.protocol().name(),
                        values.sourceOf(SecuritySettings.LISTENER_PROTOCOLS),
                        "The security protocol of each listener."),
                entry(
                        "inter.broker.listener.name",
                        List.copyOf(listeners.keySet()).getLast(),
                        ConfigEntry.Type.STRING,
                        "Brokers connect to each other's client port."),
                entry(
                        "remote.log.storage.system.enable",
                        values.find(RemoteSettings.STORE).isPresent(),
                        ConfigEntry.Type.BOOLEAN,
                        "Whether the setting remote-store is set."),
                hours("log.retention.hours", values, Settings.RETENTION_MS),
                hours("log.roll.hours", values, Settings.SEGMENT_MS));
    }

    /** The client port is named after its protocol, unless a named listener has that name. */
    private static Map<String, BoundListener> byKafkaName(List<BoundListener> bound) {
        Map<String, BoundListener> named = new LinkedHashMap<>();
        for (BoundListener listener : bound) {
            if (listener.isClientPort()) {
                String protocol = listener.protocol().name();
                named.put(named.containsKey(protocol) ? "RPC_PORT" : protocol, listener);
            } else if (!listener.isGossipPort()) {
                named.put(listener.name(), listener);
            }
        }
        return named;
    }

    private static ConfigEntry listeners(
            String name,
            Map<String, BoundListener> listeners,
            Function<BoundListener, String> value,
            SettingValues.Source source,
            String documentation) {
        return new ConfigEntry(
                name,
                listeners.entrySet().stream()
                        .map(each -> each.getKey() + ":" + value.apply(each.getValue()))
                        .collect(Collectors.joining(",")),
                BrokerConfigs.source(source),
                true,
                ConfigEntry.Type.STRING,
                documentation);
    }

    private static ConfigEntry hours(String name, SettingValues values, Setting<Long> setting) {
        long ms = values.of(setting);
        long hours = ms < 0 ? -1 : Math.min(Integer.MAX_VALUE, TimeUnit.MILLISECONDS.toHours(ms));
        return entry(
                name,
                hours,
                ConfigEntry.Type.INT,
                "The setting " + setting.name() + " in whole hours.");
    }

    private static ConfigEntry entry(
            String name, Object value, ConfigEntry.Type type, String documentation) {
        return new ConfigEntry(
                name, value.toString(), ConfigEntry.Source.DEFAULT, true, type, documentation);
    }
}
