package io.mlog.rest;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.admin.ClientPool;
import io.mlog.console.Console;
import io.mlog.fixtures.FakeCaller;
import io.mlog.fixtures.ManualTimer;
import io.mlog.fixtures.Unused;
import io.mlog.model.HostPort;
import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import io.mlog.services.http.Frontends;
import io.mlog.services.http.Http.Request;
import io.mlog.services.http.Http.Response;
import io.mlog.services.http.HttpSender;
import io.mlog.services.http.Pages;
import io.mlog.services.http.RequestUri;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.security.Caller;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Requests to the record routes and the console are authorized by their headers. No request is
 * sent, so no client connects.
 */
class AuthorizationTest {
    private final Frontends.Context broker =
            new Frontends.Context(
                    new Pages.Network(
                            new HostPort("127.0.0.1", 1),
                            UnaryOperator.identity(),
                            Map.of(),
                            Optional.empty(),
                            List.of()),
                    MemoryBudget.ofWholeHeap(),
                    Unused.workers(),
                    new ManualTimer());

    @ParameterizedTest
    @CsvSource({
        "/v1/topics/a/records, WRITE a, stored",
        "/topics/a, WRITE a, 40301",
        "/topics/a/partitions/0, WRITE a, 40301",
        "/v1/groups/g%2Fh/offsets, READ g/h, GROUP_AUTHORIZATION_FAILED",
        "/v1/groups/g/topics/a/accept, READ g, acknowledged",
        "/v1/groups/g/topics/a/renew, READ a, TOPIC_AUTHORIZATION_FAILED",
        "/api/write?topic=a, WRITE a, not allowed",
        "/api/search?topic=a, READ a, not allowed",
        "/api/follow?topic=a, READ a, not allowed",
        "/api/create-topic?topic=a, CREATE a, not allowed",
        "/api/alter-topic?topic=a, ALTER_CONFIGS a, not allowed",
        "/api/alter-topic?topic=a&partitions=2, ALTER a, not allowed",
        "/api/set-offsets?group=g, READ g, not allowed"
    })
    void aBodyIsAcceptedOnlyWithItsPermission(String uri, String permission, String error) {
        FakeCaller lacking =
                new FakeCaller((operation, type, name) ->
                        type != ResourceType.CLUSTER && !permission.equals(operation + " " + name));

        Response denial = authorize(uri, lacking).orElseThrow();

        assertThat(denial.status()).isEqualTo(403);
        assertThat(UTF_8.decode(denial.body()).toString()).contains(error);
        assertThat(lacking.audit()).containsExactly("denied " + permission);
        assertThat(authorize(uri, Caller.UNRESTRICTED)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"PUT", "DELETE"})
    void aKeyIsChangedOnlyWithThePermissionToWrite(String method) {
        FakeCaller reader = new FakeCaller((operation, _, _) -> operation == Operation.READ);
        assertThat(authorize(method, "/v1/topics/a/keys/b/c", reader).orElseThrow().status())
                .isEqualTo(403);
        assertThat(authorize(method, "/v1/topics/a/keys/b/c", Caller.UNRESTRICTED)).isEmpty();
    }

    private Optional<Response> authorize(String uri, Caller caller) {
        return authorize("POST", uri, caller);
    }

    private Optional<Response> authorize(String method, String uri, Caller caller) {
        HttpSender sender =
                new HttpSender(
                        caller,
                        "127.0.0.1",
                        true,
                        true,
                        false,
                        new CompletableFuture<>(),
                        () -> false,
                        () -> true);
        Request request =
                new Request(method, new RequestUri(uri), Map.of(), ByteBuffer.allocate(0), sender);
        try (ClientPool pool = new ClientPool(broker);
                RestApi records = new RestApi(pool, broker.memory());
                Console console = new Console(pool, broker.workers())) {
            return (uri.startsWith("/api/") ? console : records).authorize(request);
        }
    }
}
