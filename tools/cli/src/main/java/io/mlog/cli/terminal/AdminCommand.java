package io.mlog.cli.terminal;

import io.mlog.client.AdminClient;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/**
 * A command that sends requests to a cluster. It has the connection options and {@code --output},
 * and owns the client. The command's thread owns this object.
 */
public abstract class AdminCommand implements Callable<Integer> {
    @Spec protected CommandSpec spec = CommandSpec.create();
    @Mixin protected final BrokerOptions connect;
    @Mixin protected final OutputOption output = new OutputOption();

    private @Nullable AdminClient admin;

    /** Creates a command whose {@code --timeout} limits each request. */
    protected AdminCommand() {
        this(new ConnectOptions());
    }

    /** For a command that has a {@code --timeout} of its own. */
    protected AdminCommand(BrokerOptions connect) {
        this.connect = connect;
    }

    /** Does the command's work, and returns its exit code. */
    protected abstract int run() throws IOException, InterruptedException;

    @Override
    public final Integer call() throws IOException, InterruptedException {
        try {
            return run();
        } finally {
            if (admin != null) {
                admin.close();
                admin = null;
            }
        }
    }

    /**
     * Returns the client. The first call can prompt for a password, so check the command's
     * arguments before it.
     */
    protected final AdminClient admin() {
        if (admin == null) {
            admin = AdminClient.connect(connect.connection());
        }
        return admin;
    }

    /** The request timeout that the user has set, if any. */
    protected final Optional<Duration> requestTimeout() {
        return connect instanceof ConnectOptions options ? options.timeout() : Optional.empty();
    }
}
