package io.mlog.cli.login;

import io.mlog.cli.terminal.Contexts;
import io.mlog.cli.terminal.OutputOption;
import io.mlog.cli.terminal.SavedLogin;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Ends the login of a context. */
@Command(
        name = "logout",
        description = {
            "Delete the tokens of 'mlog login', and revoke them at the identity provider."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {"  mlog logout"})
public final class LogoutCommand implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();
    @Mixin private ContextOption context = new ContextOption();
    @Mixin private OutputOption output = new OutputOption();

    @Override
    public Integer call() throws IOException {
        Contexts contexts = new Contexts(System.getenv());
        String name = context.name(contexts, spec);
        SavedLogin saved = contexts.login(name);
        boolean existed = saved.exists();
        Optional<String> problem = existed ? saved.revokeAndDelete() : Optional.empty();
        problem.ifPresent(why -> {
            PrintWriter err = spec.commandLine().getErr();
            err.println(
                    spec.qualifiedName()
                            + ": the tokens are deleted, but the provider has not revoked them: "
                            + why);
            err.flush();
        });
        output.tell(
                (existed ? "logged out of context " : "not logged in to context ") + name,
                "context",
                name,
                "loggedOut",
                existed);
        return 0;
    }
}
