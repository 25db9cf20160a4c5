package io.mlog.broker.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.broker.security.Peer;
import io.mlog.broker.security.Security;
import io.mlog.config.BrokerConfig;
import io.mlog.core.access.AccessEdit;
import io.mlog.core.access.AccessImage;
import io.mlog.core.access.Credential;
import io.mlog.fixtures.FakeBroker;
import io.mlog.fixtures.FakeRecords;
import io.mlog.fixtures.FakeTopics;
import io.mlog.fixtures.Unused;
import io.mlog.model.ScramMechanism;
import io.mlog.schemas.feature.RegistryRoutes;
import io.mlog.services.http.Frontends;
import io.mlog.services.http.Http.Request;
import io.mlog.services.http.Http.Response;
import io.mlog.services.http.HttpRoutes;
import io.mlog.services.http.HttpSender;
import io.mlog.services.http.Pages;
import io.mlog.services.http.RequestUri;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.metrics.Metrics;
import io.mlog.services.schemas.RegistryApi;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * A site whose APIs are stand-ins: the registry echoes, and the test responds for the records and
 * the console.
 */
final class ApiFixture implements Frontends, Pages {
    /** Request bodies get 2 MB of this budget. */
    final MemoryBudget memory = new MemoryBudget(10_000_000);

    final Readiness readiness = new Readiness();
    final List<Request> recordRequests = new ArrayList<>();
    final CompletableFuture<Response> recordResponse = new CompletableFuture<>();
    final Security security;
    final HttpSite site;
    private volatile AccessImage access = AccessImage.EMPTY;

    ApiFixture(String... flags) {
        BrokerConfig config = BrokerConfig.ofFlags(flags);
        security = new Security(config, Unused.workers(), MemoryBudget.ofWholeHeap());
        security.follow(() -> access);
        readiness.become(Readiness.Phase.READY, "");
        FakeTopics topics = new FakeTopics();
        HttpSite.Services services =
                new HttpSite.Services(topics, new FakeRecords(topics), new FakeBroker());
        site =
                new HttpSite(
                        config,
                        security,
                        readiness,
                        new Metrics(),
                        memory,
                        () -> services,
                        Optional.of(() -> this));
        site.add(RegistryRoutes.of(ApiFixture::echo, Unused.workers()));
    }

    /** Serves a request without a connection, so that the test can choose the peer. */
    static Response serve(HttpSite site, RequestHead sent, String body) {
        Router.Route route = site.route(sent.method(), sent.uri().encoded(), sent.headers());
        RequestHead head =
                new RequestHead(
                        sent.method(), new RequestUri(route.uri()), sent.headers(), sent.peer());
        return switch (site.access().check(route.api(), head).join()) {
            case HttpAccess.Answered(Response response) -> response;
            case HttpAccess.Admitted(HttpLogins.Identity who, boolean mayChange) -> {
                HttpSender sender =
                        new HttpSender(
                                who.caller(),
                                head.peer().host(),
                                true,
                                mayChange,
                                who.session(),
                                new CompletableFuture<>(),
                                () -> false,
                                () -> true);
                yield site.handler(route.api(), head)
                        .call(
                                new Request(
                                        head.method(),
                                        head.uri(),
                                        Map.of(),
                                        UTF_8.encode(body),
                                        sender))
                        .join();
            }
        };
    }

    static RequestHead head(String method, String uri, Peer peer, String... headers) {
        HttpHeaders parsed = new DefaultHttpHeaders();
        Stream.of(headers)
                .map(header -> header.split(": ", 2))
                .forEach(parts -> parsed.set(parts[0], parts[1]));
        return new RequestHead(method, new RequestUri(uri), parsed, peer);
    }

    @Override
    public Pages console() {
        return this;
    }

    @Override
    public HttpRoutes.Handler records() {
        return this;
    }

    private static CompletableFuture<RegistryApi.Response> echo(RegistryApi.Request request) {
        String body = request.body();
        return CompletableFuture.completedFuture(
                new RegistryApi.Response(
                        200,
                        "%s %s %s [%s]"
                                .formatted(
                                        request.caller().principal(),
                                        request.method(),
                                        request.uri(),
                                        body.length() > 100 ? body.length() : body)));
    }

    void setPassword(String user, String password) {
        access =
                access.with(
                        List.of(
                                new AccessEdit.SetCredential(
                                        user,
                                        Credential.ofPassword(
                                                ScramMechanism.SHA_256,
                                                new byte[] {1},
                                                password))));
    }

    @Override
    public CompletableFuture<Response> call(Request request) {
        recordRequests.add(request);
        return recordResponse;
    }

    @Override
    public void close() {
        security.close();
    }
}
