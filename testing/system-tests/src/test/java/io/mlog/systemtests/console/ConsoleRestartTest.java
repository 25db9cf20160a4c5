package io.mlog.systemtests.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.TestBroker;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A page that is open while its broker is killed and started again. */
@Timeout(300)
final class ConsoleRestartTest {
    @Test
    void followingGoesOnWhereItWas(@TempDir Path folder) throws Exception {
        try (Browser browser = new Browser();
                BrokerProcess broker = BrokerProcess.in(folder)) {
            broker.start();
            write(broker, "a pear");
            browser.visit("http://" + broker.address() + "/topics/live")
                    .press("Follow")
                    .see("Following: 0 new records");
            write(broker, "an apple");
            browser.see("Following: 1 new record");

            broker.kill9();
            browser.see("The broker is not responding");
            broker.inJvm().start();
            write(broker, "a plum");

            browser.see("a plum").see("an apple").see("Following: 2 new records");
        }
    }

    private static void write(TestBroker broker, String value) throws Exception {
        try (var producer = KafkaClients.producer(broker.address(), Map.of())) {
            producer.send(new ProducerRecord<>("live", value.getBytes(UTF_8))).get();
        }
    }
}
