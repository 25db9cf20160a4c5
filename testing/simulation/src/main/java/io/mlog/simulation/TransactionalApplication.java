package io.mlog.simulation;

import io.mlog.core.transaction.TransactionVersion;
import java.util.ArrayList;
import java.util.List;

/**
 * Keeps a producer with one transactional id running: starts the next instance when one is gone,
 * and sometimes while it still writes. Some applications vanish for good.
 */
final class TransactionalApplication {
    private final Clients clients;
    private final String id;
    private final List<ProducerInstance> instances = new ArrayList<>();
    private boolean abandoned;

    TransactionalApplication(Clients clients, String id) {
        this.clients = clients;
        this.id = id;
    }

    void begin() {
        TransactionVersion version =
                clients.random().nextBoolean() ? TransactionVersion.V1 : TransactionVersion.V2;
        instances.add(new ProducerInstance(clients, id, instances.size(), version));
        instances.getLast().init();
        lookLater();
    }

    /** Whether it has committed once more after the faults, unless it has vanished. */
    boolean isDone() {
        return instances.stream().allMatch(ProducerInstance::isGone)
                && (abandoned || instances.stream().anyMatch(ProducerInstance::isFinished));
    }

    private void lookLater() {
        if (!abandoned && !isDone()) {
            clients.after(clients.random().nextInt(400_000), id, this::look);
        }
    }

    private void look() {
        int dice = clients.writing() ? clients.random().nextInt(100) : 100;
        if (dice < 4) {
            instances.getLast().vanish();
            abandoned = dice < 2;
            lookLater();
        } else if (dice < 10
                || (!isDone() && instances.stream().allMatch(ProducerInstance::isGone))) {
            begin();
        } else {
            lookLater();
        }
    }
}
