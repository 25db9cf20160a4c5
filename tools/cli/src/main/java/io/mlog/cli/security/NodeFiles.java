package io.mlog.cli.security;

import io.mlog.broker.pki.Authority;
import io.mlog.broker.pki.Identity;
import io.mlog.broker.pki.Validity;
import io.mlog.model.HostPort;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The folder of a new node. */
record NodeFiles(Path folder, String nodeId, NodeAddress address, List<NodeAddress> peers) {
    private static final String CONFIG =
            """
            # Settings of a broker in a secure cluster. To list all settings, run mlog server --help.
            # Certificate and password paths are relative to this file.
            node-id=%s
            data-dir=%s
            advertise-addr=%s
            rpc-port=%s
            bind-addr=%s
            raft-addr=%s
            peer=%s

            tls=required
            tls-certificate=node.pem
            tls-key=node.pem
            tls-ca=ca.pem
            login=required
            acls=on
            """;

    Path configFile() {
        return folder.resolve(SecurityFolder.NODE_CONFIG);
    }

    /** Adds its certificate and its configuration, which ends with {@code moreSettings}. */
    void addTo(
            PrivateFiles files,
            Authority authority,
            Validity validity,
            NodeOptions options,
            String moreSettings)
            throws IOException {
        // The unit keeps a client of the same name from being the same principal.
        Identity identity =
                authority.issue("CN=" + nodeId + ",OU=nodes", options.hosts(address), validity);
        files.add(folder.resolve(SecurityFolder.NODE_IDENTITY), identity.pem());
        files.add(folder.resolve(SecurityFolder.CA), authority.identity().certificatePem());
        List<String> overridden = moreSettings.lines().map(NodeFiles::nameIn).toList();
        String defaults =
                config(options.dataDir(address, peers, folder))
                        .lines()
                        .filter(line -> line.isEmpty() || !overridden.contains(nameIn(line)))
                        .collect(Collectors.joining("\n", "", "\n"));
        files.add(configFile(), defaults + moreSettings);
    }

    private static String nameIn(String line) {
        return line.split("=", 2)[0];
    }

    /** The lines that all nodes of a cluster have alike. */
    static String shared(String superUsers, String clusterKeys, int nodes) {
        return "super-users="
                + superUsers
                + "\ncluster-key="
                + clusterKeys
                + "\nbootstrap-expect="
                + nodes
                + "\n";
    }

    private String config(Path dataDir) {
        String everywhere = address.host().contains(":") ? "::" : "0.0.0.0";
        String bound =
                address.isLoopback()
                        ? address.host().replace("localhost", "127.0.0.1")
                        : everywhere;
        int gossipPort = address.gossip().port();
        return CONFIG.formatted(
                nodeId,
                dataDir,
                address.host(),
                address.client().port(),
                new HostPort(bound, gossipPort),
                new HostPort(bound, gossipPort + 1),
                peers.stream()
                        .map(peer -> peer.gossip().toString())
                        .collect(Collectors.joining(",")));
    }

    /**
     * An existing node's configuration with one more peer. The node then cannot bootstrap a cluster
     * without that peer. All other lines are kept.
     */
    static String withPeer(String config, List<HostPort> peers, HostPort added, int nodes) {
        String kept =
                config.replaceAll(
                        "(?m)^[ \\t]*(peer|bootstrap|bootstrap-expect)[ \\t]*=.*\\R?", "");
        return "%s\npeer=%s\nbootstrap-expect=%d\n"
                .formatted(
                        kept.stripTrailing(),
                        Stream.concat(peers.stream(), Stream.of(added))
                                .distinct()
                                .map(HostPort::toString)
                                .collect(Collectors.joining(",")),
                        nodes);
    }
}
