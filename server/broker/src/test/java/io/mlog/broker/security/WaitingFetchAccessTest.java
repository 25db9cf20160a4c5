package io.mlog.broker.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.model.ErrorCode;
import io.mlog.model.ScramMechanism;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.AlterUser;
import io.mlog.protocol.AwaitRecords;
import io.mlog.protocol.DescribeShareOffsets;
import io.mlog.protocol.ErrorResponse;
import io.mlog.protocol.FetchBatch;
import io.mlog.protocol.PartitionOffset;
import io.mlog.protocol.RpcRequest;
import io.mlog.protocol.ScramClient;
import io.mlog.protocol.ShareFetch;
import io.mlog.protocol.ShareGroupHeartbeat;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.ShareFetchResponse;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Fetches that wait while their user loses access. A test's user, topic and group have one name.
 */
@Timeout(120)
@Tag("long")
final class WaitingFetchAccessTest {
    private static final int WAIT_MS = 30_000;

    private static SecuredBroker broker;
    private static Wire admin;
    private static int tests;

    private final String name = "name" + tests++;

    enum Loss {
        USER(ErrorCode.REQUEST_TIMED_OUT),
        TOPIC(ErrorCode.TOPIC_AUTHORIZATION_FAILED),
        GROUP(ErrorCode.GROUP_AUTHORIZATION_FAILED);

        final ErrorCode jsonError;

