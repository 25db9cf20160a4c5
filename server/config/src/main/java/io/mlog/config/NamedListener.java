package io.mlog.config;

import io.mlog.model.HostPort;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * A port for clients with its own advertised address and security.
 *
 * @param address where the broker listens; port 0 takes a free one
 * @param advertised an empty host stands for the broker's own, and port 0 for the bound port
 * @param protocol empty if the listener has the security of the client port
 */
public record NamedListener(
        String name,
        HostPort address,
        ListenerEntry advertised,
        Optional<ListenerProtocol> protocol) {
    private static final int MAX_LISTENERS = 16;

    /** The listeners of the settings, in their order. */
    static List<NamedListener> from(SettingValues values) {
        Map<String, ListenerEntry> bound = byName(values, Settings.LISTENERS);
        Map<String, ListenerEntry> advertised = byName(values, Settings.ADVERTISED_LISTENERS);
        if (bound.size() > MAX_LISTENERS) {
            throw new ConfigRefusedException(
                    "listeners has %d entries, but the limit is %d"
                            .formatted(bound.size(), MAX_LISTENERS));
        }
        for (String name : advertised.keySet()) {
            if (!bound.containsKey(name)) {
                throw new ConfigRefusedException(
                        "advertised-listeners has the listener %s, which is not in listeners: add %s://0.0.0.0:PORT to listeners"
                                .formatted(name, name));
            }
        }
        Map<String, ListenerProtocol> protocols = protocols(values);
        List<NamedListener> listeners = new ArrayList<>();
        for (ListenerEntry entry : bound.values()) {
            String name = entry.name();
            listeners.add(
                    new NamedListener(
                            name,
                            entry.address("0.0.0.0"),
                            advertised.getOrDefault(name, new ListenerEntry(name, "", 0)),
                            Optional.ofNullable(protocols.get(name))
                                    .or(() -> ListenerProtocol.named(name))));
        }
        return List.copyOf(listeners);
    }

    private static Map<String, ListenerEntry> byName(
            SettingValues values, Setting<List<ListenerEntry>> setting) {
        Map<String, ListenerEntry> entries = new LinkedHashMap<>();
        for (ListenerEntry entry : values.find(setting).orElse(List.of())) {
            if (entries.put(entry.name(), entry) != null) {
                throw twice(setting, entry.name());
            }
        }
        return entries;
    }

    private static Map<String, ListenerProtocol> protocols(SettingValues values) {
        Map<String, ListenerProtocol> protocols = new HashMap<>();
        for (String entry : values.find(SecuritySettings.LISTENER_PROTOCOLS).orElse(List.of())) {
            String[] parts = entry.toUpperCase(Locale.ROOT).split("\\s*:\\s*", 2);
            if (protocols.put(parts[0], ListenerProtocol.valueOf(parts[1])) != null) {
                throw twice(SecuritySettings.LISTENER_PROTOCOLS, parts[0]);
            }
        }
        return protocols;
    }

    private static ConfigRefusedException twice(Setting<?> setting, String name) {
        return new ConfigRefusedException(
                "%s has the listener %s twice: give each listener its own name"
                        .formatted(setting.name(), name));
    }

    /** Whether the two addresses cannot be bound at the same time. */
    public static boolean overlap(HostPort one, HostPort other) {
        return one.port() != 0
                && one.port() == other.port()
                && (one.host().equals(other.host())
                        || HostPort.isEveryAddress(one.host())
                        || HostPort.isEveryAddress(other.host())
                        || (isLocalhost(one) && isLocalhost(other)));
    }

    private static boolean isLocalhost(HostPort address) {
        return List.of("localhost", "127.0.0.1").contains(address.host());
    }

    @Override
    public String toString() {
        return name + "://" + address;
    }
}
