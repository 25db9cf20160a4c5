package io.mlog.broker.http;

import io.mlog.broker.config.BrokerConfig;
import io.mlog.broker.security.Security;
import io.mlog.core.access.AccessEdit;
import io.mlog.core.access.AccessImage;
import io.mlog.core.access.Credential;
import io.mlog.fixtures.FakeBroker;
import io.mlog.fixtures.FakeRecords;
import io.mlog.fixtures.FakeTopics;
import io.mlog.fixtures.Unused;
import io.mlog.metrics.Metrics;
import io.mlog.model.ScramMechanism;
import io.mlog.services.MemoryBudget;
import io.mlog.services.RecordApi;
import io.mlog.services.RegistryApi;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A site whose APIs are stand-ins: the registry echoes, and the test answers for the records. */
final class ProgramFixture implements RecordApi {
    /** Request bodies get 2 MB of this budget. */
    final MemoryBudget memory = new MemoryBudget(10_000_000);

    final Readiness readiness = new Readiness();
    final List<Request> recordRequests = new ArrayList<>();
    final CompletableFuture<Response> recordResponse = new CompletableFuture<>();
    final Security security;
    final HttpSite site;
    private volatile AccessImage access = AccessImage.EMPTY;

    ProgramFixture(String... flags) {
        BrokerConfig config = BrokerConfig.ofFlags(flags);
        security = new Security(config, Unused.workers());
        security.follow(() -> access);
        readiness.become(Readiness.Phase.READY, "");
        FakeTopics topics = new FakeTopics();
        HttpSite.Services services =
                new HttpSite.Services(
                        topics, new FakeRecords(topics), new FakeBroker(), ProgramFixture::echo);
        site =
                new HttpSite(
                        config,
                        security,
                        readiness,
                        new Metrics(),
                        memory,
                        () -> services,
                        new HttpSite.Frontends(Optional.empty(), Optional.of(() -> this)));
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
