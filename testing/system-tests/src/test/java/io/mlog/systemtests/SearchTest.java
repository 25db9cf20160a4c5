package io.mlog.systemtests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.admin.Inspector;
import io.mlog.admin.SearchProgress;
import io.mlog.client.AdminClient;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.FetchedRecord;
import io.mlog.protocol.RecordFilter;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.SharedBroker;
import io.mlog.systemtests.harness.TestBroker;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;

/** A search reads a log through one buffer, which its matches outlive. */
class SearchTest {
    private static final int RECORDS = 200;

    @Test
    void matchesOfManyBatchesKeepTheirOwnBytes() throws Exception {
        TestBroker broker = SharedBroker.get();
        try (var producer = KafkaClients.producer(broker.address(), Map.of())) {
            for (int offset = 0; offset < RECORDS; offset++) {
                var record = new ProducerRecord<>("searched", 0, name(offset), text(offset));
                record.headers().add("name", name(offset));
                producer.send(record).get();
            }
        }

        assertThat(searchAll(broker))
                .hasSize(RECORDS)
                .allSatisfy(found -> {
                    Bytes name = Bytes.of(name(found.offset()));
                    assertThat(found.key()).isEqualTo(name);
                    assertThat(found.headers().getFirst().value()).isEqualTo(name);
                    assertThat(found.value()).isEqualTo(Bytes.of(text(found.offset())));
                });
    }

    private static List<FetchedRecord> searchAll(TestBroker broker) {
        List<FetchedRecord> found = new ArrayList<>();
        try (AdminClient admin = AdminClient.connect(broker.address())) {
            SearchProgress search =
                    new Inspector(admin).search("searched", OptionalInt.empty(), RecordFilter.ALL);
            while (!search.done()) {
                search = new Inspector(admin).searchOn(search, RECORDS, OptionalInt.empty());
                search.matches().forEach(match -> found.add(match.record()));
            }
        }
        return found;
    }

    private static byte[] name(long offset) {
        return ("record-" + offset).getBytes(UTF_8);
    }

    /** Now and then larger than the buffer has been. */
    private static byte[] text(long offset) {
        return (offset + " ").repeat(offset % 50 == 7 ? 80_000 : 1_000).getBytes(UTF_8);
    }
}
