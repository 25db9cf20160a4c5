package io.mlog.core.links;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VendorTopicsTest {
    @ParameterizedTest
    @CsvSource({
        "__amazon_msk_canary, .*, true",
        "__amazon_msk_canary, _.*, true",
        "__amazon_msk_canary, __amazon_msk_canary, false",
        "_confluent-command, .*, true",
        "_confluent-command, (orders|_confluent-.*), false",
        "strimzi.cruisecontrol.metrics, strimzi\\.cruisecontrol\\..*, false",
        "_confluent-ksql-default__command_topic, .*, false",
        "_schemas, .*, false"
    })
    void aVendorsTopicIsLeftOutUnlessAPatternNamesIt(
            String topic, String pattern, boolean leftOut) {
        assertThat(VendorTopics.isLeftOut(topic, List.of(pattern))).isEqualTo(leftOut);
    }
}
