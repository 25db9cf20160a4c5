package io.mlog.simulation;

import io.mlog.core.controller.PingWait;
import io.mlog.core.metadata.quorum.Pings;
import io.mlog.model.PeerId;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** The pings that one broker incarnation requests, over the simulated network. */
record SimulatedPings(int self, Lifetime lifetime, Machines machines) implements Pings {
    private static final long TICK_MS = 100;

    @Override
    public OptionalLong announcedPauseMs(PeerId peer) {
        return OptionalLong.of(0);
    }

    @Override
    public void ping(PeerId witness, PeerId suspect, long timeoutMs, Consumer<Result> done) {
        CompletableFuture<Result> reported = new CompletableFuture<>();
        reported.thenAccept(done);
        lifetime.after(2 * timeoutMs, () -> reported.complete(Result.INCONCLUSIVE));
        SimulatedBroker from = machineOf(witness);
        Consumer<Result> report = result -> send(from.id(), self, () -> reported.complete(result));
        send(self, from.id(), () -> pingFrom(from, machineOf(suspect), timeoutMs, report));
    }

    private void pingFrom(
            SimulatedBroker witness,
            SimulatedBroker suspect,
            long timeoutMs,
            Consumer<Result> report) {
        BrokerLife life = witness.life();
        if (life == null) {
            return;
        }
        CompletableFuture<Void> response = new CompletableFuture<>();
        send(
                witness.id(),
                suspect.id(),
                () -> {
                    if (suspect.hasPower()) {
                        send(suspect.id(), witness.id(), () -> response.complete(null));
                    }
                });
        tick(life.lifetime(), new PingWait(timeoutMs, TICK_MS, lifetime.nowMs()), response, report);
    }

    private static void tick(
            Lifetime witness,
            PingWait wait,
            CompletableFuture<Void> response,
            Consumer<Result> report) {
        witness.after(
                TICK_MS,
                () ->
                        wait.tick(response.isDone(), witness.nowMs())
                                .ifPresentOrElse(
                                        report, () -> tick(witness, wait, response, report)));
    }

    private void send(int from, int to, Runnable deliver) {
        machines.network().pipe(from, to).send("ping", deliver);
    }

    private SimulatedBroker machineOf(PeerId peer) {
        return machines.all().stream()
                .filter(each -> each.nodeId().equals(peer.nodeId()))
                .findFirst()
                .orElseThrow();
    }
}
