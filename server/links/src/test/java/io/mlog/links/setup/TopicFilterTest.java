package io.mlog.links.setup;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TopicFilterTest {
    private static final List<String> TOPICS = List.of("orders.eu", "orders-eu", "users");

    @ParameterizedTest
    @CsvSource({"orders.eu, orders.eu", "orders.*, orders.eu orders-eu", "user., users"})
    void theNameOfATopicSelectsNoOtherTopic(String pattern, String selected) {
        assertThat(TOPICS)
                .filteredOn(TopicFilter.among(TOPICS, List.of(pattern)))
                .containsExactly(selected.split(" "));
    }
}
