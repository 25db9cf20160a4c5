package io.mlog.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.fixtures.rpc.FakeBroker;
import io.mlog.fixtures.rpc.FakeLogs;
import io.mlog.model.ErrorCode;
import io.mlog.model.ScramMechanism;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.Authenticate;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.ForwardGroups;
import io.mlog.protocol.InitProducer;
import io.mlog.protocol.NewRecord;
import io.mlog.protocol.RpcRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The client's side of logins, against a node that follows a script and by a clock that the test
 * sets.
 */
final class LoginTest {
    private static final ScramMechanism SCRAM = ScramMechanism.SHA_256;
    private static final Duration LIFETIME = Duration.ofSeconds(10);
    private static final RpcRequest<?> WORK = new InitProducer.Request();

    private final AtomicLong nowNanos = new AtomicLong();
    private final FakeLogs logs = new FakeLogs();
    private final FakeBroker broker = new FakeBroker(logs);
    private final ConnectionConfig config =
            ConnectionConfig.builder()
                    .addresses(List.of(broker.address()))
                    .connectTimeout(Duration.ofSeconds(30))
                    .patience(Duration.ofSeconds(30))
                    .login(Login.scram("alice", "right"))
                    .build();
    private final ClusterCaller caller =
            new ClusterCaller("test", config, nowNanos::get, new Random(1));
    private volatile String conversation = "";

    LoginTest() throws IOException {
        broker.script(request -> knowing("right", request));
    }

    @AfterEach
    void close() throws IOException {
        caller.close();
        broker.close();
    }

    @Test
    void aLoginIsRepeatedOnItsConnectionBeforeItEndsAndNothingIsSentMeanwhile() {
        work().join();
        nowNanos.set(LIFETIME.toNanos() / 2);
        work().join();
        nowNanos.set(LIFETIME.toNanos() * 9 / 10);
        List.of(work(), work()).forEach(CompletableFuture::join);

        assertThat(steps()).isEqualTo("login login work work login login work work");
        assertThat(broker.acceptedConnections()).isOne();
    }

    @Test
    void aRequestThatArrivesAfterTheEndOfItsLoginIsSentAgain() {
        broker.script(request ->
                steps().equals("login login work")
                        ? FakeBroker.answer(ErrorCode.SASL_AUTHENTICATION_FAILED, "log in again")
                        : knowing("right", request));

        work().join();

        assertThat(steps()).isEqualTo("login login work login login work");
    }

    @Test
    void aLoginThatBreaksOrComesTooEarlyIsRetriedEvenForAChange() {
        broker.script(request ->
                switch (broker.received().size()) {
                    case 1 -> new FakeBroker.Verdict.Drop();
                    case 2 -> FakeBroker.answer(ErrorCode.NOT_READY, "starting");
                    default -> knowing("right", request);
                });

        work().join();

        assertThat(steps()).isEqualTo("login login login login work");
    }

    @Test
    void aRefusalIsNotRetried() {
        broker.script(
                _ -> FakeBroker.answer(ErrorCode.SASL_AUTHENTICATION_FAILED, "wrong password"));

        assertThatThrownBy(() -> caller.await(work()))
                .hasMessageContainingAll("alice", "wrong password");
        assertThatThrownBy(() ->
                        caller.await(
                                caller.leader(
                                        new TopicPartition("t", 0),
                                        WORK,
                                        caller.requestDeadline())))
                .hasMessageContaining("wrong password");
        assertThat(steps()).isEqualTo("login login");
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '`',
            value = {
                "\"hunter2\", SCRAM-SHA-256, true",
                "'hunter2', SCRAM-SHA-512, true",
                "\"hunter2, SCRAM-SHA-256, false",
                "hunter2, SCRAM-SHA-256, false"
            })
    void aFailureMentionsQuotesAroundThePassword(
            String password, String mechanism, boolean quoted) {
        broker.script(
                _ -> FakeBroker.answer(ErrorCode.SASL_AUTHENTICATION_FAILED, "wrong password"));
        ClientSettings settings =
                ClientSettings.none()
                        .with(
                                Map.of(
                                        "addrs",
                                        broker.address().toString(),
                                        "login",
                                        "alice",
                                        "password",
                                        password,
                                        "mechanism",
                                        mechanism));

        try (AdminClient admin = AdminClient.connect(settings.builder().build())) {
            assertThatThrownBy(admin::listTopics)
                    .hasMessageEndingWith(
                            quoted
                                    ? "wrong password (the password begins and ends with quotes, which count as part of it)"
                                    : "wrong password")
                    .hasMessageNotContaining("hunter2");
        }
    }

