package io.mlog.systemtests.links;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.ApacheKafka;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.KafkaRelease;
import io.mlog.systemtests.harness.Ports;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.TestBroker;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** An operator creates, changes and deletes links, and makes mistakes. */
final class LinkLifecycleTest {
    @TempDir private Path dir;

    @ParameterizedTest
    @EnumSource(KafkaRelease.class)
    void aLinkFollowsTopicsPartitionsAndEffectiveConfigsButNoDeletion(KafkaRelease release)
            throws Exception {
        String prefix = Site.unique("life");
        String orders = prefix + "-orders";
        String later = prefix + "-later";
        String taken = prefix + "-taken";
        try (TestBroker broker = TestBroker.in(dir);
                Site source = Site.at(ApacheKafka.shared(release).address());
                Site target = Site.at(broker.address())) {
            broker.start();
            source.createTopic(
                    orders, 1, "segment.ms=999000", "unclean.leader.election.enable=true");
            source.produce(orders, 0, 5);
            String create =
                    "create old --from %s --topics %s.*".formatted(source.address(), prefix);

            assertThat(link(target, create + " --dry-run").ok().out())
                    .containsPattern("topics: 1 of \\d+, with 1 partition")
                    .containsPattern("disk space: [1-9]\\d+ B")
                    .doesNotContain("could not be checked", "lacks", "does not support");
            assertThat(target.admin().listTopics().names().get()).doesNotContain(orders);
            assertThat(link(target, create).ok().out()).contains("is created");
            assertThat(link(target, create).ok().out()).contains("already exists");
            target.assertCopy(source, orders);
            for (String name : List.of("retention.ms", "segment.ms")) {
                assertThat(config(target, orders, name)).isEqualTo(config(source, orders, name));
            }
            assertThat(config(target, orders, "unclean.leader.election.enable")).isEqualTo("false");

            target.createTopic(taken, 1);
            source.createTopic(taken, 2);
            source.createTopic(later, 1);
            source.produce(later, 0, 3);
            source.admin()
                    .createPartitions(Map.of(orders, NewPartitions.increaseTo(3)))
                    .all()
                    .get();
            AlterConfigOp reset =
                    new AlterConfigOp(
                            new ConfigEntry("segment.ms", ""), AlterConfigOp.OpType.DELETE);
            source.admin()
                    .incrementalAlterConfigs(Map.of(resource(orders), List.of(reset)))
                    .all()
                    .get();
            Await.until(
                    Site.LIMIT,
                    "the new partitions and the default config",
                    () ->
                            target.ends(orders).size() == 3
                                    && config(target, orders, "segment.ms").equals("604800000"));
            source.produce(orders, 5, 11);
            target.assertCopy(source, orders);
            target.assertCopy(source, later);
            target.awaitOutput(
                    "'%s' already exists in this cluster".formatted(taken), "why", "cluster");

            source.admin().deleteTopics(List.of(later)).all().get();
            target.awaitOutput(
                    "the source has deleted topic '%s'".formatted(later), "why", "cluster");
            assertThat(target.read(later, IsolationLevel.READ_COMMITTED)).hasSize(3);

            assertRejected(target, "delete old --yes", "--delete-topics");
            assertRejected(target, "delete old --delete-topics", "add --yes");
            assertThat(link(target, "delete old --delete-topics --yes").ok().out())
                    .contains(later, "is deleted");
            assertThat(link(target, "delete old --delete-topics --yes").ok().out())
                    .contains("does not exist");
            assertThat(target.admin().listTopics().names().get())
                    .contains(taken)
                    .doesNotContain(orders, later);
            assertThat(source.read(orders, IsolationLevel.READ_COMMITTED)).hasSize(11);
        }
    }

    @Test
    void mistakesAreRejectedAndChangesTakeEffect() throws Exception {
        try (BrokerProcess first = started("source");
                BrokerProcess second = started("target");
                Site source = Site.at(first.address());
                Site target = Site.at(second.address())) {
            for (String topic : List.of("orders", "payments", "taken")) {
                source.createTopic(topic, 1);
            }
            target.createTopic("taken", 1);
            String from = " --from " + source.address();

            assertRejected(target, "create old", "add --from");
            assertRejected(target, "create old --from 127.0.0.1", "is not HOST:PORT");
            assertRejected(
                    target,
                    "create old --from 127.0.0.1:" + Ports.firstOfFree(1),
                    "does not respond");
            assertRejected(target, "create old --from " + target.address(), "linked to itself");
            assertRejected(target, "create a/b" + from, "a link name must");
            assertRejected(
                    target, "create old --topics *" + from, "not a valid regular expression");
            assertRejected(target, "create old --limit 5Mb" + from, "must be bytes per second");
            assertRejected(target, "create old" + from, "'taken' already exists in this cluster");
            assertRejected(target, "pause old", "does not exist");
            assertRejected(target, "create old --topics orders,pay*" + from, "write 'pay.*'");
            assertThat(link(target, "create old --topics orders,pay" + from).ok().out())
                    .containsPattern("match no topic.*: pay\n");
            target.awaitCopy(source, "orders");

            assertRejected(target, "create old --topics payments" + from, "mlog link alter");
            assertRejected(
                    target, "create second --topics orders" + from, "already belongs to link old");
            assertRejected(
                    source, "create back --topics orders --from " + target.address(), "cycle");
            assertRejected(target, "alter old", "nothing to change");
            assertRejected(target, "alter old --from " + target.address(), "belongs to cluster");
            assertRejected(target, "alter old --topics .*", "'taken' already exists");

            link(target, "pause old --dry-run").ok();
            assertThat(link(target, "pause old").ok().out()).contains("is paused");
            assertThat(link(target, "pause old").ok().out()).contains("nothing was changed");
            assertThat(
                            link(target, "alter old --topics .* --exclude taken --limit 1.5MB")
                                    .ok()
                                    .out())
                    .contains("1.5 MB/s");
            assertThat(link(target, "describe old").ok().out()).contains("paused");
            source.produce("payments", 0, 3);
            link(target, "resume old").ok();
            target.assertCopy(source, "payments");

            first.kill9();
            assertThat(link(target, "alter old --limit none").ok().out())
                    .contains("remove the bandwidth limit");
            link(target, "delete old --delete-topics --yes").ok();
            Await.until(
                    Site.LIMIT,
                    "the link's clients to close",
                    () ->
                            second.threadNames().stream()
                                    .noneMatch(it -> it.startsWith("kafka-admin")));

            String unreachable = "127.0.0.1:" + Ports.firstOfFree(1);
            first.flag("--advertise-client-addr", unreachable).inJvm().start();
            assertRejected(target, "create old --dry-run" + from, "advertises " + unreachable);
        }
    }

    private BrokerProcess started(String name) throws Exception {
        BrokerProcess broker = BrokerProcess.in(dir.resolve(name));
        broker.start();
        return broker;
    }

    private static Ran link(Site site, String words) throws Exception {
        return site.mlog(("link " + words).split(" ", -1));
    }

    private static void assertRejected(Site site, String words, String reason) throws Exception {
        Ran ran = link(site, words);
        assertThat(ran.out() + ran.err()).as(words).contains(reason);
        assertThat(ran.exit()).as(words).isNotZero();
    }

    private static String config(Site site, String topic, String name) throws Exception {
        return site.admin()
                .describeConfigs(List.of(resource(topic)))
                .all()
                .get()
                .values()
                .iterator()
                .next()
                .get(name)
                .value();
    }

    private static ConfigResource resource(String topic) {
        return new ConfigResource(ConfigResource.Type.TOPIC, topic);
    }
}
