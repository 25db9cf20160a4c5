package io.mlog.console;

import static java.util.Comparator.comparing;
import static java.util.Comparator.comparingInt;
import static java.util.Comparator.comparingLong;

import io.mlog.client.SameObject;
import io.mlog.client.TransactionList;
import io.mlog.client.why.HoldingTransaction;
import io.mlog.model.Plural;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.TransactionStatus;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** The open transactions of the cluster, or those that block one topic. */
final class TransactionViews {
    private static final int MAX_PARTITIONS = 4;

    private static final Map<String, Comparator<Row>> COLUMNS =
            Map.of(
                    "id", comparing(row -> row.id.orElse("")),
                    "state", comparing(Row::state),
                    "ageMs", comparingLong(Row::ageMs),
                    "timeoutInMs", comparingLong(row -> row.timeoutInMs.orElse(Long.MAX_VALUE)),
                    "partitions", comparingInt(row -> row.partitions.all()),
                    "producerId", comparingLong(Row::producerId));

    private TransactionViews() {}

    /**
     * A transaction without an ID is unknown to the coordinators, and is named by its {@code
     * firstOffset}.
     */
    record Row(
            Optional<String> id,
            String state,
            long producerId,
            long ageMs,
            OptionalLong timeoutInMs,
            Rows<TopicPartition> partitions,
            OptionalLong firstOffset,
            OptionalLong startMs) {}

    record Transactions(Rows<Row> transactions, List<String> gaps) {}

    /** The oldest first. */
    static Transactions list(Visit visit, Query query) {
        long nowMs = System.currentTimeMillis();
        Stream<Row> rows;
        List<String> gaps;
        if (query.flag("topic")) {
            List<HoldingTransaction> open = visit.inspect().openTransactions(query.text("topic"));
            rows =
                    open.stream()
                            .map(each ->
                                    each.status()
                                            .map(known -> row(known, nowMs))
                                            .orElseGet(() -> unknown(each, nowMs)))
                            .distinct();
            gaps =
                    Stream.concat(
                                    open.stream()
                                            .filter(each -> each.status().isEmpty())
                                            .flatMap(each -> each.gaps().stream()),
                                    offlinePartitions(visit, query.text("topic")))
                            .distinct()
                            .toList();
        } else {
            TransactionList all = visit.admin().listTransactions(false);
            rows = all.transactions().stream().map(each -> row(each, nowMs));
            gaps = all.gaps();
        }
        return new Transactions(
                Rows.of(
                        rows.sorted(comparingLong(Row::ageMs).reversed()).toList(),
                        query,
                        COLUMNS,
                        row -> row),
                gaps);
    }

    /** Only a partition's leader knows its open transactions. */
    private static Stream<String> offlinePartitions(Visit visit, String topic) {
        return visit.look().topics().stream()
                .filter(each -> each.name().equals(topic) && each.led() < each.partitions())
                .map(each ->
                        "no leader responded for "
                                + Plural.of(each.partitions() - each.led(), "partition"));
    }

    private static Row row(TransactionStatus status, long nowMs) {
        return new Row(
                Optional.of(status.transactionalId()),
                status.state(),
                status.producerId(),
                Math.max(0, nowMs - status.startMs().orElse(nowMs)),
                status.timesOutAtMs().stream().map(atMs -> Math.max(0, atMs - nowMs)).findFirst(),
                new Rows<>(
                        status.partitions().size(),
                        status.partitions().stream().sorted().limit(MAX_PARTITIONS).toList()),
                OptionalLong.empty(),
                status.startMs());
    }

    private static Row unknown(HoldingTransaction each, long nowMs) {
        return new Row(
                Optional.empty(),
                each.hangs() ? "Hanging" : "Unknown",
                each.open().producerId(),
                Math.max(0, nowMs - each.open().sinceMs()),
                OptionalLong.empty(),
                new Rows<>(1, List.of(each.partition())),
                OptionalLong.of(each.open().firstOffset()),
                OptionalLong.empty());
    }

    static boolean abort(Visit visit, Query query) {
        if (query.flag("start")) {
            new SameObject(visit.admin()).abortTransaction(query.text("id"), query.number("start"));
        } else if (query.flag("id")) {
            visit.admin().abortTransaction(query.text("id"));
        } else {
            visit.admin().abortHangingTransaction(query.partition(), query.number("offset"));
        }
        return true;
    }
}
