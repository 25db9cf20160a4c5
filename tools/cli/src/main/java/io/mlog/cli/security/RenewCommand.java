package io.mlog.cli.security;

import io.mlog.broker.pki.Authority;
import io.mlog.broker.pki.Identity;
import io.mlog.broker.pki.Validity;
import io.mlog.cli.terminal.Table;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Replaces the certificates of a folder, whether they have expired or not. */
@Command(
        name = "renew",
        description = {
            "Replace the keys and certificates of all brokers and clients.",
            "Passwords and the cluster key do not change."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {"  mlog security renew --dir secure", "  mlog security renew --dir secure --ca"})
final class RenewCommand implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();
    @Mixin private FolderOptions options = new FolderOptions();

    @Option(
            names = "--ca",
            description =
                    "Also renew the CA certificate for ten years. The CA keeps its key, so old"
                            + " and new certificates work together.")
    private boolean ca;

    @Option(
            names = "--new-ca",
            description =
                    "Replace a CA whose key is lost or compromised. Old and new certificates"
                            + " do not work together.")
    private boolean newCa;

    @Override
    public Integer call() throws IOException {
        if (ca && newCa) {
            throw new ParameterException(spec.commandLine(), "use --ca or --new-ca, not both");
        }
        SecurityFolder folder = options.folder();
        Validity validity = options.validity();
        List<Path> holders = new ArrayList<>(folder.nodeFolders());
        holders.addAll(folder.clientFolders());
        Authority authority = authority(folder);

        PrivateFiles files = new PrivateFiles();
        if (ca || newCa) {
            files.add(folder.authorityKey(), authority.identity().pem());
            Stream.concat(Stream.of(folder.root()), holders.stream())
                    .forEach(holder ->
                            files.add(
                                    holder.resolve(SecurityFolder.CA),
                                    authority.identity().certificatePem()));
        }
        Table table = new Table("FILE", "SUBJECT", "EXPIRES");
        table.row(SecurityFolder.CA, authority.identity().subject(), authority.identity().expiry());
        for (Path file : identities(holders)) {
            Identity old = Identity.read(file);
            Identity next = authority.issue(old.subject(), old.hosts(), validity);
            files.add(file, next.pem());
            table.row(folder.root().relativize(file), next.subject(), next.expiry());
        }
        files.replace();

        PrintWriter out = spec.commandLine().getOut();
        out.print(table.text());
        out.println(
                "Copy the .pem files of each broker and client to its machine. Brokers reload them without a restart.");
        out.flush();
        return 0;
    }

    private Authority authority(SecurityFolder folder) throws IOException {
        if (newCa) {
            return Authority.create(FolderOptions.authorityValidity());
        }
        return ca
                ? folder.authority().renewed(FolderOptions.authorityValidity())
                : folder.validAuthority();
    }

    private static List<Path> identities(List<Path> holders) {
        return holders.stream()
                .flatMap(holder ->
                        Stream.of(SecurityFolder.NODE_IDENTITY, SecurityFolder.CLIENT_IDENTITY)
                                .map(holder::resolve))
                .filter(Files::exists)
                .toList();
    }
}
