package io.mlog.systemtests.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.apache.kafka.common.errors.ProducerFencedException;

/** What {@code kafka-transactions} does. */
final class ToolTransactionRows {
    private ToolTransactionRows() {}

    static List<Row> rows() {
        return List.of(
                // A list is asked of every broker.
                row(
                                "list, describe, describe-producers, find-hanging",
                                ToolTransactionRows::describes)
                        .onWholeCluster(),
                row("abort, forceTerminateTransaction", ToolTransactionRows::ends));
    }

    private static Row row(String what, Check check) {
        return Row.works(Client.TOOLS, "kafka-transactions " + what, check);
    }

    private static void describes(Stage stage) throws Exception {
        stage.createTopic(1);
        stage.fill(1, 5);
        String id = stage.name();
        try (var writer = new TransactionalWriter(stage)) {
            writer.begin("open");
            var open = stage.admin().describeTransactions(List.of(id)).description(id).get();
            String listed = "%s %d %d".formatted(id, open.coordinatorId(), open.producerId());
            String producer = open.producerId() + " " + open.producerEpoch();
            assertThat(table(stage, "list")).contains(listed + " Ongoing");
            assertThat(table(stage, "list", "--transactional-id-pattern", id + ".*"))
                    .containsExactly(listed + " Ongoing");
            assertThat(table(stage, "list", "--duration-filter", "3600000"))
                    .noneMatch(line -> line.startsWith(id));
            assertThat(table(stage, "describe", "--transactional-id", id))
                    .singleElement()
                    .asString()
                    .startsWith(
                            "%d %s %s Ongoing %d "
                                    .formatted(
                                            open.coordinatorId(),
                                            id,
                                            producer,
                                            TransactionalWriter.TIMEOUT.toMillis()))
                    .endsWith(" " + stage.partition(0));
            assertThat(
                            table(
                                    stage,
                                    "describe-producers",
                                    "--topic",
                                    stage.topic(),
                                    "--partition",
                                    "0"))
                    .hasSize(2)
                    .anyMatch(line -> line.startsWith(producer + " ") && line.endsWith(" 5"))
                    .anyMatch(line -> line.endsWith(" None"));
            assertThat(
                            table(
                                    stage,
                                    "find-hanging",
                                    "--topic",
                                    stage.topic(),
                                    "--max-transaction-timeout",
                                    "0"))
                    .as("it is older than that, but its coordinator knows it")
                    .isEmpty();
        }
    }

    private static void ends(Stage stage) throws Exception {
        stage.createTopic(2);
        try (var writer = new TransactionalWriter(stage);
                var other = new CommittedReader(stage, stage.partition(1))) {
            writer.begin("open");
            KafkaTool.TRANSACTIONS.ok(
                    stage,
                    "abort",
                    "--topic",
                    stage.topic(),
                    "--partition",
                    "0",
                    "--start-offset",
                    "0");
            assertThat(CommittedReader.decided(stage, stage.partition(0))).isEmpty();
            assertThat(other.lastStableOffset()).as("abort is of one partition").isZero();

            KafkaTool.TRANSACTIONS.ok(
                    stage, "forceTerminateTransaction", "--transactionalId", stage.name());
            assertThat(other.decided()).isEmpty();
            assertThatThrownBy(writer::commit).isInstanceOf(ProducerFencedException.class);
        }
    }

    /** The lines below the heading, with one space between columns. */
    private static List<String> table(Stage stage, String... arguments) throws Exception {
        String printed = KafkaTool.TRANSACTIONS.ok(stage, arguments);
        assertThat(printed).contains("ProducerId");
        return printed.lines().skip(1).map(line -> line.strip().replaceAll("\\s+", " ")).toList();
    }
}
