package io.mlog.cli.records;

import io.mlog.model.Acks;
import picocli.CommandLine.Command;

/** Produces with {@code acks=leader} by default. */
@Command(
        name = "connect",
        description = "Like 'mlog produce', but the default is --acks leader.",
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {
            "  mlog producer connect --topic hello",
            "  mlog producer connect --topic lines --acks all < words.txt"
        })
final class ProducerConnectCommand extends AbstractProduceCommand {
    ProducerConnectCommand() {
        super("mlog producer", Acks.LEADER);
    }
}
