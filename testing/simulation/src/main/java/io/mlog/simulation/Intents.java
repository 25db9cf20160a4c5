package io.mlog.simulation;

import io.mlog.core.transaction.TransactionalProducer;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** All transactions that producers have begun, and which instance was given which epoch. */
final class Intents {
    private final List<Intent> all = new ArrayList<>();
    private final Map<TransactionalProducer, String> owners = new HashMap<>();

    Intent begin(TransactionalProducer producer) {
        Intent begun = new Intent(all.size(), producer);
        all.add(begun);
        if (owners.keySet().stream().anyMatch(other -> fences(other, producer))) {
            begun.fenced();
        }
        return begun;
    }

    /** The transaction of the batch at index {@code at}. */
    Intent of(ByteBuffer batches, int at) {
        return all.get(Batches.transactionOf(batches, at));
    }

    void given(TransactionalProducer producer, String instance) {
        String owner = owners.putIfAbsent(producer, instance);
        if (owner != null && !owner.equals(instance)) {
            throw new Violation("both %s and %s were made %s".formatted(owner, instance, producer));
        }
        all.stream().filter(each -> fences(producer, each.producer())).forEach(Intent::fenced);
    }

    private static boolean fences(TransactionalProducer one, TransactionalProducer other) {
        return one.producerId() == other.producerId() && one.epoch() > other.epoch();
    }

    void checkAtRest() {
        all.forEach(Intent::checkAtRest);
    }
}
