package io.mlog.broker.config;

import io.mlog.broker.config.SecurityConfig.Demand;
import io.mlog.model.HostPort;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What a configuration leaves open to other machines.
 *
 * @param address the setting by which the broker listens beyond loopback, with its value
 * @param missing protections that are not there
 * @param optional settings by which a protection is there and not enforced
 * @param insecure whether the operator said that this is meant
 */
public record Exposure(
        String address, List<String> missing, List<String> optional, boolean insecure) {
    /** May ask the system's resolver. */
    public static Exposure of(BrokerConfig config) {
        NodeConfig node = config.node();
        SecurityConfig security = config.security();
        boolean clients = !isLoopback(node.gossipAddress());
        List<String> missing = new ArrayList<>();
        List<String> optional = new ArrayList<>();
        if (clients || !isLoopback(node.raftAddress())) {
            if (node.clusterKeys().isEmpty()) {
                missing.add("a cluster-key");
            } else if (node.sealingOptional()) {
                optional.add("sealing=optional");
            }
        }
        if (clients) {
            if (security.tls().isEmpty()) {
                missing.add("TLS");
            } else if (!security.requiresTls()) {
                optional.add("tls=optional");
            }
        }
        if (clients && !allShowCertificates(security)) {
            if (security.login() == Demand.OFF) {
                missing.add("authentication");
            } else if (security.login() == Demand.OPTIONAL) {
                optional.add("login=optional");
            }
        }
        String address =
                clients ? "bind-addr " + node.gossipAddress() : "raft-addr " + node.raftAddress();
        return new Exposure(
                address, List.copyOf(missing), List.copyOf(optional), security.insecure());
    }

    /**
     * The rule for clusters that were founded with it.
     *
     * @throws ConfigRefusedException when something is missing and the operator did not say that it
     *     may be
     */
    public void requireSecureOrMeant() {
        if (!missing.isEmpty() && !insecure) {
            throw new ConfigRefusedException(
                    lack()
                            +
"""
. To secure the cluster, run these commands with your host names instead of a,b,c:
  mlog security init --dir DIR --hosts a,b,c
  mlog server --config DIR/a/mlog.conf
  export MLOG_CLIENT_CONFIG=DIR/clients/admin/client.conf
To allow unrestricted access to anyone who can reach this machine, use --insecure or MLOG_INSECURE=true.\
""");
        }
    }

    /** The line for the log of a broker that starts all the same. */
    public Optional<String> warning() {
        if (!missing.isEmpty()) {
            return Optional.of(
                    lack()
                            + ": restrict access to trusted networks, or secure the cluster with 'mlog security init' (docs/operations/securing-a-running-cluster.md)");
        }
        return optional.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "%s is open to other machines with %s: change optional to required once all brokers and clients have been migrated"
                                .formatted(address, listed(optional)));
    }

    private String lack() {
        return address + " is open to other machines without " + listed(missing);
    }

    private static String listed(List<String> things) {
        return String.join(", ", things).replaceFirst(", ([^,]*)$", " and $1");
    }

    private static boolean allShowCertificates(SecurityConfig security) {
        return security.tls()
                .filter(tls -> tls.required() && tls.clientCertificates() == Demand.REQUIRED)
                .isPresent();
    }

    private static boolean isLoopback(HostPort address) {
        InetAddress bound = new InetSocketAddress(address.host(), 0).getAddress();
        return bound != null && bound.isLoopbackAddress();
    }
}
