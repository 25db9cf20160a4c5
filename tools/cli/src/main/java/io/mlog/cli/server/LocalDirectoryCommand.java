package io.mlog.cli.server;

import io.mlog.config.BrokerConfig;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Gives the scripts of the local cluster the same default directory as {@code mlog server}. */
@Command(
        name = "local-directory",
        hidden = true,
        description = "Print the default directory of the local cluster.",
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = "  mlog cluster local-directory --move")
public final class LocalDirectoryCommand implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();

    @Option(names = "--move", description = "First move your data from /tmp/mlog, if it has any.")
    private boolean move;

    @Override
    public Integer call() throws IOException {
        Map<String, String> environment = new HashMap<>(System.getenv());
        environment.keySet().removeIf(name -> name.startsWith("MLOG_"));
        DataDirectoryMove data =
                DataDirectoryMove.to(BrokerConfig.read(List.of(), environment).storage().dataDir());
        if (move) {
            data.run(spec.commandLine().getErr()::println);
        }
        spec.commandLine().getOut().println(data.currentLocation());
        return 0;
    }
}
