package io.mlog.oracle;

import static io.mlog.core.transaction.TransactionVersion.V1;

import io.mlog.core.transaction.Transaction;
import io.mlog.core.transaction.TransactionLimits;
import io.mlog.core.transaction.TransactionState;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * One seed's life of a partition of {@code __transaction_state}: its log, its time and its faults.
 */
final class History {
    /**
     * Times so short that histories often meet them to the millisecond. Kafka has no bound of
     * memory.
     */
    static final TransactionLimits LIMITS = new TransactionLimits(30, 60);

    static final int EVENTS = 50;

    private final long seed;
    private final SplittableRandom dice;
    private final Cases cases;
    private final Comparison both;
    private final Requests requests;
    private final List<Effect.Append> log = new ArrayList<>();
    private final List<List<Effect.Append>> pendingBatches = new ArrayList<>();
    private long nowMs = 1_700_000_000_000L;

    History(long seed, Cases cases) {
        this.seed = seed;
        this.cases = cases;
        dice = new SplittableRandom(seed);
        for (String id : Requests.IDS) {
            if (dice.nextInt(3) > 0) {
                log.add(Effect.Append.of(id, nearlyExhausted(id)));
            }
        }
        both = new Comparison(cases, log);
        requests = new Requests(dice, both::describe);
    }

    void run() {
        try {
            apply(new Event.Load());
            for (int i = 0; i < EVENTS; i++) {
                // Now and then the clock jumps, also back.
                nowMs += dice.nextInt(25) == 0 ? dice.nextInt(-20, 70) : dice.nextInt(2);
                apply(next());
            }
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError(
                    "-Dmlog.seed="
                            + seed
                            + "\n"
                            + e.getMessage()
                            + "\nafter these events, with what Kafka did:\n"
                            + both.trace(),
                    e);
        }
    }

    private Transaction nearlyExhausted(String id) {
        long producerId = (1L << 40) + log.size();
        short epoch = (short) (Short.MAX_VALUE - dice.nextInt(1, 6));
        return new Transaction(
                id,
                producerId,
                epoch,
                10,
                TransactionState.EMPTY,
                List.of(),
                -1,
                nowMs,
                V1,
                producerId,
                (short) -1,
                -1);
    }

    private Event next() {
        if (dice.nextInt(40) == 0) {
            return elect();
        }
        if (!pendingBatches.isEmpty() && dice.nextInt(3) > 0) {
            return settle();
        }
        return switch (dice.nextInt(16)) {
            case 0, 1, 2 -> new Event.WriteMarkers();
            case 3 -> new Event.AbortTimedOut();
            case 4 -> new Event.Expire();
            default -> requests.next();
        };
    }

    private Event settle() {
        List<Effect.Append> batch = pendingBatches.remove(dice.nextInt(pendingBatches.size()));
        boolean committed = dice.nextInt(10) > 0;
        if (committed) {
            log.addAll(batch);
        } else {
            cases.count("append fails of " + Cases.name(batch.getFirst()));
        }
        return new Event.Settle(batch.stream().map(Effect.Append::id).toList(), committed);
    }

    /** Another leader, whose log may or may not have what was pending. */
    private Event elect() {
        for (List<Effect.Append> batch : pendingBatches) {
            boolean kept = dice.nextBoolean();
            if (kept) {
                log.addAll(batch);
            }
            cases.count(
                    (kept ? "election keeps " : "election loses ") + Cases.name(batch.getFirst()));
        }
        pendingBatches.clear();
        both.elect(log);
        return new Event.Load();
    }

    private void apply(Event event) {
        List<Effect.Append> tombstones = new ArrayList<>();
        for (Effect effect : both.apply(event, nowMs)) {
            switch (effect) {
                case Effect.Append append when append.value() == null -> tombstones.add(append);
                case Effect.Append append -> pendingBatches.add(List.of(append));
                case Effect.Answer answer -> requests.answered(answer);
                case Effect.Markers _ -> {}
            }
        }
        if (!tombstones.isEmpty()) {
            pendingBatches.add(tombstones);
        }
    }
}
