package io.mlog.systemtests.harness;

import io.mlog.fixtures.Await;
import io.mlog.scale.Scale;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Changes a topic's configuration over and over, each time by a command of the metadata, whoever
 * leads it. What fails is tried again.
 */
public final class ConfigChanges implements AutoCloseable {
    private static final long LEAST_RETENTION_MS = 86_400_000;
    private static final long PAUSE_MS = 20;

    /** The pause between changes while no caller waits for them. */
    private static final long UNAWAITED_PAUSE_MS = Scale.of(100, 0);

    private final Admin admin;
    private final ConfigResource topic;
    private final Thread thread;
    private final AtomicLong made = new AtomicLong();
    private volatile long wanted;
    private volatile boolean stopping;

    /** Begins at once. */
    public ConfigChanges(String addresses, String topic) {
        this.admin = KafkaClients.admin(addresses);
        this.topic = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        this.thread = Thread.ofPlatform().daemon().name("config-changes").start(this::change);
    }

    private void change() {
        try {
            while (!stopping) {
                try {
                    changeOnce();
                    if (made.incrementAndGet() >= wanted) {
                        Thread.sleep(UNAWAITED_PAUSE_MS);
                    }
                } catch (ExecutionException again) {
                    Thread.sleep(PAUSE_MS);
                }
            }
        } catch (InterruptedException ending) {
            Thread.currentThread().interrupt();
        }
    }

    private void changeOnce() throws ExecutionException, InterruptedException {
        String value = Long.toString(LEAST_RETENTION_MS + made.get());
        admin.incrementalAlterConfigs(
                        Map.of(
                                topic,
                                List.of(
                                        new AlterConfigOp(
                                                new ConfigEntry("retention.ms", value),
                                                AlterConfigOp.OpType.SET))))
                .all()
                .get();
    }

    /** Waits until so many more are made. */
    public void awaitMore(Duration limit, long more) {
        wanted = made.get() + more;
        Await.until(limit, more + " more changes of the metadata", () -> made.get() >= wanted);
    }

    @Override
    public void close() {
        stopping = true;
        thread.interrupt();
        admin.close(Duration.ofSeconds(1));
    }
}
