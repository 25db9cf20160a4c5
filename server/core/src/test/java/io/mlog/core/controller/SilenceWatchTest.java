package io.mlog.core.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.MetadataMachine;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.quorum.Pings.Result;
import io.mlog.model.HostPort;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Broker 1 is the controller of five, and broker 2 is silent from time 0. Brokers 2 and 5 share a
 * rack.
 */
class SilenceWatchTest {
    private final MetadataImage image = fiveBrokers();
    private final FenceHistory history = new FenceHistory();
    private final SilenceWatch watch = new SilenceWatch(WatchTimes.DEFAULTS, "n1", history);
    private OptionalLong pauseOfSuspect = OptionalLong.of(0);
    private OptionalLong pauseOfOthers = OptionalLong.of(0);

    @Test
    void threeWitnessesPingOnceAfterAMissedHeartbeat() {
        assertThat(look(499)).isEmpty();
        assertThat(look(500)).containsExactly(ping(1, 1500), ping(5, 1500), ping(3, 1500));
        assertThat(look(3000)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "SILENT, SILENT, SILENT, 1",
        "SILENT, INCONCLUSIVE, SILENT, 1",
        "SILENT, INCONCLUSIVE, INCONCLUSIVE, 0",
        "INCONCLUSIVE, SILENT, SILENT, 0",
        "SILENT, SILENT, RESPONDED, 0",
        "RESPONDED, RESPONDED, RESPONDED, 0"
    })
    void aFenceNeedsTheControllerAndAnotherWitnessAndNoResponse(
            Result own, Result second, Result third, int fences) {
        inquire(own, second, third);
        assertThat(look(2000)).hasSize(fences).allMatch(WatchStep.Fence.class::isInstance);
    }

    @Test
    void aPausedControllerDiscardsTheReportsAndPingsAgain() {
        inquire(Result.SILENT, Result.SILENT, Result.SILENT);
        watch.interrupt();
        assertThat(look(3000)).isEmpty();
        assertThat(look(3100)).contains(ping(1, 1500));
    }

    @Test
    void aResponseToTheMetadataLogOutweighsThePings() {
        inquire(Result.SILENT, Result.SILENT, Result.SILENT);
        assertThat(watch.look(image, contacts(1400), 2000)).isEmpty();
    }

    @Test
    void aPingOutlastsTheAnnouncedPause() {
        pauseOfSuspect = OptionalLong.of(6000);
        assertThat(look(500)).isEmpty();
        pauseOfSuspect = OptionalLong.of(4000);
        assertThat(look(500)).contains(ping(1, 4000));
    }

    @Test
    void anEarlierReleaseIsNeitherSuspectNorWitness() {
        pauseOfSuspect = OptionalLong.empty();
        assertThat(look(500)).isEmpty();
        pauseOfSuspect = OptionalLong.of(0);
        pauseOfOthers = OptionalLong.empty();
        assertThat(look(500)).isEmpty();
    }

    @Test
    void fencesAreForgotten() {
        for (int i = 0; i < 4; i++) {
            history.update(i, Map.of(2, broker(2)), 0);
            history.update(i, Map.of(2, broker(2).in(true, false)), 0);
        }
        assertThat(look(FenceHistory.MEMORY_MS - 1)).isEmpty();
        assertThat(look(FenceHistory.MEMORY_MS)).contains(ping(1, 1500));
    }

    private void inquire(Result own, Result second, Result third) {
        look(500);
        watch.reported(broker(1), own);
        watch.reported(broker(5), second);
        watch.reported(broker(3), third);
    }

    private List<WatchStep> look(long nowMs) {
        return watch.look(image, contacts(nowMs), nowMs);
    }

    private List<SilenceWatch.Contact> contacts(long silentMs) {
        return Stream.of(2, 3, 4, 5)
                .map(id ->
                        id == 2
                                ? new SilenceWatch.Contact(broker(id), silentMs, pauseOfSuspect)
                                : new SilenceWatch.Contact(broker(id), 100, pauseOfOthers))
                .toList();
    }

    private WatchStep ping(int witness, long timeoutMs) {
        return new WatchStep.Ping(broker(witness), broker(2), timeoutMs);
    }

    private BrokerImage broker(int id) {
        return image.broker("n" + id).orElseThrow();
    }

    private static MetadataImage fiveBrokers() {
        MetadataMachine machine = new MetadataMachine(MetadataImage.EMPTY);
        machine.apply(1, new MetadataCommand.CreateCluster("c1", 2));
        for (int id = 1; id <= 5; id++) {
            HostPort address = new HostPort("127.0.0.1", id);
            machine.apply(
                    2L * id,
                    new MetadataCommand.RegisterBroker(
                            "n" + id, "d" + id, 1, null, address, address, "rack-" + id % 3, "1"));
            machine.apply(2L * id + 1, new MetadataCommand.UnfenceBroker(id, 1, List.of()));
        }
        return machine.image();
    }
}
