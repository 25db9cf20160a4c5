package io.mlog.simulation;

import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.model.MlogException;
import io.mlog.services.transactions.Enlistment;
import io.mlog.services.transactions.MarkerCommand;
import io.mlog.transactions.TransactionPeers;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** One process's questions and markers to other brokers, each over a connection of its own. */
record SimulatedPeers(int self, Lifetime lifetime, Machines machines) implements TransactionPeers {
    @Override
    public CompletableFuture<Void> enlist(BrokerImage coordinator, Enlistment enlistment) {
        return call(
                coordinator,
                "question about " + enlistment.partition(),
                life -> life.coordinator().enlist(enlistment));
    }

    @Override
    public CompletableFuture<Void> write(BrokerImage leader, MarkerCommand marker) {
        return call(
                leader, "marker for " + marker.partition(), life -> life.markers().write(marker));
    }

    private CompletableFuture<Void> call(
            BrokerImage peer, String what, Function<BrokerLife, CompletableFuture<Void>> request) {
        CompletableFuture<Void> answer = new CompletableFuture<>();
        machines.calls()
                .open(self, machines.broker(peer.id()))
                .call(
                        what,
                        request,
                        done -> lifetime.execute(() -> answer.complete(null)),
                        error ->
                                lifetime.execute(() ->
                                        answer.completeExceptionally(
                                                new MlogException(error, what))));
        return answer;
    }
}
