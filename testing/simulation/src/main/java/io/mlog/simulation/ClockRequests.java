package io.mlog.simulation;

import io.mlog.features.client.BrokerClient;
import io.mlog.features.client.Lane;
import io.mlog.features.client.PeerRequest;
import io.mlog.features.client.Route;
import io.mlog.model.MlogException;
import io.mlog.protocol.DescribeClock;
import io.mlog.protocol.RpcRequest;
import io.mlog.protocol.RpcResponse;
import java.util.concurrent.CompletableFuture;

/** Sends one process's {@link DescribeClock} requests over the simulated network. */
record ClockRequests(int self, Lifetime lifetime, Machines machines, Runnable onReading)
        implements BrokerClient {
    @Override
    public <R extends RpcResponse> CompletableFuture<R> call(
            Lane lane, Route route, RpcRequest<R> request, int timeoutMs) {
        SimulatedBroker peer =
                machines.all().stream()
                        .filter(each -> each.address().equals(route.address()))
                        .findAny()
                        .orElseThrow();
        CompletableFuture<R> response = new CompletableFuture<>();
        machines.calls()
                .open(self, peer)
                .call(
                        "clock request",
                        _ ->
                                CompletableFuture.completedFuture(
                                        new DescribeClock.Response(
                                                peer.id(), peer.clock().millis(), 0)),
                        reading ->
                                lifetime.execute(() -> {
                                    response.complete(request.responseType().cast(reading));
                                    onReading.run();
                                }),
                        error ->
                                lifetime.execute(() ->
                                        response.completeExceptionally(
                                                new MlogException(error, "no clock reading"))));
        return response;
    }

    @Override
    public <R> CompletableFuture<R> send(Lane lane, Route route, PeerRequest<R> request) {
        throw new Violation("the cluster clock sends a Kafka request");
    }

    @Override
    public void execute(Lane lane, Runnable task) {
        lifetime.execute(task);
    }

    @Override
    public boolean authenticates() {
        return true;
    }
}
