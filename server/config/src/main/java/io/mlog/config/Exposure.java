package io.mlog.config;

import io.mlog.config.SecurityConfig.Demand;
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

    /** The exposure of the ports of bind-addr and raft-addr. May ask the system's resolver. */
    public static Exposure of(BrokerConfig config) {
        NodeConfig node = config.node();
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
            addGaps(config, config.security().clientPort(), missing, optional);
        }
        String address =
                clients ? "bind-addr " + node.gossipAddress() : "raft-addr " + node.raftAddress();
        return new Exposure(
                address, List.copyOf(missing), List.copyOf(optional), config.security().insecure());
    }

    /** The exposure of each named listener beyond loopback. May ask the system's resolver. */
    public static List<Exposure> ofListeners(BrokerConfig config) {
        List<Exposure> all = new ArrayList<>();
        for (NamedListener listener : config.network().listeners()) {
            if (!isLoopback(listener.address())) {
                List<String> missing = new ArrayList<>();
                List<String> optional = new ArrayList<>();
                addGaps(config, config.security().rulesOf(listener.name()), missing, optional);
                all.add(
                        new Exposure(
                                "the listener " + listener,
                                List.copyOf(missing),
                                List.copyOf(optional),
                                config.security().insecure()));
            }
        }
        return all;
    }

    private static void addGaps(
            BrokerConfig config,
            ConnectionRules rules,
            List<String> missing,
            List<String> optional) {
        if (rules.tls() == Demand.OFF) {
            missing.add("TLS");
        } else if (rules.tls() == Demand.OPTIONAL) {
            optional.add("tls=optional");
        }
        if (rules.requiresAuthentication()) {
            return;
        }
        // The rules can also have an optional login that only a named listener implies.
        if (rules.login() == Demand.OPTIONAL
                && config.settings().of(SecuritySettings.LOGIN) == Demand.OPTIONAL) {
            optional.add("login=optional");
        } else {
            missing.add("authentication");
        }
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

    /** Whether only this machine reaches the address. May ask the system's resolver. */
    public static boolean isLoopback(HostPort address) {
        InetAddress bound = new InetSocketAddress(address.host(), 0).getAddress();
        return bound != null && bound.isLoopbackAddress();
    }
}
