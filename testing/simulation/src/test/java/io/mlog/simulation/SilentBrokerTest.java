package io.mlog.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.controller.WatchTimes;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.model.TopicId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Failure detection with the product's timeouts, in virtual time. Broker 1 leads the partition. */
final class SilentBrokerTest {
    private final Set<Integer> everFenced = new TreeSet<>();
    private Scene scene = start(3);

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aFrozenLeaderIsReplacedLongBeforeItsSessionExpires(int controller) {
        moveController(controller);
        freeze(1, 3000);
        scene.run(2300);
        assertThat(everFenced).containsExactly(1);
        assertThat(scene.decided().leader()).isEqualTo(2);
        scene.settle();
    }

    @Test
    void pausesOfOneSecondFenceNobody() {
        for (int round = 0; round < 18; round++) {
            freeze(round / 3 % 3 + 1, 1000);
            scene.run(1010);
        }
        assertThat(everFenced).isEmpty();
    }

    @Test
    void aBrokerThatOnlyTheControllerCannotReachKeepsItsSession() {
        scene.cutBothWays(1, 2);
        assertFencedOnlyBySession(1);
    }

    @Test
    void theOnlyReplicaOfAPartitionKeepsItsSession() {
        scene.quorum()
                .apply(
                        new MetadataCommand.CreateTopic(
                                "single", new TopicId(5, 5), 1, 1, List.of(List.of(1)), Map.of()));
        freeze(1, 9000);
        assertFencedOnlyBySession(1);
    }

    @Test
    void twoSilentBrokersKeepTheirSessions() {
        scene = start(5);
        freeze(4, 9000);
        scene.run(300);
        freeze(5, 9000);
        assertFencedOnlyBySession(4, 5);
    }

    @Test
    void aBrokerThatFailsRightAfterAnotherKeepsItsSessionUnderTheNextController() {
        scene = start(5);
        freeze(4, 20_000);
        scene.run(2300);
        freeze(2, 9000);
        scene.run(5000);
        assertThat(everFenced).containsExactly(4);
    }

    @Test
    void aFlappingBrokerGetsMoreTimeAlsoFromTheNextController() {
        for (int round = 0; round < 2; round++) {
            freeze(1, 2500);
            scene.run(4000);
            assertThat(everFenced).containsExactly(1);
            everFenced.clear();
        }
        moveController(3);
        freeze(1, 5000);
        scene.run(3300);
        assertThat(everFenced).isEmpty();
        scene.run(700);
        assertThat(everFenced).containsExactly(1);
    }

    private void assertFencedOnlyBySession(Integer... brokers) {
        scene.run(5400);
        assertThat(everFenced).isEmpty();
        scene.run(1000);
        assertThat(everFenced).containsExactly(brokers);
    }

    private Scene start(int brokers) {
        Scene started =
                new Scene(Settings.PLAIN.withBrokers(brokers).withWatchTimes(WatchTimes.DEFAULTS));
        started.quorum().moveLeader(2);
        started.run(2000);
        started.quorum()
                .listen(image ->
                        image.brokers().values().stream()
                                .filter(BrokerImage::fenced)
                                .forEach(broker -> everFenced.add(broker.id())));
        return started;
    }

    private void moveController(int broker) {
        scene.quorum().moveLeader(broker);
        scene.run(500);
    }

    private void freeze(int broker, long ms) {
        scene.broker(broker).sleep(ms * 1000);
    }
}
