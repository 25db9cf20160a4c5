package io.mlog.cli.security;

import io.mlog.broker.pki.Authority;
import io.mlog.config.SettingValues;
import io.mlog.config.Settings;
import io.mlog.model.HostPort;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Where others reach a node: its client port, and its port of gossip. */
record NodeAddress(HostPort client, HostPort gossip) {
    private static final int DEFAULT_PORT = 9094;

    /** As a node's file has it. */
    static NodeAddress of(SettingValues node) {
        HostPort bound = node.of(Settings.BIND_ADDR);
        String host = node.find(Settings.ADVERTISE_ADDR).orElse(bound.host());
        return new NodeAddress(
                new HostPort(host, node.intOf(Settings.RPC_PORT)),
                new HostPort(host, bound.port()));
    }

    String host() {
        return client.host();
    }

    boolean isLoopback() {
        return host().matches("localhost|127(\\.\\d+){3}|::1");
    }

    String folderName() {
        return host().replace(':', '_')
                + (client.port() == DEFAULT_PORT ? "" : "-" + client.port());
    }

    /** Refuses a node that would need a port of another. */
    void requireApartFrom(List<NodeAddress> others) {
        for (NodeAddress other : others) {
            if (other.host().equals(host()) && Math.abs(other.client.port() - client.port()) < 3) {
                throw new IllegalArgumentException(
                        "%s and %s would share ports: each broker uses its client port and the two ports below it, so choose ports at least 3 apart"
                                .formatted(other.client, client));
            }
        }
    }

    /** Reads {@code HOST} or {@code HOST:PORT}; gossip and Raft take the two ports below. */
    static final class Typed implements ITypeConverter<NodeAddress> {
        @Override
        public NodeAddress convert(String typed) {
            String text = typed.strip().toLowerCase(Locale.ROOT);
            try {
                HostPort client =
                        HostPort.parse(
                                text.matches("([^:]*|\\[.*]):[^:]*")
                                        ? text
                                        : text + ":" + DEFAULT_PORT);
                String host = Authority.checkHost(client.host());
                if (HostPort.isEveryAddress(host) || host.startsWith("*") || client.port() < 3) {
                    throw new IllegalArgumentException(
                            "clients cannot connect to '%s': specify the host name or IP address that clients use"
                                    .formatted(typed));
                }
                return new NodeAddress(client, new HostPort(host, client.port() - 2));
            } catch (IllegalArgumentException e) {
                throw new TypeConversionException(String.valueOf(e.getMessage()));
            }
        }
    }
}
