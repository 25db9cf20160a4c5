package io.mlog.cli.queue;

import io.mlog.admin.GroupList;
import io.mlog.admin.Inspector;
import io.mlog.admin.PendingDeadLetters;
import io.mlog.admin.why.ShareProgress;
import io.mlog.cli.terminal.ConnectOptions;
import io.mlog.cli.terminal.Gaps;
import io.mlog.cli.terminal.OutputOption;
import io.mlog.cli.terminal.Table;
import io.mlog.client.AdminClient;
import io.mlog.protocol.DescribeDeliveries.Deliveries;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Lists the share groups with their topics and dead letters. */
@Command(
        name = "list",
        description = "List the queues with their backlog and pending dead letters.",
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {"  mlog queue list", "  mlog queue list --output json"})
final class ListQueuesCommand implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();
    @Mixin private ConnectOptions connect = new ConnectOptions();
    @Mixin private OutputOption output = new OutputOption();

    @Override
    public Integer call() {
        List<Queue> queues;
        List<String> gaps;
        Map<String, PendingDeadLetters> deadLetters;
        try (AdminClient admin = AdminClient.connect(connect.connection())) {
            GroupList<Queue> list = Queue.all(admin);
            queues = list.groups();
            gaps = list.gaps();
            deadLetters =
                    new Inspector(admin).deadLetters(queues.stream().map(Queue::lag).toList());
        }
        Table table =
                new Table(
                        "GROUP",
                        "TOPICS",
                        "WORKERS",
                        "BACKLOG",
                        "IN FLIGHT",
                        "DEAD-LETTER TOPIC",
                        "PENDING DEAD LETTERS");
        for (Queue queue : queues) {
            ShareProgress share = queue.share();
            Optional<PendingDeadLetters> pending =
                    Optional.ofNullable(deadLetters.get(queue.group()));
            int workers = queue.lag().group().members().size();
            if (output.isJson()) {
                output.tell(
                        "",
                        "group",
                        queue.group(),
                        "topics",
                        queue.topics(),
                        "workers",
                        workers,
                        "backlog",
                        share.total(Deliveries::backlog),
                        "inFlight",
                        share.total(Deliveries::inFlight),
                        "complete",
                        share.isComplete(),
                        "deadLetterTopic",
                        share.deadLetterTopic(),
                        "pendingDeadLetters",
                        pending);
            } else {
                String mark = share.isComplete() ? "" : "+";
                table.row(
                        queue.group(),
                        queue.topics().isEmpty() ? "-" : String.join(",", queue.topics()),
                        workers,
                        share.total(Deliveries::backlog) + mark,
                        share.total(Deliveries::inFlight) + mark,
                        share.deadLetterTopic().orElse("-"),
                        pending.map(PendingDeadLetters::text).orElse("-"));
            }
        }
        if (!output.isJson() && (!queues.isEmpty() || gaps.isEmpty())) {
            output.tell(queues.isEmpty() ? "no queues" : table.text());
        }
        return Gaps.report(spec, gaps);
    }
}