        Loss(ErrorCode jsonError) {
            this.jsonError = jsonError;
        }
    }

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        broker = new SecuredBroker(directory, "acls=on");
        admin = broker.plain();
        admin.logIn("admin", SecuredBroker.password("admin"));
    }

    @AfterAll
    static void stop() throws Exception {
        admin.close();
        broker.close();
    }

    @ParameterizedTest
    @EnumSource(Loss.class)
    void aFetchReturnsRecordsOnlyIfItIsStillAllowed(Loss loss) throws Exception {
        createUserAndTopic();
        var partition = new FetchRequestData.FetchPartition().setPartitionMaxBytes(1000);
        var fetch =
                new FetchRequestData()
                        .setMaxWaitMs(WAIT_MS)
                        .setMinBytes(1)
                        .setTopics(
                                List.of(
                                        new FetchRequestData.FetchTopic()
                                                .setTopic(name)
                                                .setPartitions(List.of(partition))));
        try (Wire json = broker.plain();
                Wire kafka = broker.plain()) {
            beginWaiting(json, new FetchBatch.Request(name, 0, 0, 1, 1000, WAIT_MS, false));
            RequestHeader sent = beginWaiting(kafka, fetch, 12);

            produceAfter(loss);

            var result =
                    ((FetchResponse) kafka.receive(sent))
                            .data()
                            .responses()
                            .getFirst()
                            .partitions()
                            .getFirst();
            assertThat(Errors.forCode(result.errorCode()))
                    .isEqualTo(
                            loss == Loss.TOPIC ? Errors.TOPIC_AUTHORIZATION_FAILED : Errors.NONE);
            if (loss == Loss.GROUP) {
                assertThat(result.records().sizeInBytes()).isPositive();
                assertThat(((FetchBatch.Response) json.response()).entries()).hasSize(1);
            } else {
                assertThat(result.records().sizeInBytes()).isZero();
                assertThat(((ErrorResponse) json.response()).code()).isEqualTo(loss.jsonError);
            }
        }
    }

    @ParameterizedTest
    @EnumSource(Loss.class)
    void aDeniedShareFetchUsesNoDelivery(Loss loss) throws Exception {
        TopicId id = createUserAndTopic();

        Await.eventually(
                "the start offset",
                () -> {
                    admin.ask(
                            new ShareGroupHeartbeat.Request(
                                    name, "m", 0, Optional.of(List.of(name))));
                    admin.ask(shareFetch(0));
                    return admin.ask(new DescribeShareOffsets.Request(name))
                                    instanceof DescribeShareOffsets.Response offsets
                            && offsets.partitions()
                                    .contains(new DescribeShareOffsets.StartOffset(name, 0, 0));
                });
        var topic =
                new ShareFetchRequestData.FetchTopic()
                        .setTopicId(new Uuid(id.mostSignificantBits(), id.leastSignificantBits()));
        topic.partitions().add(new ShareFetchRequestData.FetchPartition());
        var fetch =
                new ShareFetchRequestData()
                        .setGroupId(name)
                        .setMemberId("k")
                        .setMaxWaitMs(WAIT_MS)
                        .setMinBytes(1)
                        .setMaxRecords(1)
                        .setBatchSize(1);
        fetch.topics().add(topic);
        try (Wire json = broker.plain();
                Wire kafka = broker.plain()) {
            beginWaiting(json, shareFetch(WAIT_MS));
            RequestHeader sent = beginWaiting(kafka, fetch, 2);

            produceAfter(loss);

            assertThat(((ErrorResponse) json.response()).code()).isEqualTo(loss.jsonError);
            assertThat(((ShareFetchResponse) kafka.receive(sent)).data().responses()).isEmpty();
            assertThat(((ShareFetch.Response) admin.ask(shareFetch(WAIT_MS))).partitions())
                    .flatExtracting(ShareFetch.Partition::records)
                    .extracting(ShareFetch.Acquired::deliveryCount)
                    .containsExactly(1);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"USER", "TOPIC"})
    void aSessionOfAwaitRecordsEndsWithItsPermissions(Loss loss) throws Exception {
        createUserAndTopic();
        var position = List.of(new PartitionOffset(name, 0, 0));
        try (Wire json = broker.plain()) {
            beginWaiting(json, new AwaitRecords.Request(true, position, WAIT_MS, false, false));

            produceAfter(loss);

            assertThat(((ErrorResponse) json.response()).code())
                    .isEqualTo(ErrorCode.FETCH_SESSION_ID_NOT_FOUND);
        }
    }

    private TopicId createUserAndTopic() throws Exception {
        broker.addUser(name);
        broker.addAcls(name, List.of("ALLOW READ TOPIC " + name, "ALLOW READ GROUP " + name));
        return broker.topic(name).id();
    }

    private ShareFetch.Request shareFetch(int waitMs) {
        return new ShareFetch.Request(
                name,
                "m",
                List.of(new TopicPartition(name, 0)),
                1,
                false,
                1000,
                OptionalInt.empty(),
                waitMs,
                false);
    }

    /** The response to a later request shows that the broker has admitted the fetch. */
    private void beginWaiting(Wire json, RpcRequest<?> fetch) throws Exception {
        json.logIn(name, SecuredBroker.password(name));
        json.send(fetch);
        assertThat(json.json("{\"id\":2,\"type\":\"ListTopics\"}")).contains("\"id\":2");
    }

    /** Responses keep their order here, so the recorded denial of a later request shows it. */
    private RequestHeader beginWaiting(Wire kafka, ApiMessage fetch, int version) throws Exception {
        var scram =
                new ScramClient(ScramMechanism.SHA_512, name, _ -> SecuredBroker.password(name));
        kafka.ask(new SaslHandshakeRequestData().setMechanism("SCRAM-SHA-512"), 0);
        scram.verify(kafka.ask(scram.proof(kafka.ask(scram.first()))));
        RequestHeader sent = kafka.send(fetch, version);
        var hidden = new MetadataRequestData.MetadataRequestTopic().setName("hidden-" + name);
        kafka.send(new MetadataRequestData().setTopics(List.of(hidden)), 9);
        Await.eventually(
                "the denial",
                () ->
                        admin.json("{\"id\":1,\"type\":\"DescribeSecurity\"}")
                                .contains(hidden.name()));
        return sent;
    }

    private void produceAfter(Loss loss) throws Exception {
        if (loss == Loss.USER) {
            admin.ask(new AlterUser.Request(name, List.of()));
        } else {
            broker.addAcls(name, List.of("DENY READ " + loss + " " + name));
        }
        assertThat(
                        admin.json(
                                "{\"id\":1,\"type\":\"Produce\",\"topic\":\"%s\",\"text\":\"a\",\"acks\":1}"
                                        .formatted(name)))
                .contains("\"offset\":0");
    }
}
