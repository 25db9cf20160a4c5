package io.mlog.systemtests.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.model.KeyPartitioner;
import io.mlog.model.TopicId;
import io.mlog.systemtests.chaos.Ledger.Removal;
import io.mlog.systemtests.chaos.Ledger.Sent;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/** What the user knows about one of their topics. Not thread-safe. */
final class UserTopic {
    final List<Ledger> ledgers = new ArrayList<>();
    String name;
    TopicId id;
    long retentionMs = -1;
    long retentionBytes = -1;

    /** Whether the topic had no retention limit before its present one. */
    boolean shortened;

    boolean tiered;

    /** Whether it has a partitioner, the key index and conditions. */
    boolean indexed;

    boolean hasMisplacedRecords;
    boolean deduplicates;

    /** The records whose IDs the topic has deduplicated ever since they were written. */
    final List<Sent> withIds = new ArrayList<>();

    /** Whether an undeletion has named a loss, after which the offsets have a gap. */
    boolean hasLostItsEnd;

    /** The share group that reads it. */
    Optional<String> queue = Optional.empty();

    /** The name that it had before it was undeleted under another one. */
    Optional<String> formerName = Optional.empty();

    // The values of UserState.diskFaults at these events.
    long deletedAt;
    long shortenedAt;
    OptionalLong returnedAt = OptionalLong.empty();

    UserTopic(String name, TopicId id, int partitions) {
        this.name = name;
        this.id = id;
        growTo(partitions);
    }

    void growTo(int partitions) {
        while (ledgers.size() < partitions) {
            Ledger ledger = new Ledger();
            ledger.compacted = isCompacted();
            ledgers.add(ledger);
        }
    }

    /** The partition to which the user now writes the key with this number. */
    int partitionOf(int key) {
        return indexed
                ? KeyPartitioner.MURMUR2.partition(("k" + key).getBytes(UTF_8), ledgers.size())
                : key % ledgers.size();
    }

    List<TopicPartition> partitions() {
        return IntStream.range(0, ledgers.size())
                .mapToObj(number -> new TopicPartition(name, number))
                .toList();
    }

    Stream<Sent> records() {
        return ledgers.stream().flatMap(ledger -> ledger.all().stream());
    }

    boolean hasRequiredRecords() {
        return ledgers.stream().anyMatch(ledger -> !ledger.required().isEmpty());
    }

    boolean isCompacted() {
        return ledgers.stream().anyMatch(ledger -> ledger.compacted);
    }

    boolean isLimited() {
        return retentionMs >= 0 || retentionBytes >= 0;
    }

    /** Notes what retention may have removed up to now. It spares a topic that has returned. */
    void expire(UserState state) {
        if (returnedAt.isPresent() && !state.hadDiskFault(returnedAt.getAsLong())) {
            return;
        }
        long beforeMs = retentionMs < 0 ? Long.MIN_VALUE : state.nowMs() - retentionMs;
        Removal how = shortened ? Removal.KEPT : Removal.POSSIBLE;
        ledgers.forEach(ledger -> ledger.expire(beforeMs, retentionBytes, how));
    }

    /** The cluster no longer has to keep what the shortened retention has removed. */
    void endKeeping() {
        shortened = false;
        records()
                .filter(sent -> sent.removal == Removal.KEPT)
                .forEach(sent -> sent.remove(Removal.POSSIBLE));
    }

    @Override
    public String toString() {
        return "%s (%s)".formatted(name, id);
    }
}
