package io.mlog.systemtests.clients;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.kafka.common.TopicPartition;

/**
 * The check of a client that speaks version 1 of the transaction protocol, in the same partitions
 * as Java's, which speaks version 2.
 *
 * <p>Its script's {@code copy} reads so many records of a topic as a member of the row's group. It
 * writes each to TOPIC-copy in a transaction with its offset, and after each aborts one that has
 * the value "aborted" and the offset 0. A last one, "fenced", is ended by a second producer, and
 * must fail to commit. Its {@code group} prints so many records of a topic.
 */
final class ScriptTransactions {
    static final String WHAT =
            "transactions together with a Java client: commit, abort, fencing, offsets, read_committed";

    private ScriptTransactions() {}

    /** Runs a command of the client's script, which must succeed; returns its stdout. */
    interface Script {
        String run(String command, String topic, int count) throws Exception;
    }

    static void check(Stage stage, Script script) throws Exception {
        TopicPartition copy = new TopicPartition(stage.topic() + "-copy", 0);
        stage.createTopic(1);
        stage.createTopic(copy.topic(), 1);
        try (var writer = new TransactionalWriter(stage)) {
            writer.begin("a", "b").commit();
            writer.begin("not to be copied").abort();
            writer.begin("c").commit();
        }
        try (var writer =
                new TransactionalWriter(stage, copy.topic(), TransactionalWriter.TIMEOUT)) {
            writer.begin("before");
            script.run("copy", stage.topic(), 3);
            writer.send("after");
            writer.commit();
        }
        try (var input = new CommittedReader(stage, stage.partition(0))) {
            assertThat(input.decided()).containsExactly("a", "b", "c");
            assertThat(stage.stableOffset(0)).isEqualTo(input.poll().getLast().offset() + 1);
        }
        assertThat(stage.read(copy.topic(), 0))
                .containsExactly(
                        "before", "a", "aborted", "b", "aborted", "c", "aborted", "fenced",
                        "after");
        List<String> committed = List.of("before", "a", "b", "c", "after");
        assertThat(CommittedReader.decided(stage, copy)).isEqualTo(committed);
        assertThat(script.run("group", copy.topic(), committed.size()).lines())
                .isEqualTo(committed);
    }
}
