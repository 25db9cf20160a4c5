package io.mlog.systemtests.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.client.Acknowledged;
import io.mlog.client.ProducerClient;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.protocol.NewRecord;
import io.mlog.systemtests.chaos.Ledger.Outcome;
import io.mlog.systemtests.chaos.Ledger.Removal;
import io.mlog.systemtests.chaos.Ledger.Sent;
import io.mlog.systemtests.harness.Ran;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;

/**
 * The user reads and writes by key. A failed lookup is repeated, but a wrong result is final,
 * because a lookup must see every acknowledged write.
 */
record UserKeys(UserState state, UserWrites writes) {
    /** The long stops of a run do not end this window. */
    private static final Duration WINDOW = Duration.ofDays(365);

    private static final int MAX_CONDITIONAL_WRITES = 5;

    private record Found(int partition, long offset, String key, long id) {}

    /** The topic's earlier records are mostly in other partitions than its later ones. */
    void index(UserTopic topic) {
        state.command(
                "topic alter %s --yes -c key.partitioner=murmur2 -c key.index=true -c key.conditions=true"
                        .formatted(topic.name));
        topic.hasMisplacedRecords =
                topic.ledgers.size() > 1 && topic.records().findAny().isPresent();
        topic.indexed = true;
    }

    void deduplicate(UserTopic topic) {
        state.command(
                "topic alter %s --yes --keyed -c deduplication.window.ms=%d"
                        .formatted(topic.name, WINDOW.toMillis()));
        topic.deduplicates = true;
    }

    /** Reads a key's value and its history, and leaves an open transaction open. */
    void get(UserTopic topic) {
        int number = state.random.nextInt(UserWrites.KEYS);
        String key = "k" + number;
        boolean inOldPartition = topic.hasMisplacedRecords && state.random.nextBoolean();
        int partition = inOldPartition ? number % topic.ledgers.size() : topic.partitionOf(number);
        latest(topic, partition, key);

        List<Found> history = read(topic, partition, "get", topic.name, key, "--history");
        assertThat(history)
                .as("the history of %s in %s", key, topic)
                .allMatch(it -> it.key.equals(key));
        assertThat(history.stream().map(Found::id))
                .as("the history of %s in %s", key, topic)
                .containsAll(required(topic, partition, key).stream().map(it -> it.id).toList());
    }

    /** Reads the current value of every key. */
    void readLatest(UserTopic topic) {
        for (int partition = 0; partition < topic.ledgers.size(); partition++) {
            String number = Integer.toString(partition);
            List<Found> values =
                    run(topic, "consume", topic.name, "--latest", "--partition", number);
            for (String key :
                    IntStream.range(0, UserWrites.KEYS).mapToObj(it -> "k" + it).toList()) {
                requireLatest(
                        topic,
                        partition,
                        key,
                        values.stream().filter(it -> it.key.equals(key)).toList());
            }
        }
    }

    /**
     * Each key first gets a write whose condition is outdated, and then the right one. A topic with
     * misplaced records rejects all conditions, so its writes have at most an ID.
     */
    void writeConditionally(UserTopic topic) throws InterruptedException {
        writes.endTransaction(true);
        for (int left = 1 + state.random.nextInt(MAX_CONDITIONAL_WRITES); left > 0; left--) {
            int number = state.random.nextInt(UserWrites.KEYS);
            int partition = topic.partitionOf(number);
            Ledger ledger = topic.ledgers.get(partition);
            String key = "k" + number;
            long offset = latest(topic, partition, key).map(Found::offset).orElse(-1L);
            state.log("writing %s at offset %d of %s".formatted(key, offset, topic.name));

            if (topic.hasMisplacedRecords) {
                Sent plain = ledger.send(state.next(), key, state.nowMs(), new Outcome());
                write(topic, ledger, plain, record(plain));
                continue;
            }

            Sent outdated = neverStored(ledger, key);
            long wrong = offset > 0 ? offset - 1 : 1L << 50;
            state.retry(
                    "a conflict in " + topic,
                    () -> requireConflict(topic, record(outdated).ifOffset(wrong)));

            Sent sent = ledger.send(state.next(), key, state.nowMs(), new Outcome());
            NewRecord record = offset < 0 ? record(sent).ifAbsent() : record(sent).ifOffset(offset);
            write(topic, ledger, sent, record);
        }
    }

    private boolean requireConflict(UserTopic topic, NewRecord record)
            throws ExecutionException, InterruptedException {
        assertThat(send(topic, record)).as("an outdated write to %s", topic).isEmpty();
        return true;
    }

    /** Only a record with an ID can be sent again, so the outcome of another may stay unknown. */
    private void write(UserTopic topic, Ledger ledger, Sent sent, NewRecord record)
            throws InterruptedException {
        Optional<Acknowledged> stored;
        try {
            stored =
                    topic.deduplicates
                            ? state.retry(
                                    "a write to " + topic,
                                    () -> send(topic, record.withId("id-" + sent.id)))
                            : send(topic, record);
        } catch (ExecutionException | MlogException e) {
            state.log("record %d has failed: %s".formatted(sent.id, e));
            return;
        }
        if (stored.isEmpty()) {
            boolean mayHaveChanged =
                    topic.isLimited()
                            || !ledger.matching(it ->
                                            it != sent
                                                    && it.key.equals(sent.key)
                                                    && it.offset < 0
                                                    && !it.outcome.aborted)
                                    .isEmpty();
            assertThat(mayHaveChanged).as("record %d conflicts in %s", sent.id, topic).isTrue();
            return;
        }
        assertThat(ledger.acknowledge(sent, stored.get().offset())).as("%s", topic).isEmpty();
        sent.outcome.committed = true;
        if (topic.deduplicates) {
            topic.withIds.add(sent);
        }
    }

