package io.mlog.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The registry that the build generates. {@code RequestAccessTest} checks the permissions. */
class RequestTypeTest {
    /** A request that the build has not seen, with the name of one that it has. */
    private static final class DescribeCluster {
        record Request() implements RpcRequest<DeleteGroup.Response> {}
    }

    @Test
    void aRequestIsRoutedByTheFieldsThatItsDeclarationNames() {
        var commit = new CommitOffset.Request("orders", 2, "billing", 7);
        assertThat(commit.routedGroup()).contains("billing");
        assertThat(commit.routedPartition()).isEmpty();

        var deletion = new DeleteRecords.Request("orders", 2, 7);
        assertThat(deletion.routedPartition()).contains(new TopicPartition("orders", 2));
        assertThat(deletion.routedGroup()).isEmpty();
    }

    @Test
    void aForeignClassDoesNotGetTheDeclarationOfItsNamesake() {
        assertThatThrownBy(new DescribeCluster.Request()::declaration)
                .hasMessageContaining("is not a request of the JSON RPC");
    }

    @Test
    void theFieldsOfARequestCannotChangeItsType() {
        assertThat(deleteGroup("{\"type\":\"DeleteTopic\",\"topic\":\"t\",\"group\":\"g\"}"))
                .isEqualTo(new DeleteGroup.Request("g"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "[]", "7", "{", "{}", "{\"group\":1}", "{\"group\":\"g\"} {}", "?"})
    void invalidFieldsAreAnInvalidRequest(String json) {
        assertThatThrownBy(() -> deleteGroup(json))
                .isInstanceOfSatisfying(
                        MlogException.class,
                        error -> assertThat(error.code()).isEqualTo(ErrorCode.INVALID_REQUEST));
    }

    private static RpcRequest<?> deleteGroup(String json) {
        return RequestCodec.decodeFields(
                RequestType.named("DeleteGroup").orElseThrow(), json.getBytes(UTF_8));
    }
}
