package io.mlog.cli.security;

import io.mlog.broker.pki.Authority;
import io.mlog.broker.pki.Identity;
import io.mlog.config.ConfigFile;
import io.mlog.config.FlagWords;
import io.mlog.config.SettingValues;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Where the files of a secure cluster are. Each folder below holds all that its node or client
 * needs.
 *
 * <pre>
 * ca.pem  ca-key.pem
 * HOST/          mlog.conf  node.pem  ca.pem
 * clients/NAME/  client.conf  kafka.properties  librdkafka.conf  ca.pem  password or client.pem
 * </pre>
 */
record SecurityFolder(Path root) {
    static final String CA = "ca.pem";
    static final String NODE_CONFIG = "mlog.conf";
    static final String NODE_IDENTITY = "node.pem";
    static final String CLIENT_IDENTITY = "client.pem";

    Path authorityKey() {
        return root.resolve("ca-key.pem");
    }

    Path client(String name) {
        return root.resolve("clients").resolve(name);
    }

    /** The CA, whether it has expired or not. */
    Authority authority() throws IOException {
        if (Files.notExists(authorityKey())) {
            throw new IOException(
                    "the CA key %s is missing: restore it, or replace the CA with mlog security renew --new-ca"
                            .formatted(authorityKey()));
        }
        return new Authority(Identity.read(authorityKey()));
    }

    /** The CA, when what it signs would be accepted. */
    Authority validAuthority() throws IOException {
        Authority authority = authority();
        if (authority.identity().expiry().isBefore(Instant.now())) {
            throw new IOException(
                    "the CA expired at %s: run mlog security renew --ca --dir %s"
                            .formatted(authority.identity().expiry(), root));
        }
        return authority;
    }

    /** The folders of the nodes, one at least. */
    List<Path> nodeFolders() throws IOException {
        List<Path> nodes = foldersWith(root, NODE_CONFIG);
        if (nodes.isEmpty()) {
            throw new IOException(
                    "%s contains no broker directories: set --dir to the directory created by mlog security init"
                            .formatted(root));
        }
        return nodes;
    }

    List<Path> clientFolders() throws IOException {
        return foldersWith(root.resolve("clients"), CA);
    }

    /** What the nodes' files say now. */
    List<SettingValues> nodes() throws IOException {
        return nodeFolders().stream()
                .map(node ->
                        SettingValues.resolve(
                                FlagWords.parse(List.of()),
                                Map.of(),
                                ConfigFile.read(node.resolve(NODE_CONFIG))))
                .toList();
    }

    private static List<Path> foldersWith(Path parent, String file) throws IOException {
        if (!Files.isDirectory(parent)) {
            return List.of();
        }
        try (Stream<Path> all = Files.list(parent)) {
            return all.filter(folder -> Files.exists(folder.resolve(file))).sorted().toList();
        }
    }
}
