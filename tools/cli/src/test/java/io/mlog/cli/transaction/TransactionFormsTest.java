package io.mlog.cli.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.TopicPartition;
import io.mlog.protocol.TransactionStatus;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

final class TransactionFormsTest {
    @Test
    void controlCharactersInATransactionalIdAreEscaped() {
        String id = "a\033[2J\nb";
        TransactionStatus status =
                new TransactionStatus(
                        id,
                        "node-1",
                        "Ongoing",
                        7,
                        0,
                        OptionalLong.of(0),
                        1000,
                        List.of(new TopicPartition("orders", 0)));

        assertThat(List.of(TransactionForms.describe(status), TransactionForms.aborted(id)))
                .allSatisfy(text ->
                        assertThat(text).contains("a\\u001b[2J\\u000ab").doesNotContain("\033"));
    }
}
