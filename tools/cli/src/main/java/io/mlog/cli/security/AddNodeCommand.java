package io.mlog.cli.security;

import io.mlog.config.Secret;
import io.mlog.config.SecuritySettings;
import io.mlog.config.SettingValues;
import io.mlog.config.Settings;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Makes the folder of a node that joins later. */
@Command(
        name = "add-node",
        description = {
            "Generate the certificate and configuration for an additional broker.",
            "The new broker gets the cluster-wide settings of the other brokers in DIR. Its"
                    + " address is added to their configuration files and to the client files."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {"  mlog security add-node log4 --dir secure"})
final class AddNodeCommand implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();
    @Mixin private FolderOptions options = new FolderOptions();
    @Mixin private NodeOptions nodeOptions = new NodeOptions();

    @Parameters(
            arity = "0..1",
            paramLabel = "HOST[:PORT]",
            hideParamSyntax = true,
            converter = NodeAddress.Typed.class,
            description =
                    "Address at which clients reach the new broker. The default port is 9094.")
    private Optional<NodeAddress> argument = Optional.empty();

    @Option(
            names = "--host",
            paramLabel = "HOST[:PORT]",
            converter = NodeAddress.Typed.class,
            description = "Alternative to the HOST argument.")
    private Optional<NodeAddress> option = Optional.empty();

    @Override
    public Integer call() throws IOException {
        if (argument.isPresent() == option.isPresent()) {
            throw new ParameterException(
                    spec.commandLine(),
                    "specify the host once, either as an argument or with --host");
        }
        NodeAddress address = argument.or(() -> option).orElseThrow();
        SecurityFolder folder = options.folder();
        List<SettingValues> present = folder.nodes();
        List<NodeAddress> peers = present.stream().map(NodeAddress::of).toList();
        NodeFiles node =
                new NodeFiles(
                        folder.root().resolve(address.folderName()),
                        nextId(present),
                        address,
                        peers);
        PrivateFiles.requireAbsent(node.configFile());
        address.requireApartFrom(peers);

        List<Path> configs =
                folder.nodeFolders().stream()
                        .map(each -> each.resolve(SecurityFolder.NODE_CONFIG))
                        .toList();
        InheritedSettings inherited = new InheritedSettings(configs);
        PrivateFiles files = new PrivateFiles();
        node.addTo(
                files,
                folder.validAuthority(),
                options.validity(),
                nodeOptions,
                sharedBy(present.getFirst(), present.size() + 1) + inherited.lines());
        inherited.copyFiles(files, node.folder());
        PrivateFiles updated = new PrivateFiles();

        for (int i = 0; i < configs.size(); i++) {
            updated.add(
                    configs.get(i),
                    NodeFiles.withPeer(
                            Files.readString(configs.get(i)),
                            present.get(i).find(Settings.PEER).orElse(List.of()),
                            address.gossip(),
                            present.size() + 1));
        }
        List<Path> clients = folder.clientFolders();
        for (Path client : clients) {
            ClientFiles.addAddress(updated, client, address);
        }
        files.create();
        updated.replace();
        PrintWriter out = spec.commandLine().getOut();
        out.println(
                "Copy the directory of " + node.nodeId() + " to its machine and start the broker:");
        out.println("  mlog server --config " + node.configFile());
        out.println(
                "These files now list the new broker as a peer. Copy each to its broker; no restart is needed:");
        configs.forEach(config -> out.println("  " + config));
        inherited.report().forEach(out::println);
        if (!clients.isEmpty()) {
            out.println(
                    "These client directories now list the new broker. Copy each to its client:");
            clients.forEach(client -> out.println("  " + client));
        }
        out.flush();
        return 0;
    }

    private static String sharedBy(SettingValues node, int nodes) {
        return NodeFiles.shared(
                node.quotedTextOf(SecuritySettings.SUPER_USERS)
                        .or(() -> node.textOf(SecuritySettings.SUPER_USERS))
                        .orElse(""),
                node.find(Settings.CLUSTER_KEY).orElse(List.of()).stream()
                        .map(Secret::text)
                        .collect(Collectors.joining(",")),
                nodes);
    }

    private static String nextId(List<SettingValues> present) {
        int highest =
                present.stream()
                        .map(node -> node.of(Settings.NODE_ID))
                        .filter(id -> id.matches("node-\\d{1,9}"))
                        .mapToInt(id -> Integer.parseInt(id.substring("node-".length())))
                        .max()
                        .orElse(present.size());
        return "node-" + (highest + 1);
    }
}
