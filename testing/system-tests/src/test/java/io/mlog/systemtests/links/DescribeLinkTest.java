package io.mlog.systemtests.links;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.ApacheKafka;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.SecureFiles;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The progress of a link into a secure cluster, and who may manage it. */
@Timeout(300)
final class DescribeLinkTest {
    @Test
    void progressIsShownEvenDuringAPauseAndChangesNeedAlterAndAreAudited(@TempDir Path directory)
            throws Exception {
        try (Site source = Site.at(ApacheKafka.shared().address());
                BrokerProcess broker = BrokerProcess.in(directory.resolve("data"))) {
            SecureFiles files = SecureFiles.secure(directory.resolve("security"), broker);
            broker.start();
            assertThat(files.mlog("link", "list").ok().out()).isEqualTo("no links\n");
            assertThat(files.mlog("link", "describe", "old").err()).contains("does not exist");
            assertThat(broker.threadNames()).noneMatch(name -> name.contains("link"));
            broker.stop();
            broker.inJvm().start();

            String topic = Site.unique("described");
            source.createTopic(topic, 1);
            try (var producer = KafkaClients.producer(source.address(), Map.of())) {
                for (int i = 0; i < 3_000; i++) {
                    var _ = producer.send(new ProducerRecord<>(topic, new byte[10_000]));
                }
            }
            files.mlog(
                            "link",
                            "create",
                            "old",
                            "--from",
                            source.address(),
                            "--topics",
                            topic,
                            "--limit",
                            "100000")
                    .ok();
            assertThat(awaitDescription(files, "time left"))
                    .containsPattern("copied +\\d\\d? %")
                    .containsPattern("lag +[1-9]")
                    .containsPattern("limit +100 KB/s");

            files.mlog("link", "alter", "old", "--limit", "none").ok();
            assertThat(awaitDescription(files, "100 %")).doesNotContain("time left", "limit");
            awaitDescription(files, "Nothing prevents a cutover");
            assertThat(files.mlog("link", "list", "--output", "json").ok().out())
                    .contains("\"copiedOffsets\":3000,\"lag\":0");

            files.security("add-client", "--name", "viewer").ok();
            files.mlog("acl", "add", "--user", "CN=viewer", "--operation", "DESCRIBE", "--cluster")
                    .ok();
            assertThat(
                            Commands.run(
                                            Site.LIMIT,
                                            files.as("viewer").with("link", "pause", "old"))
                                    .err())
                    .contains("not allowed to ALTER cluster");
            assertThat(Commands.run(Site.LIMIT, files.as("viewer").with("link", "list")).ok().out())
                    .containsPattern("following +1 +0 ");

            files.mlog("link", "pause", "old").ok();
            source.produce(topic, 0, 1_000);
            assertThat(awaitDescription(files, "lag     1000"))
                    .containsPattern("state +paused")
                    .containsPattern("copied +75 %")
                    .doesNotContain("time left")
                    .contains("A cutover is not possible yet");
            assertThat(files.mlog("why", "cluster").out()).contains("Link old is paused");
            for (String change : List.of("create", "alter", "pause")) {
                Await.eventually(() ->
                        broker.output()
                                .contains("\"what\":\"%s\",\"on\":\"link old\"".formatted(change)));
            }
        }
    }

    private static String awaitDescription(SecureFiles files, String text) {

        AtomicReference<String> output = new AtomicReference<>("");
        Await.until(
                Site.LIMIT,
                text,
                () -> {
                    output.set(files.mlog("link", "describe", "old").ok().out());
                    return output.toString().contains(text);
                });
        return output.toString();
    }
}
