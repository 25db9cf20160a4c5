package io.mlog.test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Kafka's own clients, a new one for each call. */
record Clients(Map<String, Object> chosen) {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    Clients(MlogBroker broker) {
        this(Map.of("bootstrap.servers", broker.bootstrapServers()));
    }

    Clients(MlogCluster cluster) {
        this(Map.of("bootstrap.servers", cluster.bootstrapServers()));
    }

    Clients with(String name, String value) {
        Map<String, Object> more = settings();
        more.put(name, value);
        return new Clients(more);
    }

    KafkaProducer<String, String> producer() {
        return new KafkaProducer<>(settings(), new StringSerializer(), new StringSerializer());
    }

    void send(String topic, String... values) throws Exception {
        try (KafkaProducer<String, String> producer = producer()) {
            for (String value : values) {
                producer.send(new ProducerRecord<>(topic, value))
                        .get(LIMIT.toSeconds(), TimeUnit.SECONDS);
            }
        }
    }

    /** The next records of a group, which then has read them; at least {@code count}. */
    List<String> read(String group, String topic, int count) {
        Map<String, Object> settings = settings();
        settings.put("group.id", group);
        settings.put("auto.offset.reset", "earliest");
        List<String> values = new ArrayList<>();
        try (KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(topic));
            long deadline = System.nanoTime() + LIMIT.toNanos();
            while (values.size() < count && System.nanoTime() < deadline) {
                consumer.poll(Duration.ofSeconds(1)).forEach(record -> values.add(record.value()));
            }
        }
        return values;
    }

    /** What one fetch brings of the first partition. */
    List<String> readWithoutGroup(String topic) {
        List<String> values = new ArrayList<>();
        try (KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(
                        settings(), new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(new TopicPartition(topic, 0)));
            consumer.seekToBeginning(consumer.assignment());
            consumer.poll(LIMIT).forEach(record -> values.add(record.value()));
        }
        return values;
    }

    /** Names and numbers of partitions. */
    Map<String, Integer> topics() throws Exception {
        Map<String, Integer> partitions = new TreeMap<>();
        try (Admin admin = Admin.create(settings())) {
            for (TopicDescription topic :
                    admin.describeTopics(admin.listTopics().names().get())
                            .allTopicNames()
                            .get()
                            .values()) {
                partitions.put(topic.name(), topic.partitions().size());
            }
        }
        return partitions;
    }

    TopicPartitionInfo firstPartition(String topic) throws Exception {
        try (Admin admin = Admin.create(settings())) {
            Map<String, TopicDescription> one =
                    admin.describeTopics(List.of(topic)).allTopicNames().get();
            return one.values().iterator().next().partitions().get(0);
        }
    }

    void create(NewTopic topic) throws Exception {
        try (Admin admin = Admin.create(settings())) {
            admin.createTopics(List.of(topic)).all().get();
        }
    }

    private Map<String, Object> settings() {
        return new TreeMap<>(chosen);
    }
}
