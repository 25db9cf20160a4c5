package io.mlog.cli.transaction;

import io.mlog.cli.terminal.Printable;
import io.mlog.cli.terminal.Table;
import io.mlog.protocol.TransactionStatus;
import io.mlog.services.text.JsonText;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/** Transactions as text for people, and as JSON for scripts. */
final class TransactionForms {
    private TransactionForms() {}

    static String table(List<TransactionStatus> transactions) {
        Table table =
                new Table(
                        "TRANSACTIONAL ID",
                        "STATE",
                        "PRODUCER ID",
                        "EPOCH",
                        "STARTED",
                        "TIMES OUT",
                        "PARTITIONS",
                        "COORDINATOR");
        for (TransactionStatus each : transactions) {
            table.row(
                    each.transactionalId(),
                    each.state(),
                    each.producerId(),
                    each.producerEpoch(),
                    time(each.startMs()),
                    time(each.timesOutAtMs()),
                    each.partitions().size(),
                    each.coordinatorNodeId());
        }
        return table.text();
    }

    static String describe(TransactionStatus transaction) {
        String partitions = String.join(", ", names(transaction));
        return table(List.of(transaction))
                + "\n"
                + switch (transaction.state()) {
                    case "Ongoing" -> "open in " + partitions;
                    case "PrepareCommit", "PrepareAbort" ->
                            partitions.isEmpty()
                                    ? "transaction markers are written to all partitions"
                                    : "waiting to write transaction markers to " + partitions;
                    default -> "no transaction is open";
                };
    }

    static String aborted(String transactionalId) {
        return "aborted the transaction of " + Printable.of(transactionalId);
    }

    static String json(TransactionStatus transaction) {
        Map<String, Object> object = new LinkedHashMap<>();
        object.put("transactionalId", transaction.transactionalId());
        object.put("coordinatorNodeId", transaction.coordinatorNodeId());
        object.put("state", transaction.state());
        object.put("producerId", transaction.producerId());
        object.put("producerEpoch", transaction.producerEpoch());
        object.put("startMs", transaction.startMs());
        object.put("timeoutMs", transaction.timeoutMs());
        object.put("partitions", names(transaction));
        return JsonText.of(object);
    }

    private static List<String> names(TransactionStatus transaction) {
        return transaction.partitions().stream().map(Object::toString).toList();
    }

    private static String time(OptionalLong ms) {
        return ms.isPresent()
                ? Instant.ofEpochMilli(ms.getAsLong()).truncatedTo(ChronoUnit.SECONDS).toString()
                : "-";
    }
}
