package io.mlog.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.client.ClusterCaller;
import io.mlog.client.ConnectionConfig;
import io.mlog.fixtures.rpc.FakeBroker;
import io.mlog.fixtures.rpc.FakeLogs;
import io.mlog.model.ErrorCode;
import io.mlog.protocol.DescribeGroup;
import io.mlog.protocol.ErrorResponse;
import io.mlog.protocol.GroupHeartbeat;
import io.mlog.protocol.RpcRequest;
import io.mlog.protocol.RpcResponse;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The lock of a replay, against a scripted coordinator. Each description takes four seconds. */
class ReplayGroupTest {
    private final Set<String> members = ConcurrentHashMap.newKeySet();
    private final AtomicLong nanos = new AtomicLong();
    private final FakeBroker broker = new FakeBroker(new FakeLogs());
    private final ClusterCaller caller =
            new ClusterCaller(
                    "test",
                    ConnectionConfig.builder().addresses(List.of(broker.address())).build(),
                    nanos::get,
                    new Random(1),
                    address -> address,
                    Map.of(),
                    bytes -> {});
    private final ReplayGroup group = new ReplayGroup(caller, "workers");

    ReplayGroupTest() throws IOException {
        broker.script(request -> new FakeBroker.Verdict.Answer(respond(request)));
    }

    @AfterEach
    void stop() throws Exception {
        caller.close();
        broker.close();
    }

    @Test
    void theLockOfAKilledReplayIsTakenOver() {
        members.add("mlog-replay-killed");

        group.lock();
        assertThat(members).hasSize(1).doesNotContain("mlog-replay-killed");
        group.close();

        assertThat(members).isEmpty();
    }

    @Test
    void aConsumerIsNeverRemoved() {
        members.add("consumer");

        assertThatThrownBy(group::lock).hasMessageContaining("workers.dlq-replay");
        assertThat(members).containsExactly("consumer");
    }

    private RpcResponse respond(RpcRequest<?> request) {
        if (request instanceof GroupHeartbeat.Request heartbeat) {
            if (heartbeat.memberEpoch() == GroupHeartbeat.JOIN) {
                members.add(heartbeat.memberId());
            } else {
                members.remove(heartbeat.memberId());
            }
            return new GroupHeartbeat.Response(1, 1000, Optional.empty());
        }
        if (!(request instanceof DescribeGroup.Request describe)) {
            return ErrorResponse.of(ErrorCode.UNKNOWN_TYPE, request.type());
        }
        nanos.addAndGet(TimeUnit.SECONDS.toNanos(4));
        return new DescribeGroup.Response(
                describe.group(),
                "node-1",
                "consumer",
                "Stable",
                "consumer",
                1,
                "",
                members.stream()
                        .map(id ->
                                new DescribeGroup.Member(
                                        id, Optional.empty(), "", "", 1, List.of()))
                        .toList(),
                List.of(),
                List.of());
    }
}
