package io.mlog.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.FakeBroker;
import io.mlog.model.ErrorCode;
import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData.Coordinator;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The requests between brokers about the stored state of share groups. */
final class ShareStateTest {
    private final ShareExchange client = new ShareExchange();
    private final KafkaExchange kafka = client.kafka;
    private final FakeShares shares = client.shares;

    static Stream<ApiKeys> apis() {
        return IntStream.rangeClosed(83, 87).mapToObj(ApiKeys::forId);
    }

    private ApiMessage send(ApiKeys api) {
        int version = api.latestVersion();
        return kafka.ask(
                api, version, ShareRequests.sample(api, version), api.messageType.newResponse());
    }

    private Coordinator find() {
        return kafka.ask(
                        ApiKeys.FIND_COORDINATOR,
                        6,
                        GroupRequests.findCoordinators((byte) 2, "g:id:0"),
                        new FindCoordinatorResponseData())
                .coordinators()
                .getFirst();
    }

    @ParameterizedTest
    @MethodSource("apis")
    void aRequestReachesTheCoordinatorUnchanged(ApiKeys api) {
        short version = api.latestVersion();

        assertThat(send(api)).isEqualTo(api.messageType.newResponse());

        assertThat(shares.stateRequests)
                .containsExactly(
                        MessageUtil.toByteBufferAccessor(
                                        ShareRequests.sample(api, version), version)
                                .buffer());
    }

    @ParameterizedTest
    @MethodSource("apis")
    void onlyBrokersMaySendIt(ApiKeys api) {
        client.deny(Operation.CLUSTER_ACTION, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);

        assertThat(send(api).toString())
                .contains("errorCode=" + Errors.CLUSTER_AUTHORIZATION_FAILED.code());
        assertThat(shares.starts).isZero();
    }

    @ParameterizedTest
    @MethodSource("apis")
    void aStoppingBrokerReturnsARetriableError(ApiKeys api) {
        shares.unavailable = ErrorCode.NOT_READY;

        assertThat(send(api).toString())
                .contains("errorCode=" + Errors.COORDINATOR_NOT_AVAILABLE.code());
    }

    @Test
    void theCoordinatorOfAKeyIsFound() {
        Coordinator found = find();

        assertThat(found.errorCode()).isZero();
        assertThat(found.nodeId()).isEqualTo(FakeBroker.ID);
        assertThat(shares.calls).containsExactly("find g:id:0");
    }

    @Test
    void onlyBrokersMayLookForTheCoordinator() {
        client.deny(Operation.CLUSTER_ACTION, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);

        assertThat(find().errorCode()).isEqualTo(Errors.CLUSTER_AUTHORIZATION_FAILED.code());
        assertThat(shares.starts).isZero();
    }

    @Test
    void aStoppingBrokerFindsNoCoordinator() {
        shares.unavailable = ErrorCode.NOT_READY;

        assertThat(find().errorCode()).isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE.code());
    }

    @Test
    void otherRequestsDoNotStartShareGroups() {
        for (ApiKeys api :
                List.of(ApiKeys.API_VERSIONS, ApiKeys.METADATA, ApiKeys.FIND_COORDINATOR)) {
            kafka.send(Requests.sample(api, api.latestVersion()));
        }
        kafka.connection.whenClosed.run();

        assertThat(shares.starts).isZero();
    }
}
