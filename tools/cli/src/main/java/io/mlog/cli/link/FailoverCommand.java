package io.mlog.cli.link;

import io.mlog.protocol.SwitchLink.Kind;
import io.mlog.protocol.SwitchLink.Request;
import picocli.CommandLine.Command;

/** Makes linked topics writable after their source was lost. */
@Command(
        name = "failover",
        description = {
            "Make linked topics writable here after the source was lost.",
            "Records that were not copied are lost, and open transactions are aborted. The command"
                    + " first shows what is lost and asks for confirmation. If the source still"
                    + " runs, use cutover instead."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {"  mlog link failover primary --dry-run", "  mlog link failover primary"})
final class FailoverCommand extends SwitchCommand {
    @Override
    Request request() {
        return request(Kind.FAILOVER, false, false);
    }
}
