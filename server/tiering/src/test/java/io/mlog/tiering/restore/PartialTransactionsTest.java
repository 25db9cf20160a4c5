package io.mlog.tiering.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.producer.SavedProducer;
import io.mlog.model.TopicPartition;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PartialTransactionsTest {
    private final PartialTransactions found = new PartialTransactions();

    private void note(String topic, long producer, int epoch, boolean open, boolean aborted) {
        found.note(
                new TopicPartition(topic, 0),
                new SavedProducer(
                        producer,
                        (short) epoch,
                        0,
                        0,
                        List.of(),
                        0,
                        open
                                ? Optional.of(new SavedProducer.OpenTransaction(5, 0))
                                : Optional.empty()),
                aborted);
    }

    @Test
    void aProducerThatEndsInDifferentEpochsIsNamed() {
        note("a", 7, 3, false, false);
        note("b", 7, 5, false, false);
        note("a", 8, 4, false, false);
        note("b", 8, 4, false, false);

        assertThat(found.warnings())
                .hasSize(2)
                .first()
                .asString()
                .contains("ID 7", "b-0 has them up to producer epoch 5, but a-0 only up to 3");
    }

    @Test
    void aLogThatEndsInsideATransactionIsNamedUnlessItWasAborted() {
        note("a", 7, 3, false, false);
        note("b", 7, 3, true, false);
        note("b", 8, 3, true, true);

        assertThat(found.warnings())
                .filteredOn(each -> each.contains("b-0 ends"))
                .singleElement()
                .asString()
                .contains("ID 7");
    }

    @Test
    void aProducerIsNamedEvenIfAnotherPartitionLacksItOrHasTheSameEpoch() {
        note("a", 7, 0, false, false);
        note("a", 8, 0, false, false);
        note("b", 8, 0, false, false);

        assertThat(found.warnings()).singleElement().asString().endsWith("in part: 7, 8");
    }

    @Test
    void producersThatAreTooManyToExplainAreStillNamed() {
        for (int producer = 0; producer < 22; producer++) {
            note("a", producer, 0, true, false);
        }

        assertThat(found.warnings()).hasSize(21).last().asString().endsWith(": 20, 21");
    }
}
