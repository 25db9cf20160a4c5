package io.mlog.cli.transaction;

import io.mlog.cli.terminal.ConfirmedCommand;
import io.mlog.cli.terminal.Names;
import io.mlog.client.SameObject;
import io.mlog.model.TopicPartition;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** Aborts a transaction by its id, or one that hangs by its place. */
@Command(
        name = "abort",
        description = {
            "Abort an open transaction, as if it had timed out.",
            "To abort a hanging transaction that no coordinator knows, specify its"
                    + " topic, partition and first offset instead of an id. 'mlog why partition'"
                    + " shows these values."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {
            "  mlog transaction abort payments",
            "  mlog transaction abort --topic orders --partition 0 --offset 42"
        })
final class AbortTransactionCommand extends ConfirmedCommand {
    @Parameters(arity = "0..1", paramLabel = "ID", description = "Transactional id.")
    private Optional<String> argument = Optional.empty();

    @Option(names = "--id", paramLabel = "ID", description = "Alternative to the ID argument.")
    private Optional<String> option = Optional.empty();

    @Option(
            names = "--topic",
            paramLabel = "NAME",
            description = "Topic of the hanging transaction.")
    private Optional<String> topic = Optional.empty();

    @Option(
            names = "--partition",
            paramLabel = "N",
            description = "Partition of the hanging transaction.")
    private Optional<Integer> partition = Optional.empty();

    @Option(
            names = "--offset",
            paramLabel = "N",
            description = "First offset of the hanging transaction.")
    private Optional<Long> offset = Optional.empty();

    @Override
    protected int run() {
        Optional<String> id = Names.optional(spec, "id", argument, option);
        check(id);
        // A script aborts whichever transaction is open, and a person the one that was open at the
        // question.
        Optional<Long> startMs =
                id.filter(_ -> confirmation.isInteractive(connect))
                        .map(name -> admin().describeTransaction(name).startMs().orElse(-1));
        if (!confirmIfInteractive("This aborts the transaction and discards its records.")) {
            return 1;
        }
        if (id.isPresent()) {
            startMs.ifPresentOrElse(
                    shown -> new SameObject(admin()).abortTransaction(id.get(), shown),
                    () -> admin().abortTransaction(id.get()));
            output.tell(
                    TransactionForms.aborted(id.get()),
                    "transactionalId",
                    id.get(),
                    "aborted",
                    true);
        } else {
            TopicPartition place = new TopicPartition(topic.orElseThrow(), partition.orElseThrow());
            admin().abortHangingTransaction(place, offset.orElseThrow());
            output.tell(
                    "aborted the transaction at offset %d of %s"
                            .formatted(offset.orElseThrow(), place),
                    "topic",
                    topic,
                    "partition",
                    partition,
                    "firstOffset",
                    offset,
                    "aborted",
                    true);
        }
        return 0;
    }

    private void check(Optional<String> id) {
        if (Stream.of(topic, partition, offset)
                .anyMatch(each -> each.isPresent() == id.isPresent())) {
            throw new ParameterException(
                    spec.commandLine(),
                    "specify either a transactional id, or all of --topic, --partition and --offset");
        }
        if (partition.orElse(0) < 0) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--partition "
                            + partition.orElseThrow()
                            + " is invalid: it must be 0 or greater");
        }
    }
}
