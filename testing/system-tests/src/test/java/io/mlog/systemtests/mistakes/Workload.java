package io.mlog.systemtests.mistakes;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.systemtests.harness.KafkaClients;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;

/** Writes numbered records and schemas through one broker, and reads them back. */
record Workload(String address) {
    void write(String topic, int from, int to) throws Exception {
        try (var producer = KafkaClients.producer(address, Map.of("acks", "all"))) {
            List<Future<?>> sent = new ArrayList<>();
            for (int number = from; number < to; number++) {
                sent.add(
                        producer.send(
                                new ProducerRecord<>(
                                        topic,
                                        ByteBuffer.allocate(16_384).putInt(number).array())));
            }
            for (Future<?> each : sent) {
                each.get();
            }
        }
    }

    void assertHas(String topic, int count) {
        assertThat(
                        KafkaClients.readAll(address, topic).stream()
                                .map(value -> ByteBuffer.wrap(value).getInt())
                                .toList())
                .as(topic)
                .isEqualTo(IntStream.range(0, count).boxed().toList());
    }

    /** Registers a primitive Avro type under its own name, and returns the schema ID. */
    int register(String type) throws Exception {
        HttpRequest request =
                HttpRequest.newBuilder(
                                URI.create(
                                        "http://%s/subjects/%s/versions".formatted(address, type)))
                        .header("Content-Type", "application/vnd.schemaregistry.v1+json")
                        .POST(
                                HttpRequest.BodyPublishers.ofString(
                                        "{\"schema\":\"\\\"%s\\\"\"}".formatted(type)))
                        .build();
        try (HttpClient http = HttpClient.newHttpClient()) {
            HttpResponse<String> response =
                    http.send(request, HttpResponse.BodyHandlers.ofString());
            assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
            return Integer.parseInt(response.body().replaceAll("(?s).*\"id\":(\\d+).*", "$1"));
        }
    }
}
