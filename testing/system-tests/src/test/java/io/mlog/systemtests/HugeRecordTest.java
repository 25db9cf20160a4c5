package io.mlog.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.JsonRpc;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.TestBroker;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A small batch may decompress to more than the broker's heap has room for. */
class HugeRecordTest {
    @Test
    void aFetchOfItIsRefusedAndTheNextRecordIsServed(@TempDir Path folder) throws Exception {
        try (BrokerProcess broker = BrokerProcess.in(folder).environment("MLOG_HEAP", "96m")) {
            broker.start();
            try (var producer =
                    KafkaClients.producer(
                            broker.address(),
                            Map.of(
                                    "compression.type",
                                    "zstd",
                                    "max.request.size",
                                    100 << 20,
                                    "buffer.memory",
                                    100 << 20))) {
                producer.send(new ProducerRecord<>("huge", new byte[90 << 20])).get();
                producer.send(new ProducerRecord<>("huge", new byte[3])).get();
            }

            assertThat(fetch(broker, 0)).contains("MESSAGE_TOO_LARGE", "MLOG_HEAP");
            assertThat(fetch(broker, 1)).contains("\"AAAA\"");
        }
    }

    private static String fetch(TestBroker broker, int offset) throws IOException {
        return JsonRpc.call(
                broker.rpcPort(),
                "{\"id\":1,\"type\":\"Fetch\",\"topic\":\"huge\",\"offset\":%d}".formatted(offset));
    }
}
