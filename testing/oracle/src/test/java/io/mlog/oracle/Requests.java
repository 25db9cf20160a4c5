package io.mlog.oracle;

import static io.mlog.core.transaction.TransactionVersion.V1;
import static io.mlog.core.transaction.TransactionVersion.V2;

import io.mlog.core.transaction.TransactionVersion;
import io.mlog.core.transaction.TransactionalProducer;
import io.mlog.model.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Draws the requests of one history: of the rightful producer, repeated ones, and those of zombies.
 */
final class Requests {
    /**
     * Kafka's hash tables hold these in sorted order, so two time-outs at once take the same
     * producer ids on both sides.
     */
    static final List<String> IDS = List.of("a", "b");

    private static final List<String> TOPICS = List.of("s", "t");
    private static final long NOBODYS_PRODUCER_ID = 999_999;

    private final SplittableRandom dice;
    private final Function<String, Optional<Description>> ids;
    private final List<Event.Request> sent = new ArrayList<>();
    private final List<TransactionalProducer> told = new ArrayList<>();
    private final TransactionVersion usualVersion;

    Requests(SplittableRandom dice, Function<String, Optional<Description>> ids) {
        this.dice = dice;
        this.ids = ids;
        usualVersion = dice.nextBoolean() ? V1 : V2;
    }

    void answered(Effect.Answer answer) {
        if (answer.producerId() != -1) {
            told.add(
                    new TransactionalProducer(
                            answer.request().id(), answer.producerId(), answer.epoch()));
        }
    }

    Event.Request next() {
        Event.Request request = !sent.isEmpty() && oneIn(5) ? recent(sent) : fresh();
        sent.add(request);
        return request;
    }

    private Event.Request fresh() {
        String id = oneIn(100) ? "" : IDS.get(oneIn(4) ? 1 : 0);
        boolean begin = ids.apply(id).isEmpty() && oneIn(2);
        return switch (begin ? 0 : dice.nextInt(12)) {
            case 0 -> new Event.Init(new TransactionalProducer(id, -1, (short) -1), timeoutMs());
            case 1 -> new Event.Init(asker(id), timeoutMs());
            case 2, 3, 4, 5, 6 ->
                    new Event.Add(
                            asker(id),
                            Stream.generate(this::partition).limit(dice.nextInt(4)).toList(),
                            version());
            case 7 -> new Event.Verify(asker(id), partition());
            default -> new Event.End(asker(id), dice.nextBoolean(), version());
        };
    }

    private TransactionalProducer asker(String id) {
        if (oneIn(8) && !told.isEmpty()) {
            return recent(told);
        }
        if (oneIn(8) && !sent.isEmpty()) {
            return recent(sent).asker();
        }
        Optional<Description> known = ids.apply(id);
        long producerId =
                known.isEmpty() || oneIn(20) ? NOBODYS_PRODUCER_ID : known.get().producerId();
        int epoch = known.map(Description::epoch).orElse((short) 0);
        if (oneIn(5)) {
            epoch = oneIn(10) ? Short.MAX_VALUE - dice.nextInt(3) : epoch + dice.nextInt(-2, 2);
        }
        return new TransactionalProducer(
                id, producerId, (short) Math.clamp(epoch, 0, Short.MAX_VALUE));
    }

    private int timeoutMs() {
        return dice.nextInt(-1, History.LIMITS.maxTimeoutMs() + 2);
    }

    private TopicPartition partition() {
        return new TopicPartition(TOPICS.get(dice.nextInt(TOPICS.size())), dice.nextInt(2));
    }

    private TransactionVersion version() {
        TransactionVersion other = usualVersion == V1 ? V2 : V1;
        return oneIn(8) ? other : usualVersion;
    }

    private <T> T recent(List<T> all) {
        return all.get(all.size() - 1 - dice.nextInt(Math.min(3, all.size())));
    }

    private boolean oneIn(int times) {
        return dice.nextInt(times) == 0;
    }
}
