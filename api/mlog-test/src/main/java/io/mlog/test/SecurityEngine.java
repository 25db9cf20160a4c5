package io.mlog.test;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * TLS, users and ACLs behind the brokers' class loader, called as an {@link Engine} is. Its class
 * there is {@code io.mlog.embedded.EmbeddedSecurity}.
 *
 * @param security of a class that nobody can name here
 */
record SecurityEngine(Object security, boolean tls) {
    /** What the brokers need, under what the test has chosen. */
    Map<String, String> brokerSettings(Map<String, String> chosen) {
        Map<String, String> all = new HashMap<>(settings("brokerSettings"));
        all.putAll(chosen);
        return all;
    }

    void addTo(Engine running) {
        BrokerClasses.call(security, "addTo", running.broker());
    }

    Map<String, Object> clientSettings(String servers, Optional<String> user) {
        Map<String, Object> all =
                new HashMap<>(
                        user.isPresent()
                                ? settings("userSettings", user.get())
                                : settings("adminSettings"));
        all.put("bootstrap.servers", servers);
        return all;
    }

    Map<String, Object> schemaRegistrySettings(String url, Optional<String> user) {
        Map<String, Object> all = new HashMap<>(settings("schemaRegistrySettings", user));
        all.put("schema.registry.url", url);
        return all;
    }

    @SuppressWarnings("unchecked") // reflection has no type arguments
    private Map<String, String> settings(String method, Object... arguments) {
        return (Map<String, String>)
                Objects.requireNonNull(BrokerClasses.call(security, method, arguments));
    }
}
