package io.mlog.cli.terminal;

import java.util.List;
import picocli.CommandLine.Mixin;

/**
 * A command whose change needs a {@link Confirmation}, and which therefore has {@code --yes}. Each
 * method returns whether to make the change.
 */
public abstract class ConfirmedCommand extends AdminCommand {
    @Mixin protected final Confirmation confirmation = new Confirmation();

    /** Creates a command whose {@code --timeout} limits each request. */
    protected ConfirmedCommand() {}

    /** For a command that has a {@code --timeout} of its own. */
    protected ConfirmedCommand(BrokerOptions connect) {
        super(connect);
    }

    /** Confirms a change that the command has printed. A script needs {@code --yes}. */
    protected final boolean confirm() {
        return confirmation.ask(connect, admin());
    }

    /** Shows the consequence to a person at a terminal. A script needs no {@code --yes}. */
    protected final boolean confirmIfInteractive(String consequence) {
        return confirmation.askIfInteractive(connect, admin(), consequence);
    }

    /** Prints the warnings, also in a script. If there are any, a person must confirm. */
    protected final boolean warnAndConfirm(List<String> warnings) {
        return confirmation.warnAndAsk(connect, admin(), warnings);
    }
}
