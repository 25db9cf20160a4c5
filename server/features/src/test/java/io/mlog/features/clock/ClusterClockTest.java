package io.mlog.features.clock;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.access.AccessImage;
import io.mlog.core.clock.TrustedTime;
import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.features.client.BrokerClient;
import io.mlog.features.client.Lane;
import io.mlog.features.client.PeerRequest;
import io.mlog.features.client.Route;
import io.mlog.fixtures.ManualTimer;
import io.mlog.model.ErrorCode;
import io.mlog.model.HostPort;
import io.mlog.model.MlogException;
import io.mlog.protocol.DescribeClock;
import io.mlog.protocol.RpcRequest;
import io.mlog.protocol.RpcResponse;
import io.mlog.services.cluster.FindingReport;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ClusterClockTest {
    private static final long DAY_MS = 86_400_000;

    private final ManualTimer time = new ManualTimer();
    private final Map<Integer, BrokerImage> brokers = new HashMap<>();
    private final Map<Integer, ErrorCode> failures = new HashMap<>();
    private long errorMs;
    private int requests;
    private Optional<TrustedTime> stored = Optional.empty();

    /** 0, as from brokers of 0.4.0. */
    private long peersTrustedMs;

    @Test
    void aBrokerThatStartsWithAWrongClockDeletesNothingUntilAPeerResponds() {
        errorMs = 9 * DAY_MS;
        failures.putAll(Map.of(2, ErrorCode.REQUEST_TIMED_OUT, 3, ErrorCode.NOT_READY));
        ClusterClock clock = firstOf(3);
        pass(clock, 1000);
        assertThat(deletionMs(clock)).isZero();
        assertThat(findings(clock)).isEmpty();

        pass(clock, 60_000);
        assertThat(findings(clock)).contains("RETENTION_PAUSED");

        failures.remove(2);
        pass(clock, 1000);
        assertThat(deletionMs(clock)).isEqualTo(time.millis());
        assertThat(findings(clock)).contains("CLOCK_SKEW", "node-1 is 9 d ahead of node-2.");

        failures.remove(3);
        pass(clock, 1000);
        assertThat(findings(clock)).contains("node-1 is 9 d ahead of the majority");

        errorMs = 0;
        assertThat(findings(clock)).isEmpty();
    }

    @Test
    void aSlowClockStampsWithTheOnlyOtherClockAndDeletesByItsOwn() {
        errorMs = -9 * DAY_MS;
        failures.put(3, ErrorCode.REQUEST_TIMED_OUT);
        ClusterClock clock = firstOf(3);
        pass(clock, 1000);

        assertThat(clock.stampMs(clock.millis())).isEqualTo(time.millis());
        assertThat(clock.recordClock().millis()).isEqualTo(time.millis());
        assertThat(clock.laterMs()).hasValue(time.millis());
        assertThat(deletionMs(clock)).isEqualTo(time.millis() + errorMs);
    }

    @Test
    void stateThatASlowClockHasDatedKeepsAgingByItForOneRetentionAfterTheCorrection() {
        errorMs = -9 * DAY_MS;
        ClusterClock clock = firstOf(2);
        pass(clock, 1000);
        pass(clock, 1000);
        long datedMs = clock.millis();

        errorMs = 0;
        pass(clock, DAY_MS);
        assertThat(clock.limit(clock.millis(), DAY_MS) - datedMs).isEqualTo(DAY_MS);
        assertThat(deletionMs(clock)).isEqualTo(time.millis());

        pass(clock, 1);
        assertThat(clock.limit(clock.millis(), DAY_MS)).isEqualTo(time.millis());
    }

    @Test
    void aSlowClockThatAMajorityHasOutvotedDelaysNothingAfterItsCorrection() {
        ClusterClock clock = firstOf(3);
        pass(clock, 1000);
        errorMs = -9 * DAY_MS;
        pass(clock, 1000);

        errorMs = 0;
        pass(clock, 1000);

        assertThat(clock.limit(clock.millis(), DAY_MS)).isEqualTo(time.millis());
    }

    @Test
    void theRunningTimeCountsFromTheStartAndIgnoresAJumpOfTheClock() {
        ClusterClock clock = firstOf(1);
        long before = clock.runningMs();
        errorMs = 9 * DAY_MS;
        pass(clock, 1000);

        assertThat(before).isZero();
        assertThat(clock.runningMs()).isEqualTo(1000);
    }

    @Test
    void aSingleBrokerReportsAStepBackAndStampsWithoutIt() {
        ClusterClock clock = firstOf(1);
        assertThat(clock.laterMs()).isEmpty();

        errorMs = -9 * DAY_MS;
        pass(clock, 1000);

        assertThat(clock.recordClock().millis()).isEqualTo(time.millis());
        assertThat(clock.laterMs()).hasValue(time.millis());
        assertThat(findings(clock))
                .contains("CLOCK_SKEW", "WARNING", "node-1 is 9 d behind the last", "another 24 h");
    }

    @Test
    void theLastReadingsOfOfflinePeersStillOutvoteAJump() {
        ClusterClock clock = firstOf(3);
        pass(clock, 1000);
        failures.putAll(Map.of(2, ErrorCode.REQUEST_TIMED_OUT, 3, ErrorCode.REQUEST_TIMED_OUT));

        errorMs = 9 * DAY_MS;
        pass(clock, 1000);
        pass(clock, DAY_MS);

        assertThat(deletionMs(clock)).isEqualTo(time.millis());
    }

    @Test
    void aStopOfUpToADayIsOnlyAdvice() {
        stored = Optional.of(TrustedTime.of(time.millis()));
        time.pass(DAY_MS / 2);

        assertThat(findings(firstOf(1))).contains("ADVICE", "node-1 is 12 h ahead of the last");
    }

    @Test
    void peersConfirmAGapOnlyByTheTimeThatTheyTrust() {
        peersTrustedMs = time.millis();
        stored = Optional.of(TrustedTime.of(peersTrustedMs));
        time.pass(9 * DAY_MS);
        ClusterClock clock = firstOf(3);
        pass(clock, 0);
        assertThat(deletionMs(clock)).isEqualTo(peersTrustedMs);
        assertThat(findings(clock)).contains("WARNING", "node-1 is 9 d ahead of the last");

        pass(clock, 1000);
        assertThat(requests).isEqualTo(2);

        peersTrustedMs = time.millis() + 9000;
        pass(clock, 9000);
        assertThat(deletionMs(clock)).isEqualTo(time.millis());
        assertThat(findings(clock)).isEmpty();
    }

    @Test
    void aBrokerWithAnEmptyDiskNeitherConfirmsNorStoresItsClockBeforeItKnowsItsPeers() {
        peersTrustedMs = time.millis();
        time.pass(9 * DAY_MS);
        ClusterClock clock = firstOf(3);
        assertThat(clock.trustedMs()).isEqualTo(-1);
        assertThat(clock.saved()).isEmpty();

        pass(clock, 0);

        assertThat(clock.trustedMs()).isEqualTo(peersTrustedMs);
        assertThat(clock.saved().map(TrustedTime::trustedMs)).contains(peersTrustedMs);
    }

    @Test
    void peersWithNewDisksConfirmNoGap() {
        long stopMs = time.millis();
        peersTrustedMs = -1;
        stored = Optional.of(TrustedTime.of(stopMs));
        time.pass(9 * DAY_MS);
        ClusterClock clock = firstOf(3);

        pass(clock, 0);

        assertThat(deletionMs(clock)).isEqualTo(stopMs);
    }

    private ClusterClock firstOf(int count) {
        for (int id = 1; id <= count; id++) {
            register(id, 1);
        }
        return new ClusterClock(
                1,
                "node-1",
                this::image,
                new Peers(),
                () -> time.instant().plusMillis(errorMs),
                time,
                stored);
    }

    private void register(int id, long brokerEpoch) {
        HostPort address = new HostPort("127.0.0.1", id);
        brokers.put(
                id,
                new BrokerImage(
                        id,
                        "node-" + id,
                        "dir",
                        brokerEpoch,
                        null,
                        address,
                        address,
                        null,
                        "1",
                        false,
                        false));
    }

    private MetadataImage image() {
        return new MetadataImage(
                1, 1, 1, "c", Map.of(), Map.of(), brokers, 9, 0, Map.of(), AccessImage.EMPTY);
    }

    private void pass(ClusterClock clock, long ms) {
        time.pass(ms);
        clock.tick();
    }

    private static long deletionMs(ClusterClock clock) {
        return clock.limit(clock.millis());
    }

    /** The arguments of everything that the clock reports. */
    private static String findings(ClusterClock clock) {
        List<String> calls = new ArrayList<>();
        clock.report(
                (FindingReport)
                        Proxy.newProxyInstance(
                                FindingReport.class.getClassLoader(),
                                new Class<?>[] {FindingReport.class},
                                (_, _, arguments) -> calls.add(Arrays.toString(arguments))));
        return String.join("\n", calls);
    }

    /** Brokers with correct clocks, whose ports are their IDs. */
    private final class Peers implements BrokerClient {
        @Override
        public <R extends RpcResponse> CompletableFuture<R> call(
                HostPort address, RpcRequest<R> request, int timeoutMs) {
            requests++;
            ErrorCode failure = failures.get(address.port());
            return failure != null
                    ? CompletableFuture.failedFuture(new MlogException(failure, "injected"))
                    : CompletableFuture.completedFuture(
                            request.responseType()
                                    .cast(
                                            new DescribeClock.Response(
                                                    address.port(),
                                                    time.millis(),
                                                    peersTrustedMs)));
        }

        @Override
        public <R extends RpcResponse> CompletableFuture<R> call(
                Lane lane, Route route, RpcRequest<R> request, int timeoutMs) {
            throw new UnsupportedOperationException();
        }

        @Override
        public <R> CompletableFuture<R> send(Lane lane, Route route, PeerRequest<R> request) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void execute(Lane lane, Runnable task) {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean authenticates() {
            return true;
        }
    }
}
