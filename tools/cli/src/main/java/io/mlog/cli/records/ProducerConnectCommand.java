package io.mlog.cli.records;

import picocli.CommandLine.Command;

/** Another name for {@link ProduceCommand}. */
@Command(
        name = "connect",
        description = "The same as 'mlog produce'.",
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {
            "  mlog producer connect --topic hello",
            "  mlog producer connect --topic lines < words.txt"
        })
final class ProducerConnectCommand extends AbstractProduceCommand {
    ProducerConnectCommand() {
        super("mlog producer");
    }
}
