package io.mlog.simulation;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * The requests of transactions over the {@link Network}, from clients and between brokers. A caller
 * hears once: the answer, or REQUEST_TIMED_OUT, after which its request may have arrived or arrive
 * later.
 */
final class Calls {
    private static final int PATIENCE_MICROS = 700_000;

    private final Scheduler scheduler;
    private final Network network;
    private final RandomGenerator random;
    private final Counts counts;
    private final List<Served> served = new ArrayList<>();
    private final Map<String, List<Runnable>> withheld = new HashMap<>();
    private int troublePercent;

    private record Served(BrokerLife life, String what, CompletableFuture<?> answer) {}

    Calls(Scheduler scheduler, Network network, RandomGenerator random, Counts counts) {
        this.scheduler = scheduler;
        this.network = network;
        this.random = random;
        this.counts = counts;
    }

    /** So many requests arrive after their caller has given up, and as many answers are lost. */
    void trouble(int percent) {
        troublePercent = percent;
    }

    /** Keeps the messages of that name on their way, from now on. */
    void withhold(String what) {
        withheld.put(what, new ArrayList<>());
    }

    /** Lets further ones pass; returns what sends those that were kept. */
    Runnable admit(String what) {
        List<Runnable> kept = Objects.requireNonNull(withheld.remove(what));
        if (kept.isEmpty()) {
            throw new Violation("there was no " + what);
        }
        return () -> kept.forEach(Runnable::run);
    }

    /** The requests that a running process has got and not answered. */
    List<String> unanswered() {
        served.removeIf(each -> each.answer.isDone() || !each.life.isAlive());
        return served.stream().map(each -> each.what + " at " + each.life.name()).toList();
    }

    Line open(int from, SimulatedBroker to) {
        return new Line(from, to);
    }

    private void send(String what, Runnable message) {
        List<Runnable> kept = withheld.get(what);
        if (kept == null) {
            message.run();
        } else {
            kept.add(message);
        }
    }

    private boolean strikes(Counts.Kind trouble) {
        boolean strikes = random.nextInt(100) < troublePercent;
        if (strikes) {
            counts.one(trouble);
        }
        return strikes;
    }

    /** A connection for calls that are made at one moment; it ends with the last answer. */
    final class Line {
        private final Connection connection;
        private final Scheduler.Event patience;
        private final Map<Integer, Consumer<ErrorCode>> waiting = new TreeMap<>();

        private Line(int from, SimulatedBroker to) {
            connection = network.connect(from, to, this::end);
            patience = scheduler.after(PATIENCE_MICROS, "a caller loses patience", this::end);
        }

        /** {@code request} runs at the broker, one of the other two at the caller. */
        <T> void call(
                String what,
                Function<BrokerLife, CompletableFuture<T>> request,
                Consumer<T> done,
                Consumer<ErrorCode> refused) {
            int number = waiting.size();
            waiting.put(number, refused);
            Consumer<BrokerLife> serve =
                    life -> {
                        CompletableFuture<T> answer = request.apply(life);
                        served.add(new Served(life, what, answer));
                        answer.whenComplete((value, failure) -> {
                            scheduler
                                    .trace()
                                    .note(() ->
                                            "%s answers %s: %s"
                                                    .formatted(
                                                            life.name(),
                                                            what,
                                                            failure == null
                                                                    ? value
                                                                    : failure.getMessage()));
                            if (failure == null) {
                                reply(what, number, () -> done.accept(value));
                            } else if (MlogException.causeOf(failure)
                                    instanceof MlogException refusal) {
                                reply(what, number, () -> refused.accept(refusal.code()));
                            } else {
                                // Thrown here it would only fail a future.
                                scheduler.after(
                                        0,
                                        "bug",
                                        () -> {
                                            throw new Violation(
                                                    what + " meets a bug: " + failure, failure);
                                        });
                            }
                        });
                    };
            request(what, serve);
        }

        private void request(String what, Consumer<BrokerLife> serve) {
            Runnable message = () -> connection.request(what, serve);
            if (strikes(Counts.Kind.LATE_CALLS)) {
                scheduler.after(0, "a caller gives up", this::end);
                scheduler.after(
                        random.nextInt(random.nextBoolean() ? 100_000 : 1_500_000),
                        "late " + what,
                        message);
            } else {
                send(what, message);
            }
        }

        private void reply(String what, int number, Runnable hear) {
            String name = "answer to " + what;
            Runnable arrives =
                    strikes(Counts.Kind.LOST_ANSWERS)
                            ? this::end
                            : () -> {
                                waiting.remove(number);
                                if (waiting.isEmpty()) {
                                    end();
                                }
                                hear.run();
                            };
            send(name, () -> connection.reply(name, arrives));
        }

        private void end() {
            patience.cancel();
            connection.close();
            List<Consumer<ErrorCode>> left = List.copyOf(waiting.values());
            waiting.clear();
            left.forEach(each -> each.accept(ErrorCode.REQUEST_TIMED_OUT));
        }
    }
}
