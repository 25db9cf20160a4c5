package io.mlog.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.CreateAclsResponseData.AclCreationResult;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.message.DeleteAclsResponseData.DeleteAclsFilterResult;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData.UserName;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData.DescribeUserScramCredentialsResult;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The answers of a Kafka broker without an authorizer and without SASL. */
final class SecurityTest {
    private static final short DISABLED = Errors.SECURITY_DISABLED.code();
    private static final short ILLEGAL_STATE = Errors.ILLEGAL_SASL_STATE.code();

    private final KafkaExchange kafka = new KafkaExchange();

    @Test
    void whoAsksForAclsIsToldThatThereAreNone() {
        inEveryVersion(
                ApiKeys.DESCRIBE_ACLS,
                DescribeAclsResponseData::new,
                told -> {
                    assertThat(told.errorCode()).isEqualTo(DISABLED);
                    assertThat(told.errorMessage()).contains("authorization is disabled");
                    assertThat(told.resources()).isEmpty();
                });
    }

    @Test
    void everyAclToCreateOrDeleteIsRefused() {
        inEveryVersion(
                ApiKeys.CREATE_ACLS,
                CreateAclsResponseData::new,
                told ->
                        assertThat(told.results())
                                .extracting(AclCreationResult::errorCode)
                                .containsExactly(DISABLED, DISABLED));
        inEveryVersion(
                ApiKeys.DELETE_ACLS,
                DeleteAclsResponseData::new,
                told ->
                        assertThat(told.filterResults())
                                .extracting(DeleteAclsFilterResult::errorCode)
                                .containsExactly(DISABLED, DISABLED));
    }

    @Test
    void aClientThatWantsToLogInIsToldThatItCannot() {
        inEveryVersion(
                ApiKeys.SASL_HANDSHAKE,
                SaslHandshakeResponseData::new,
                told -> {
                    assertThat(told.errorCode()).isEqualTo(ILLEGAL_STATE);
                    assertThat(told.mechanisms()).isEmpty();
                });
        inEveryVersion(
                ApiKeys.SASL_AUTHENTICATE,
                SaslAuthenticateResponseData::new,
                told -> {
                    assertThat(told.errorCode()).isEqualTo(ILLEGAL_STATE);
                    assertThat(told.errorMessage()).contains("security.protocol=PLAINTEXT");
                });
    }

    @Test
    void nobodyHasScramCredentials() {
        assertThat(scram(null)).isEmpty();
        assertThat(scram(List.of("ann", "ben", "ben")))
                .extracting(
                        DescribeUserScramCredentialsResult::user,
                        DescribeUserScramCredentialsResult::errorCode)
                .containsExactly(
                        tuple("ann", Errors.RESOURCE_NOT_FOUND.code()),
                        tuple("ben", Errors.DUPLICATE_RESOURCE.code()));
    }

    private List<DescribeUserScramCredentialsResult> scram(@Nullable List<String> users) {
        DescribeUserScramCredentialsRequestData request =
                new DescribeUserScramCredentialsRequestData()
                        .setUsers(
                                users == null
                                        ? null
                                        : users.stream()
                                                .map(name -> new UserName().setName(name))
                                                .toList());
        DescribeUserScramCredentialsResponseData told =
                kafka.ask(
                        ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS,
                        0,
                        request,
                        new DescribeUserScramCredentialsResponseData());
        assertThat(told.errorCode()).isZero();
        return told.results();
    }

    private <T extends ApiMessage> void inEveryVersion(
            ApiKeys key, Supplier<T> response, Consumer<T> check) {
        for (int version = key.oldestVersion(); version <= key.latestVersion(); version++) {
            T told = response.get();
            check.accept(kafka.ask(key, version, SecurityRequests.sample(key), told));
        }
    }
}