    /** Sends a record with an ID again, whatever has happened to the topic since. */
    void repeat(UserTopic topic) {
        Optional<Sent> chosen = state.pick(topic.withIds, sent -> sent.removal == Removal.NONE);
        if (chosen.isEmpty()) {
            return;
        }
        Sent sent = chosen.get();
        state.log("repeating %s in %s".formatted(sent, topic.name));
        // The empty batch of a duplicate counts for retention.bytes.
        topic.ledgers.forEach(ledger -> neverStored(ledger, sent.key));
        NewRecord again = record(sent).withId("id-" + sent.id);
        NewRecord record = topic.hasMisplacedRecords ? again : again.ifAbsent();
        Optional<Acknowledged> result =
                state.retry("a repetition in " + topic, () -> send(topic, record));
        assertThat(result.filter(Acknowledged::duplicate).map(Acknowledged::offset))
                .as("the repetition of %s in %s, which got %s", sent, topic, result)
                .contains(sent.offset);
    }

    private Sent neverStored(Ledger ledger, String key) {
        Outcome outcome = new Outcome();
        outcome.aborted = true;
        return ledger.send(state.next(), key, state.nowMs(), outcome);
    }

    private static NewRecord record(Sent sent) {
        return NewRecord.of(sent.key, UserWrites.valueOf(sent));
    }

    /** Uses a new producer. The result is empty if the condition has failed. */
    private Optional<Acknowledged> send(UserTopic topic, NewRecord record)
            throws ExecutionException, InterruptedException {
        try (var producer = ProducerClient.connect(state.cluster.addresses().split(",", -1))) {
            return Optional.of(producer.send(topic.name, record).get());
        } catch (ExecutionException e) {
            if (e.getCause() instanceof MlogException error
                    && error.code() == ErrorCode.CONDITION_FAILED) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private Optional<Found> latest(UserTopic topic, int partition, String key) {
        List<Found> found = read(topic, partition, "get", topic.name, key);
        requireLatest(topic, partition, key, found);
        return found.stream().findFirst();
    }

    private void requireLatest(UserTopic topic, int partition, String key, List<Found> found) {
        String what =
                "the value of %s in partition %d of %s, which is %s"
                        .formatted(key, partition, topic, found);
        assertThat(found)
                .as(what)
                .hasSizeLessThan(2)
                .allMatch(it -> it.key.equals(key) && it.partition == partition);
        long offset = found.isEmpty() ? -1 : found.getFirst().offset;
        assertThat(required(topic, partition, key)).as(what).noneMatch(it -> it.offset > offset);
    }

    private static List<Sent> required(UserTopic topic, int partition, String key) {
        return topic.ledgers.get(partition).required().stream()
                .filter(it -> it.key.equals(key))
                .toList();
    }

    /** Names the partition only if the broker cannot know it. */
    private List<Found> read(UserTopic topic, int partition, String... command) {
        List<String> words = new ArrayList<>(List.of(command));
        if (topic.hasMisplacedRecords) {
            words.addAll(List.of("--partition", Integer.toString(partition)));
        }
        return run(topic, words.toArray(String[]::new));
    }

    /** Returns the records that a command prints, all of which must be committed and retained. */
    private List<Found> run(UserTopic topic, String... command) {
        state.log("mlog " + String.join(" ", command));
        List<String> words = new ArrayList<>(List.of(command));
        words.addAll(List.of("--format", "%p %o %k %s\\n"));
        Ran ran =
                state.retry(
                        String.join(" ", command),
                        () -> {
                            Ran attempt =
                                    state.cluster.mlog(
                                            UserState.LIMIT, words.toArray(String[]::new));
                            boolean absent = command[0].equals("get") && attempt.exit() == 1;
                            if (attempt.exit() != 0 && !absent) {
                                throw new IllegalStateException(attempt.err());
                            }
                            return attempt;
                        });
        topic.expire(state);
        List<Found> found = ran.out().lines().map(UserKeys::parse).toList();
        for (Found each : found) {
            Ledger ledger = topic.ledgers.get(each.partition);
            assertThat(ledger.matching(sent -> sent.id == each.id))
                    .as("%s in %s", each, topic)
                    .noneMatch(
                            sent -> writes.isOpen(sent.outcome) || sent.removal == Removal.CERTAIN);
            assertThat(ledger.observe(each.offset, each.id, true)).as("%s", topic).isEmpty();
        }
        return found;
    }

    private static Found parse(String line) {
        String[] fields = line.split(" ", -1);
        return new Found(
                Integer.parseInt(fields[0]),
                Long.parseLong(fields[1]),
                fields[2],
                Long.parseLong(fields[3]));
    }
}
