package io.mlog.simulation;

import io.mlog.core.transaction.TransactionVersion;
import io.mlog.core.transaction.TransactionalProducer;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Principals;
import io.mlog.model.TopicPartition;
import io.mlog.services.transactions.ProducerIdentity;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One process with a transactional id, until it is fenced or vanishes. It repeats requests as
 * Kafka's clients do, and commits only what was acknowledged.
 *
 * <pre>
 * init ─► begin ─► add (version 1) ─► batches, sent ahead ─► commit or abort ─► begin
 *                   ▲──────────────────┘
 * </pre>
 *
 * After an abort with batches of unknown fate, version 1 asks for a new epoch (KIP-360).
 */
final class ProducerInstance {
    static final int MOST_TIMEOUT_MS = 3000;
    private static final int AHEAD = 3;
    private static final int MOST_TRIES = 12;

    private final Clients clients;
    private final RandomGenerator random;
    private final String name;
    private final TransactionVersion version;
    private final int timeoutMs;
    private final Map<Integer, Integer> sequences = new HashMap<>();
    private final Set<Integer> added = new HashSet<>();
    private final Map<Integer, TransactionalBatch> unacknowledged = new TreeMap<>();
    private TransactionalProducer self;
    private @Nullable Intent latest;
    private int made;

    /** Counts the requests to the coordinator; each takes the place of the one before. */
    private int asked;

    private boolean ending;
    private boolean gone;
    private boolean finished;

    ProducerInstance(Clients clients, String id, int number, TransactionVersion version) {
        this.clients = clients;
        this.random = clients.random();
        this.name = id + "." + number + " " + version;
        this.version = version;
        this.timeoutMs = random.nextInt(100, MOST_TIMEOUT_MS);
        this.self = new TransactionalProducer(id, -1, (short) -1);
    }

    boolean isGone() {
        return gone;
    }

    /** Whether it has ended with a commit after all faults were over. */
    boolean isFinished() {
        return finished;
    }

    void vanish() {
        gone = true;
        clients.counts().one(Counts.Kind.PRODUCERS_VANISHED);
    }

    void init() {
        TransactionalProducer asker = self;
        ask(
                "init",
                life -> life.coordinator().init(asker, timeoutMs, Principals.ANONYMOUS),
                given -> {
                    become(given);
                    soon(this::begin);
                });
    }

    private void become(ProducerIdentity given) {
        self =
                new TransactionalProducer(
                        self.transactionalId(), given.producerId(), given.producerEpoch());
        sequences.clear();
        clients.invariants().intents().given(self, name);
    }

    private void begin() {
        Intent intent = clients.invariants().intents().begin(self);
        clients.machines().scheduler().trace().note(() -> name + " begins " + intent);
        latest = intent;
        ending = false;
        added.clear();
        unacknowledged.clear();
        extend(intent);
    }

    private void extend(Intent intent) {
        List<Integer> partitions =
                random.nextBoolean() ? List.of(0, 1) : List.of(random.nextInt(2));
        if (version == TransactionVersion.V1 && added.addAll(partitions)) {
            List<TopicPartition> names =
                    partitions.stream().map(clients.machines().settings()::partition).toList();
            ask(
                    "add",
                    life -> life.coordinator().add(intent.producer(), names, version),
                    done -> write(intent, partitions));
        } else {
            write(intent, partitions);
        }
    }

    // ---- batches

    private void write(Intent intent, List<Integer> partitions) {
        for (int partition : partitions) {
            for (int left = 1 + random.nextInt(AHEAD); left > 0; left--) {
                int count = 1 + random.nextInt(3);
                int sequence = sequences.merge(partition, count, Integer::sum) - count;
                unacknowledged.put(
                        made++,
                        new TransactionalBatch(
                                self.transactionalId(),
                                version,
                                partition,
                                intent.batch(partition, sequence, count)));
            }
            send(intent, partition, 1);
        }
        if (clients.writing() && random.nextInt(8) == 0) {
            soon(() -> end(intent, false));
        }
    }

    private boolean writes(Intent intent) {
        return intent == latest && !ending && !gone;
    }