    @Test
    void aNodeThatDoesNotKnowThePasswordGetsNoRequest() {
        broker.script(request -> knowing("guessed", request));

        assertThatThrownBy(() -> caller.await(work())).hasMessageContaining("not trusted");
        assertThat(steps()).isEqualTo("login login");
    }

    @Test
    void aProducerThatMayHaveNoIdFailsAtOnce() {
        broker.script(request ->
                request instanceof InitProducer.Request
                        ? FakeBroker.answer(ErrorCode.CLUSTER_AUTHORIZATION_FAILED, "not allowed")
                        : knowing("right", request));

        try (ProducerClient producer =
                ProducerClient.connect(ProducerConfig.builder().connection(config).build())) {
            assertThatThrownBy(() -> producer.send("t", NewRecord.of("k", "v")).join())
                    .hasMessageContaining("not allowed");
        }
        assertThat(broker.received(InitProducer.Request.class)).hasSize(1);
    }

    private CompletableFuture<?> work() {
        return caller.any(WORK, RetryPolicy.IF_NOT_SENT, caller.requestDeadline());
    }

    private String steps() {
        return broker.received().stream()
                .map(request -> request instanceof Authenticate.Request ? "login" : "work")
                .collect(Collectors.joining(" "));
    }

    /** Lets everybody in, and signs with this password. */
    private FakeBroker.Verdict knowing(String password, RpcRequest<?> request) {
        if (!(request instanceof Authenticate.Request step)) {
            return new FakeBroker.Verdict.Serve();
        }
        String token = step.token().utf8();
        if (token.startsWith("n,,")) {
            String challenge = token.substring(token.indexOf("r=")) + "x,s=AAAA,i=4096";
            conversation = token.substring(3) + "," + challenge + ",";
            return answer(challenge, false);
        }
        byte[] key = SCRAM.serverKey(SCRAM.saltedPassword(password, new byte[3], 4096));
        byte[] signed = (conversation + token.substring(0, token.indexOf(",p="))).getBytes(UTF_8);
        return answer("v=" + Base64.getEncoder().encodeToString(SCRAM.hmac(key, signed)), true);
    }

    private static FakeBroker.Verdict answer(String token, boolean complete) {
        return new FakeBroker.Verdict.Answer(
                new Authenticate.Response(
                        Bytes.utf8(token), complete, "User:alice", LIFETIME.toMillis()));
    }

    @Test
    void nothingIsSentForAUserWithGroupsToABrokerThatCannotReceiveThem() {
        broker.script(request ->
                request instanceof ForwardGroups.Request
                        ? FakeBroker.answer(ErrorCode.UNKNOWN_TYPE, "unknown")
                        : knowing("right", request));
        Login login =
                Login.scram("alice", "right")
                        .onBehalfOf("User:ann", List.of("Group:eng"), "127.0.0.1");

        try (AdminClient admin = AdminClient.connect(config.toBuilder().login(login).build())) {
            assertThatThrownBy(admin::listTopics).hasMessageContaining("an older release of mlog");
        }
        assertThat(broker.received().toString()).contains("Group:eng").doesNotContain("ListTopics");
    }
}
