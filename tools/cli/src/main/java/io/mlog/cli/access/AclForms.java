package io.mlog.cli.access;

import io.mlog.cli.terminal.OutputOption;
import io.mlog.cli.terminal.Printable;
import io.mlog.model.Acl;
import java.io.PrintWriter;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;

/** How the commands show ACLs. */
final class AclForms {
    private AclForms() {}

    static Listing listing(List<Acl> acls) {
        Listing listing =
                new Listing(
                        "permission",
                        "principal",
                        "host",
                        "operation",
                        "resourceType",
                        "name",
                        "pattern");
        for (Acl acl : acls) {
            listing.row(
                    acl.allow() ? "allow" : "deny",
                    acl.principal(),
                    acl.host(),
                    acl.operation(),
                    acl.resourceType(),
                    acl.name(),
                    acl.prefixed() ? "prefix" : "literal");
        }
        return listing;
    }

    static void tell(String done, List<Acl> acls, CommandSpec command, OutputOption output) {
        if (output.isJson()) {
            listing(acls).print(command, output, "");
        } else {
            acls.forEach(acl -> output.tell(Printable.of(done + ": " + acl)));
        }
    }

    static void warnUnless(boolean inUse, CommandSpec command) {
        if (!inUse) {
            PrintWriter err = command.commandLine().getErr();
            err.println(
                    command.qualifiedName()
                            + ": this broker does not enforce ACLs: restart it with acls=on to enforce them");
            err.flush();
        }
    }
}
