package io.mlog.systemtests.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.admin.SeekPlan;
import io.mlog.client.AdminClient;
import io.mlog.client.ProducerClient;
import io.mlog.client.StartAt;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.NewRecord;
import io.mlog.scale.Scale;
import io.mlog.systemtests.harness.TestBroker;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The console with much to show. */
@Tag("scaled")
@Timeout(900)
final class LargeConsoleTest {
    private static final int PARTITIONS = Scale.of(300, 10_000);

    @Test
    void manyPartitionsAreASmallOverviewAndCanBeSearched(@TempDir Path folder) throws Exception {
        try (Browser browser = new Browser();
                TestBroker large = TestBroker.in(folder.resolve("large"));
                AdminClient its = AdminClient.connect(large.address())) {
            large.start();
            its.createTopic("wide", Math.min(PARTITIONS, 1000), 1, Map.of());
            for (int partitions = 2000; partitions <= PARTITIONS; partitions += 1000) {
                its.addPartitions("wide", partitions);
            }
            try (ProducerClient producer = ProducerClient.connect(large.address())) {
                IntStream.range(0, PARTITIONS)
                        .mapToObj(each ->
                                producer.send(
                                        new TopicPartition("wide", each),
                                        NewRecord.of("key-" + each, "hay")))
                        .toList()
                        .forEach(CompletableFuture::join);
            }
            SeekPlan.of(its, "reader", Optional.of("wide"), Set.of(), new StartAt.Beginning())
                    .carryOut(its);
            assertThat(large.http("/api/overview").body())
                    .contains("\"partitions\":" + PARTITIONS)
                    .hasSizeLessThan(5000);
            String count = String.format(Locale.US, "%,d", PARTITIONS);
            int wanted = PARTITIONS * 7 / 9;
            browser.visit("http://" + large.address())
                    .see(count + " partitions")
                    .follow("wide")
                    .see("50 records so far")
                    .press("Search older records")
                    .see("100 records so far");
            browser.fill("Key equals", "key-" + wanted)
                    .press("Search")
                    .see("Search complete: 1 match")
                    .see(wanted + "@0");
            browser.follow("Partitions and consumers")
                    .follow("Next")
                    .see("101 to 200 of " + count)
                    .follow("reader")
                    .see("Lag: " + count + " records");
        }
    }
}
