package io.mlog.cli.terminal;

import io.mlog.client.ClientSettings;
import io.mlog.client.ConnectionConfig;
import io.mlog.client.Login;
import io.mlog.config.BrokerConfig;
import io.mlog.config.ConfigRefusedException;
import io.mlog.config.Secret;
import io.mlog.config.SecurityConfig;
import io.mlog.config.SecurityConfig.Demand;
import io.mlog.config.Settings;
import io.mlog.model.HostPort;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A command's connection to a node as that node itself, for whoever can read its configuration. */
final class NodeConnection {
    private NodeConnection() {}

    /** By the file and the environment, as the server reads them, under the command's flags. */
    static ConnectionConfig.Builder builder(String file, Map<String, String> flags) {
        BrokerConfig node;
        try {
            node = BrokerConfig.read(List.of("--config", file), System.getenv());
        } catch (ConfigRefusedException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
        Map<String, String> own = new HashMap<>(Map.of("addrs", address(node).toString()));
        node.security()
                .tls()
                .filter(_ -> node.security().clientPort().tls() != Demand.OFF)
                .ifPresent(tls -> {
                    own.put("tls-ca", tls.ca().orElse(tls.certificate()).path().toString());
                    own.put("tls-key-password", tls.keyPassword().text());
                    own.put("tls-ca-password", tls.caPassword().text());
                    if (tls.clientCertificates() == SecurityConfig.Demand.REQUIRED) {
                        own.put("tls-certificate", tls.certificate().path().toString());
                        own.put("tls-key", tls.key().path().toString());
                    }
                });
        ConnectionConfig.Builder builder = ClientSettings.none().with(own).with(flags).builder();
        return node.security().clientPort().login() == SecurityConfig.Demand.OFF
                ? builder
                : builder.login(
                        Login.node(node.node().clusterKeys().stream().map(Secret::text).toList()));
    }

    /** By the name that others use, which its certificate must have. */
    private static HostPort address(BrokerConfig node) {
        int port = node.settings().intOf(Settings.RPC_PORT);
        String bound = node.node().gossipAddress().host();
        return node.node()
                .advertisedHost()
                .map(host -> new HostPort(host, port))
                .or(() -> node.settings().find(Settings.ADVERTISE_CLIENT_ADDR))
                .orElse(new HostPort(HostPort.isEveryAddress(bound) ? "127.0.0.1" : bound, port));
    }
}
