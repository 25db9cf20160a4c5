package io.mlog.systemtests.transcripts;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.systemtests.harness.KafkaClients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.protocol.Errors;

/** A member that is a {@link KafkaShareConsumer}. */
final class ClientMember implements Member {
    private static final Duration POLL = Duration.ofMillis(500);

    private final Context context;
    private final KafkaShareConsumer<byte[], byte[]> consumer;
    private final List<ConsumerRecord<byte[], byte[]>> held = new ArrayList<>();

    ClientMember(Context context, Arguments arguments) {
        this.context = context;
        Map<String, Object> configs = new HashMap<>(arguments.configs());
        configs.put("group.id", context.group(arguments));
        consumer = KafkaClients.shareConsumer(context.address(), configs);
        consumer.subscribe(List.of(context.topic(arguments)));
    }

    @Override
    public String run(String verb, Arguments arguments) throws Exception {
        return switch (verb) {
            case "poll" -> poll(arguments.number("records", 1));
            case "ack" -> {
                Acknowledged.in(arguments).forEach(this::acknowledge);
                yield "";
            }
            case "commit" -> commit();
            case "lock" ->
                    consumer.acquisitionLockTimeoutMs().map(String::valueOf).orElse("unknown");
            case "close" -> {
                consumer.close();
                yield "";
            }
            default -> throw new IllegalArgumentException("unknown verb " + verb);
        };
    }

    private String poll(int records) throws Exception {
        held.clear();
        context.repeat(
                () -> {
                    consumer.poll(POLL).forEach(held::add);
                    return held.size();
                },
                count -> count >= records);
        return Delivered.joined(held.stream().map(ClientMember::delivered).toList());
    }

    private static Delivered delivered(ConsumerRecord<byte[], byte[]> record) {
        assertThat(new String(record.key(), UTF_8)).isEqualTo(TopicSteps.key(record.offset()));
        return new Delivered(
                record.partition(),
                record.offset(),
                record.offset(),
                record.deliveryCount().orElseThrow());
    }

    private void acknowledge(Acknowledged batch) {
        for (ConsumerRecord<byte[], byte[]> record : held) {
            if (record.partition() == batch.partition()
                    && record.offset() >= batch.first()
                    && record.offset() <= batch.last()) {
                consumer.acknowledge(record, AcknowledgeType.forId(batch.types().getFirst()));
            }
        }
    }

    private String commit() {
        return ShareResponses.sentence(
                consumer.commitSync().entrySet().stream()
                        .map(each ->
                                Delivered.prefix(each.getKey().partition())
                                        + each.getValue()
                                                .map(Errors::forException)
                                                .orElse(Errors.NONE)
                                                .name())
                        .sorted()
                        .toList());
    }

    @Override
    public void close() {
        consumer.close();
    }
}
