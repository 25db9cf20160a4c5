package io.mlog.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.rpc.FakeBroker;
import io.mlog.fixtures.rpc.FakeBroker.Verdict;
import io.mlog.fixtures.rpc.FakeLogs;
import io.mlog.protocol.DescribeTopic;
import io.mlog.protocol.NewRecord;
import io.mlog.protocol.ProduceBatch;
import io.mlog.protocol.RpcRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class BatchLimitTest {
    private static final int LIMIT_BYTES = 20_000;

    private final FakeLogs logs = new FakeLogs().topic("t", 1);
    @AutoClose private final FakeBroker broker = new FakeBroker(logs);

    BatchLimitTest() throws IOException {
        broker.script(this::withLimit);
    }

    @Test
    void batchesStayBelowTheMaxMessageBytesOfTheTopic() {
        ProducerConfig config =
                ProducerConfig.builder()
                        .addresses(broker.address().toString())
                        .linger(Duration.ofSeconds(20))
                        .build();
        try (ProducerClient producer = ProducerClient.connect(config)) {
            var stored =
                    producer.send("t", Collections.nCopies(200, NewRecord.of("x".repeat(500))));
            producer.flush();
            assertThat(stored.join()).hasSize(200);
        }

        assertThat(broker.received(ProduceBatch.Request.class))
                .hasSizeLessThan(20)
                .allSatisfy(
                        batch -> assertThat(batch.records()).hasSizeLessThan(LIMIT_BYTES / 500));
    }

    private Verdict withLimit(RpcRequest<?> request) {
        if (request instanceof DescribeTopic.Request
                && logs.serve(request, broker.address()).orElseThrow()
                        instanceof DescribeTopic.Response topic) {
            var limit =
                    new DescribeTopic.Config(
                            "max.message.bytes", Optional.of(String.valueOf(LIMIT_BYTES)), "topic");
            return new Verdict.Answer(
                    new DescribeTopic.Response(
                            topic.topic(),
                            topic.topicId(),
                            1,
                            List.of(limit),
                            topic.partitions(),
                            Optional.empty()));
        }
        return new Verdict.Serve();
    }
}
