package io.mlog.systemtests.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.admin.Inspector;
import io.mlog.admin.SearchProgress;
import io.mlog.client.AdminClient;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.NewRecord;
import io.mlog.protocol.RecordFilter;
import io.mlog.systemtests.harness.KafkaClients;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import java.util.stream.LongStream;
import org.apache.kafka.clients.producer.ProducerRecord;

/** The topic {@code events}, and what searches must find in it. */
final class Events {
    static final int RECORDS = 3000;
    static final int PARTITIONS = 6;

    private final long beginMs = System.currentTimeMillis() - 3_600_000;

    /** Record N has the time N. A run of large ones makes the scans narrow their windows. */
    void write(String addresses) {
        Random random = new Random(1);
        try (var producer = KafkaClients.producer(addresses, Map.of("compression.type", "lz4"))) {
            for (int number = 0; number < RECORDS; number++) {
                boolean large = number >= 1000 && number < 1030;
                var _ =
                        producer.send(
                                new ProducerRecord<>(
                                        "events",
                                        large ? 0 : random.nextInt(PARTITIONS),
                                        beginMs + number,
                                        ("key-" + number % 7).getBytes(UTF_8),
                                        new byte[large ? 900_000 : 20]));
            }
        }
    }

    void searchesAreExact(AdminClient admin) {
        List<Long> all = LongStream.range(0, RECORDS).boxed().toList().reversed();
        assertThat(find(admin, RecordFilter.ALL, 137)).isEqualTo(all);
        assertThat(find(admin, RecordFilter.ofKey(Bytes.utf8("key-3")), 41))
                .isEqualTo(all.stream().filter(number -> number % 7 == 3).toList());
        assertThat(find(admin, RecordFilter.ALL, 137, true)).isEqualTo(all.reversed());
        assertThat(find(admin, RecordFilter.ofKey(Bytes.utf8("key-3")), 41, true))
                .isEqualTo(all.reversed().stream().filter(number -> number % 7 == 3).toList());
        assertThat(new Inspector(admin).volume("events", 3).bars())
                .containsExactly(1000L, 1000L, 1000L);

        admin.produce(
                new TopicPartition("events", 2),
                new NewRecord(
                        null, Bytes.utf8("late"), List.of(), OptionalLong.of(beginMs + 2001)));
        RecordFilter moment =
                new RecordFilter(
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        OptionalLong.of(beginMs + 2000),
                        OptionalLong.of(beginMs + 2003));
        assertThat(find(admin, moment, 1)).containsExactly(2002L, 2001L, 2000L, 2001L);
        assertThat(find(admin, moment, 1, true)).containsExactly(2000L, 2001L, 2002L, 2001L);
    }

    List<Long> find(AdminClient admin, RecordFilter filter, int atOnce) {
        return find(admin, filter, atOnce, false);
    }

    private List<Long> find(
            AdminClient admin, RecordFilter filter, int atOnce, boolean oldestFirst) {
        List<Long> numbers = new ArrayList<>();
        SearchProgress search =
                new Inspector(admin)
                        .search("events", OptionalInt.empty(), filter)
                        .from(OptionalLong.empty(), oldestFirst);
        while (!search.done()) {
            search = new Inspector(admin).searchOn(search, atOnce, OptionalInt.of(10));
            assertThat(search.matches()).hasSizeLessThanOrEqualTo(atOnce);
            search.matches().forEach(match -> numbers.add(match.record().timestampMs() - beginMs));
        }
        return numbers;
    }
}