    /** Sends all that the partition has not acknowledged, and goes on when each has its answer. */
    private void send(Intent intent, int partition, int tries) {
        if (!writes(intent)) {
            return;
        }
        Map<Integer, TransactionalBatch> batches = new TreeMap<>(unacknowledged);
        batches.values().removeIf(each -> each.partition() != partition);
        List<ErrorCode> outcomes = new ArrayList<>();
        Consumer<ErrorCode> heard =
                outcome -> {
                    outcomes.add(outcome);
                    if (outcomes.size() == batches.size() && writes(intent)) {
                        sent(intent, partition, tries, outcomes);
                    }
                };
        Calls.Line line =
                clients.machines().calls().open(Network.CLIENTS, clients.leaderOf(partition));
        batches.forEach((number, batch) ->
                line.call(
                        "batch " + number + " of " + name,
                        life -> batch.appendAt(life, clients),
                        offset -> {
                            unacknowledged.remove(number);
                            heard.accept(ErrorCode.NONE);
                        },
                        heard));
    }

    private void sent(Intent intent, int partition, int tries, List<ErrorCode> outcomes) {
        if (outcomes.contains(ErrorCode.UNKNOWN_SERVER_ERROR)) {
            throw new Violation("a batch of " + intent + " meets a bug");
        }
        if (unacknowledged.isEmpty()) {
            soon(() -> goOn(intent));
        } else if (tries < MOST_TRIES && outcomes.stream().anyMatch(ErrorCode::retriable)) {
            soon(() -> send(intent, partition, tries + 1));
        } else if (outcomes.stream().anyMatch(each -> each != ErrorCode.NONE)) {
            end(intent, false);
        }
    }

    private void goOn(Intent intent) {
        if (!writes(intent)) {
            return;
        }
        if (clients.writing() && random.nextInt(4) == 0) {
            extend(intent);
        } else {
            end(intent, !clients.writing() || random.nextInt(4) > 0);
        }
    }

    // ---- the end

    private void end(Intent intent, boolean commit) {
        if (!writes(intent)) {
            return;
        }
        ending = true;
        intent.asksToEnd(commit);
        ask(
                commit ? "commit" : "abort",
                life -> endAt(life, intent, commit),
                given -> ended(intent, commit, given));
    }

    /**
     * In version 1 a copy that arrives after the next transaction of the epoch has begun has the
     * same bytes as the end of that one. No broker can tell, so it is lost here.
     */
    private CompletableFuture<ProducerIdentity> endAt(
            BrokerLife life, Intent intent, boolean commit) {
        if (version == TransactionVersion.V1
                && intent != latest
                && intent.producer().equals(self)) {
            clients.counts().one(Counts.Kind.LATE_ENDS_KEPT_OUT);
            return CompletableFuture.failedFuture(
                    new MlogException(ErrorCode.REQUEST_TIMED_OUT, "kept out"));
        }
        return life.coordinator().end(intent.producer(), commit, version);
    }

    private void ended(Intent intent, boolean commit, ProducerIdentity given) {
        intent.told(commit);
        boolean raises = version == TransactionVersion.V2;
        Counts.Kind commits =
                raises ? Counts.Kind.COMMITS_OF_VERSION_2 : Counts.Kind.COMMITS_OF_VERSION_1;
        clients.counts().one(commit ? commits : Counts.Kind.ABORTS);
        if (raises) {
            become(given);
        }
        finished = commit && !clients.writing();
        gone = finished;
        soon(raises || unacknowledged.isEmpty() ? this::begin : this::init);
    }

    // ---- the coordinator

    private <T> void ask(
            String what, Function<BrokerLife, CompletableFuture<T>> request, Consumer<T> done) {
        int number = ++asked;
        clients.machines()
                .calls()
                .open(Network.CLIENTS, clients.coordinatorOf(self.transactionalId()))
                .call(
                        what + " of " + name,
                        request,
                        answer -> {
                            if (number == asked && !gone) {
                                done.accept(answer);
                            }
                        },
                        error ->
                                refused(
                                        error,
                                        () -> {
                                            if (number == asked) {
                                                ask(what, request, done);
                                            }
                                        }));
    }

    private void refused(ErrorCode error, Runnable again) {
        if (error == ErrorCode.PRODUCER_FENCED) {
            clients.counts().one(Counts.Kind.PRODUCERS_FENCED);
        }
        gone |= !error.retriable();
        soon(again);
    }

    private void soon(Runnable step) {
        clients.after(
                random.nextInt(random.nextBoolean() ? 2_000 : 150_000),
                name,
                () -> {
                    if (!gone) {
                        step.run();
                    }
                });
    }
}
