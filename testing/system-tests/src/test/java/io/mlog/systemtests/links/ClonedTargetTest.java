package io.mlog.systemtests.links;

import static io.mlog.systemtests.links.CutoverSteps.openTransaction;
import static io.mlog.systemtests.links.CutoverSteps.ownConfigs;
import static io.mlog.systemtests.links.Site.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.systemtests.harness.ApacheKafka;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.Child;
import io.mlog.systemtests.harness.Folders;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.TestBroker;
import io.mlog.systemtests.restore.BackupStore;
import io.mlog.systemtests.tiering.TieredTopic;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A target is cloned and restored in the middle of a cutover and of a rollback. */
final class ClonedTargetTest {
    // Each is the name of a link and of its topic.
    private final String moving = Site.unique("moving");
    private final String returning = Site.unique("returning");

    /** A topic of the cutover whose fence an operator removes on Kafka. */
    private final String reopened = moving + "-reopened";

    @Test
    void aCloneOrARestoredClusterChangesTheSourceOnlyOnRequest(@TempDir Path directory)
            throws Exception {
        BackupStore store = BackupStore.in(directory);
        try (BrokerProcess broker = BrokerProcess.in(directory.resolve("original"));
                Site source = Site.at(ApacheKafka.shared().address());
                Site target = Site.at(broker.address())) {
            broker.flag("--remote-store", store.url()).start();
            // A link adds new topics while one of its topics follows.
            for (String topic : List.of(moving, reopened, returning, returning + "-following")) {
                source.createTopic(topic, 1);
            }
            target.link(moving, source, moving + ".*");
            target.link(returning, source, returning + ".*");
            target.mlog("link", "cutover", returning, "--topics", returning, "--yes").ok();
            // The backup would wait for the open transactions.
            for (String topic : List.of(moving, returning)) {
                new TieredTopic(target.admin(), topic, "")
                        .set(Map.of("remote.backup.enable", "false"));
            }

            try (var onSource = openTransaction(source.address(), Map.of(), moving);
                    var onTarget = openTransaction(target.address(), Map.of(), returning)) {
                try (Child _ = runUntil("fenced 2 topics", target, "cutover", moving);
                        Child _ = runUntil("now rejects writes", target, "rollback", returning)) {
                    target.mlog("cluster", "backup").ok();
                    broker.kill9();
                }
                onSource.commitTransaction();
                new TieredTopic(source.admin(), reopened, "")
                        .set(Map.of("max.message.bytes", "5000"));

                Folders.copy(broker.dataDir(), directory.resolve("clone"));
                broker.start(broker.launchOn(directory.resolve("clone")));
                onTarget.commitTransaction();
            }
            restoreAndWrite(store, directory.resolve("restored"));

            // Nothing holds either switch now. A second round begins after the first has ended.
            for (String round : List.of("-first", "-second")) {
                source.createTopic(moving + round, 1);
                source.createTopic(returning + round, 1);
                target.awaitCopy(source, moving + round);
                target.awaitCopy(source, returning + round);
            }
            target.awaitOutput("cutover of " + moving + " was interrupted", "why", "cluster");
            target.awaitOutput("rollback of " + returning + " was interrupted", "why", "cluster");
            assertSource(source, moving, 78, 2);
            assertSource(source, reopened, 5000, 0);
            assertSource(source, returning, 78, 0);

            target.mlog("link", "rollback", returning, "--yes").ok();
            source.assertCopy(target, returning);
        }
    }

    private void restoreAndWrite(BackupStore store, Path dataDir) throws Exception {
        try (TestBroker broker = TestBroker.in(dataDir);
                Site restored = Site.at(broker.address())) {
            broker.flag("--remote-store", store.url()).start();
            assertThat(BackupStore.restore(broker.address(), store.url(), "--yes").ok().err())
                    .contains("link '%s' is not restored".formatted(moving));
            restored.produce(moving, 0, 20);
            restored.produce(returning, 0, 20);
            assertThat(restored.mlog("link", "list").ok().out()).doesNotContain(moving, returning);
        }
    }

    private static Child runUntil(String progress, Site target, String command, String link)
            throws Exception {
        Child child =
                Child.start(
                        Launch.bin("mlog", "link", command, link, "--yes", "--timeout", "10m")
                                .with("--addrs", target.address()));
        try {
            child.out().awaitLine(LIMIT, progress, line -> line.contains(progress));
            return child;
        } catch (Exception | AssertionError failure) {
            child.close();
            throw failure;
        }
    }

    private static void assertSource(Site source, String topic, int limit, long end)
            throws Exception {
        assertThat(ownConfigs(source, topic)).containsExactly("max.message.bytes=" + limit);
        assertThat(source.ends(topic).values()).as(topic).containsExactly(end);
    }
}
