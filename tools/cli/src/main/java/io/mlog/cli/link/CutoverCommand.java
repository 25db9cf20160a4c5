package io.mlog.cli.link;

import io.mlog.client.AdminClient;
import io.mlog.client.Links;
import io.mlog.protocol.SwitchLink.Kind;
import io.mlog.protocol.SwitchLink.Request;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Moves the writes of linked topics to this cluster, with every record. */
@Command(
        name = "cutover",
        description = {
            "Make linked topics writable here, without losing records.",
            "The command waits for a small lag, fences the topics on the source, copies the"
                    + " remaining records and the group offsets, and promotes the topics. It first"
                    + " shows each change to the source and asks for confirmation. A timeout removes"
                    + " the fence. Once the source is fenced, the cutover continues even if you"
                    + " interrupt the command."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {
            "  mlog link cutover old --dry-run",
            "  mlog link cutover old --topics 'orders.*'"
        })
final class CutoverCommand extends SwitchCommand {
    @Option(
            names = "--no-fence",
            description = "Do not change the source. Stop its producers first.")
    private boolean noFence;

    @Option(
            names = "--abort",
            description = "End an unfinished cutover, and remove its fence from the source.")
    private boolean abort;

    @Option(
            names = "--accept-missing-offsets",
            description =
                    "Continue although the offsets or configs of some groups are hidden or not copied yet. Such groups can skip records, or read them again.")
    private boolean acceptMissingOffsets;

    @Override
    Links links(AdminClient admin) {
        return acceptMissingOffsets ? admin.links().acceptingMissingOffsets() : admin.links();
    }

    @Override
    Request request() {
        return request(Kind.CUTOVER, abort, noFence);
    }
}
