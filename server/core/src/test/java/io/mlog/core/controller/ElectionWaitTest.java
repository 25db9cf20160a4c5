package io.mlog.core.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.TopicPartition;
import java.util.List;
import org.junit.jupiter.api.Test;

class ElectionWaitTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final TopicPartition LOGS = new TopicPartition("logs", 0);

    private final ElectionWait wait = new ElectionWait(1000);

    @Test
    void eachPartitionWaitsFromWhenItWasFirstSeen() {
        assertThat(wait.over(List.of(ORDERS), 100)).isEmpty();
        assertThat(wait.over(List.of(ORDERS, LOGS), 1099)).isEmpty();

        assertThat(wait.over(List.of(ORDERS, LOGS), 1100)).containsExactly(ORDERS);
        assertThat(wait.over(List.of(LOGS), 2099)).containsExactly(LOGS);
    }

    @Test
    void whoseWaitIsOverIsToldUntilSomebodyLeads() {
        wait.over(List.of(ORDERS), 0);

        assertThat(wait.over(List.of(ORDERS), 1000)).containsExactly(ORDERS);
        assertThat(wait.over(List.of(ORDERS), 2000)).containsExactly(ORDERS);
    }

    @Test
    void theNextTimeItWaitsAnew() {
        wait.over(List.of(ORDERS), 0);
        wait.over(List.of(), 900);

        assertThat(wait.over(List.of(ORDERS), 1500)).isEmpty();
        assertThat(wait.over(List.of(ORDERS), 2500)).containsExactly(ORDERS);
    }

    @Test
    void noWaitIsNone() {
        assertThat(new ElectionWait(0).over(List.of(ORDERS), 5)).containsExactly(ORDERS);
    }
}
