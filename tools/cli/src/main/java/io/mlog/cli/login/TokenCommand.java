package io.mlog.cli.login;

import io.mlog.cli.terminal.Contexts;
import io.mlog.cli.terminal.OutputOption;
import io.mlog.cli.terminal.Printable;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Prints the token of a context. */
@Command(
        name = "token",
        description = {"Print a current token of 'mlog login', for other tools."},
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {"  mlog token"})
public final class TokenCommand implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();
    @Mixin private ContextOption context = new ContextOption();
    @Mixin private OutputOption output = new OutputOption();

    @Override
    public Integer call() {
        Contexts contexts = new Contexts(System.getenv());
        String name = context.name(contexts, spec);
        String token = contexts.login(name).token(contexts.read(name).addresses().orElseThrow());
        output.tell(Printable.of(token), "token", token);
        return 0;
    }
}
