package io.mlog.systemtests.links;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * An application with an idempotent producer, a transactional producer, and a consumer for each
 * group protocol. It runs in its own process, so that it can use any version of Kafka's clients.
 *
 * <p>The arguments are the address, the topic, the protocols and further settings. The input line
 * {@code send} produces the next ten numbers. Any other line is written in a transaction.
 */
final class RunningClients {
    private final Map<String, Object> common = new HashMap<>();
    private final String topic;

    private RunningClients(List<String> arguments) {
        topic = arguments.get(1);
        common.put("bootstrap.servers", arguments.get(0));
        for (String part : List.of("key", "value")) {
            common.put(part + ".serializer", StringSerializer.class);
            common.put(part + ".deserializer", StringDeserializer.class);
        }
        for (String setting : arguments.subList(3, arguments.size())) {
            String[] parts = setting.split("=", 2);
            common.put(parts[0], parts[1]);
        }
    }

    public static void main(String[] arguments) throws Exception {
        Thread.setDefaultUncaughtExceptionHandler((_, e) -> System.out.println("failed " + e));
        RunningClients clients = new RunningClients(List.of(arguments));
        for (String protocol : arguments[2].split(",", -1)) {
            Thread.ofPlatform()
                    .daemon()
                    .start(
                            protocol.equals("share")
                                    ? clients::share
                                    : () -> clients.consume(protocol));
        }
        clients.produce(new BufferedReader(new InputStreamReader(System.in, UTF_8)));
    }

    private void produce(BufferedReader commands) throws Exception {
        KafkaProducer<String, String> producer = new KafkaProducer<>(common);
        KafkaProducer<String, String> transactional = transactional();
        int next = 0;
        for (String line = commands.readLine(); line != null; line = commands.readLine()) {
            if (line.equals("send")) {
                for (int count = 0; count < 10; count++) {
                    String number = Integer.toString(next++);
                    producer.send(
                            new ProducerRecord<>(topic, number),
                            (_, e) ->
                                    System.out.println(
                                            e == null ? "acknowledged " + number : "failed " + e));
                }
                continue;
            }
            try {
                transact(transactional, line);
            } catch (KafkaException e) {
                System.out.println("transaction rejected: " + e + ", " + e.getCause());
                transactional.close(Duration.ZERO);
                transactional = transactional();
                transact(transactional, line);
            }
        }
    }

    private KafkaProducer<String, String> transactional() {
        KafkaProducer<String, String> producer =
                new KafkaProducer<>(with(Map.of("transactional.id", topic)));
        producer.initTransactions();
        return producer;
    }

    private void transact(KafkaProducer<String, String> producer, String value) {
        producer.beginTransaction();
        producer.send(new ProducerRecord<>(topic + ".transactions", value));
        producer.commitTransaction();
        System.out.println("committed " + value);
    }

    private void consume(String protocol) {
        Map<String, Object> settings =
                Map.of(
                        "group.id",
                        topic + "." + protocol,
                        "group.protocol",
                        protocol,
                        "auto.offset.reset",
                        "earliest",
                        "auto.commit.interval.ms",
                        500);
        try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(with(settings))) {
            consumer.subscribe(List.of(topic));
            while (true) {
                consumer.poll(Duration.ofSeconds(1))
                        .forEach(
                                record -> System.out.println(protocol + " read " + record.value()));
            }
        }
    }

    private void share() {
        try (KafkaShareConsumer<String, String> consumer =
                new KafkaShareConsumer<>(with(Map.of("group.id", topic + ".share")))) {
            consumer.subscribe(List.of(topic));
            while (true) {
                consumer.poll(Duration.ofSeconds(1))
                        .forEach(record -> System.out.println("share read " + record.value()));
            }
        }
    }

    private Map<String, Object> with(Map<String, Object> more) {
        Map<String, Object> settings = new HashMap<>(common);
        settings.putAll(more);
        return settings;
    }
}
