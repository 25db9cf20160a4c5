package io.mlog.systemtests.history;

import io.mlog.systemtests.history.QueueEvent.Acknowledgement;
import io.mlog.systemtests.history.QueueEvent.AcknowledgementType;
import io.mlog.systemtests.history.QueueEvent.Delivery;
import io.mlog.systemtests.history.QueueEvent.Outcome;
import io.mlog.systemtests.history.QueueEvent.Request;
import io.mlog.systemtests.history.Violation.Kind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The history of one record in a share group, and the rules that it must follow. Not thread-safe.
 *
 * <p>A broker acquires a record at some moment between the sending of a fetch and the arrival of
 * its response, so the rules never use the time at which an application polls the record. They also
 * allow for a rule of Kafka's: an acknowledgement below the group's start offset is confirmed
 * without effect. A late acknowledgement can therefore be confirmed, but only for a record that was
 * already finished in another way.
 */
final class QueuedRecord {
    private final int deliveryLimit;
    private final List<Delivery> deliveries = new ArrayList<>(1);
    private final List<Acknowledgement> acknowledgements = new ArrayList<>(1);
    private final List<DeadLetter> deadLetters = new ArrayList<>(0);
    private final List<String> polledContents = new ArrayList<>(1);
    private @Nullable String producedContent;

    /** How the record ended, as far as the clients can tell. */
    enum End {
        ACCEPTED,
        DEAD_LETTERED,
        /** An accept has an unknown outcome, and the record was not delivered again. */
        PRESUMED_ACCEPTED,
        OPEN
    }

    QueuedRecord(int deliveryLimit) {
        this.deliveryLimit = deliveryLimit;
    }

    void produced(String content) {
        producedContent = content;
    }

    void polled(String content) {
        if (!polledContents.contains(content)) {
            polledContents.add(content);
        }
    }

    void add(QueueEvent event) {
        switch (event) {
            case Delivery delivery -> deliveries.add(delivery);
            case Acknowledgement acknowledgement -> acknowledgements.add(acknowledgement);
        }
    }

    void add(DeadLetter letter) {
        deadLetters.add(letter);
    }

    /** Whether the producer received an acknowledgement for it. */
    boolean isProduced() {
        return producedContent != null;
    }

    End end() {
        if (!deadLetters.isEmpty()) {
            return End.DEAD_LETTERED;
        }
        if (possible(AcknowledgementType.ACCEPT).anyMatch(QueuedRecord::isConfirmed)) {
            return End.ACCEPTED;
        }
        return possible(AcknowledgementType.ACCEPT).anyMatch(accept -> !cameBack(accept))
                ? End.PRESUMED_ACCEPTED
                : End.OPEN;
    }

    /** Whether the history is incomplete without a dead letter that may still be written. */
    boolean lacksDeadLetter() {
        return deadLetters.isEmpty()
                && possible(AcknowledgementType.REJECT).anyMatch(QueuedRecord::isConfirmed)
                && possible(AcknowledgementType.ACCEPT).findAny().isEmpty();
    }

    /**
     * Reports each broken rule.
     *
     * @param drained whether the group has no backlog in the record's partition
     */
    void check(boolean drained, BiConsumer<Kind, String> report) {
        End end = end();
        if (lacksDeadLetter()) {
            report.accept(Kind.LOST, "has a confirmed reject, but no dead letter");
        } else if (isProduced() && end == End.OPEN) {
            report.accept(Kind.LOST, "was neither accepted nor dead-lettered");
        } else if (isProduced() && end == End.PRESUMED_ACCEPTED && !drained) {
            report.accept(Kind.LOST, "has only an unconfirmed accept, and there is a backlog");
        }
        redelivery().ifPresent(text -> report.accept(Kind.REDELIVERED, text));
        if (deliveries.stream().anyMatch(each -> each.count() > deliveryLimit)) {
            report.accept(Kind.REDELIVERED, "was delivered beyond the limit of " + deliveryLimit);
        }
        if (polledContents.stream().anyMatch(this::differs)) {
            report.accept(Kind.TWO_VALUES, "was polled as " + polledContents);
        }
        for (DeadLetter letter : deadLetters) {
            if (differs(letter.content())) {
                report.accept(Kind.WRONG_DEAD_LETTER, "has a dead letter with other content");
            } else if (!isJustified(letter)) {
                report.accept(
                        Kind.WRONG_DEAD_LETTER, "has a dead letter with a wrong reason or count");
            }
        }
    }

    /**
     * An upper bound of the wait after each confirmed release, in nanoseconds. It starts at the
     * released delivery's fetch, because the lock may have expired before the release.
     */
    LongStream retryWaits() {
        if (!hasEachCountOnce()) {
            return LongStream.empty();
        }
        return acknowledgements.stream()
                .filter(each -> each.type() == AcknowledgementType.RELEASE && isConfirmed(each))
                .flatMap(release -> acknowledgedDelivery(release).stream())
                .flatMapToLong(released ->
                        deliveries.stream()
                                .filter(next -> next.count() == released.count() + 1)
                                .mapToLong(next ->
                                        next.request().endedNanos()
                                                - released.request().sentNanos()));
    }

    private boolean differs(String content) {
        return producedContent != null && !producedContent.equals(content);
    }

    private Optional<String> redelivery() {
        long confirmedNanos =
                finals().filter(QueuedRecord::isConfirmed)
                        .mapToLong(each -> each.request().endedNanos())
                        .min()
                        .orElse(Request.NEVER);
        if (confirmedNanos == Request.NEVER) {
            return Optional.empty();
        }
        if (isFetchedAfter(confirmedNanos)) {
            return Optional.of("was delivered to a fetch that was sent after a confirmation");
        }
        // Something must have finished the record after its last delivery and before the first
        // confirmation. A write with an unknown outcome can take effect at any later time.
        boolean finished =
                deadLetters.stream().anyMatch(this::isAtLimit)
                        || finals().filter(each -> each.request().sentNanos() < confirmedNanos)
                                .anyMatch(each -> !isConfirmed(each) || !isSuperseded(each));
        return finished
                ? Optional.empty()
                : Optional.of("was delivered again after the delivery that was confirmed as final");
    }

    private boolean cameBack(Acknowledgement accept) {
        return isFetchedAfter(accept.request().endedNanos()) || isSuperseded(accept);
    }

    private boolean isFetchedAfter(long nanos) {
        return deliveries.stream().anyMatch(each -> each.request().sentNanos() > nanos);
    }

    /**
     * Whether the same broker certainly delivered the record again after the acknowledged delivery.
     * Other brokers do not count: a former leader may deliver until the new one first confirms.
     */
    private boolean isSuperseded(Acknowledgement acknowledgement) {
        return acknowledgedDelivery(acknowledgement)
                .filter(own ->
                        deliveries.stream().anyMatch(other -> follows(other, own, acknowledgement)))
                .isPresent();
    }

    private boolean follows(Delivery other, Delivery own, Acknowledgement acknowledgement) {
        if (other.request().node() != own.request().node()) {
            return false;
        }
        // The counts order a fetch that was already waiting, unless a reload has set them back.
        return other.request().sentNanos() > own.request().endedNanos()
                || (other.count() > own.count()
                        && other.request().endedNanos() > acknowledgement.request().sentNanos()
                        && hasEachCountOnce());
    }

    private boolean hasEachCountOnce() {
        return deliveries.stream().map(Delivery::count).distinct().count() == deliveries.size();
    }

    /** Empty if the worker may have held the record through a response that it never received. */
    private Optional<Delivery> acknowledgedDelivery(Acknowledgement acknowledgement) {
        Request request = acknowledgement.request();
        return deliveries.stream()
                .filter(each -> each.request().worker().equals(request.worker()))
                .filter(each -> each.request().node() == request.node())
                .filter(each -> each.request().endedNanos() <= request.sentNanos())
                .max(Comparator.comparingLong(each -> each.request().endedNanos()))
                .filter(last -> request.lostFetchNanos() < last.request().sentNanos());
    }

    private boolean isJustified(DeadLetter letter) {
        return switch (letter.header(DeadLetter.MESSAGE)) {
            case DeadLetter.OVER_LIMIT -> isAtLimit(letter);
            case DeadLetter.REJECTED ->
                    possible(AcknowledgementType.REJECT)
                            .anyMatch(reject ->
                                    mayHaveCount(reject, letter.number(DeadLetter.DELIVERY_COUNT)));
            default -> false;
        };
    }

    private boolean mayHaveCount(Acknowledgement reject, long count) {
        return acknowledgedDelivery(reject)
                .map(delivery -> delivery.count() == count)
                .orElse(count >= 1 && count <= deliveryLimit);
    }

    private boolean isAtLimit(DeadLetter letter) {
        return letter.header(DeadLetter.MESSAGE).equals(DeadLetter.OVER_LIMIT)
                && letter.number(DeadLetter.DELIVERY_COUNT) == deliveryLimit;
    }

    /** The accepts and rejects that may have taken effect. */
    private Stream<Acknowledgement> finals() {
        return acknowledgements.stream()
                .filter(each -> each.isFinal() && each.outcome() != Outcome.DENIED);
    }

    private Stream<Acknowledgement> possible(AcknowledgementType type) {
        return finals().filter(each -> each.type() == type);
    }

    private static boolean isConfirmed(Acknowledgement acknowledgement) {
        return acknowledgement.outcome() == Outcome.CONFIRMED;
    }

    /** The whole history, one indented line for each event. */
    @Override
    public String toString() {
        Stream<QueueEvent> events =
                Stream.<QueueEvent>concat(deliveries.stream(), acknowledgements.stream())
                        .sorted(Comparator.comparingLong(each -> each.request().endedNanos()));
        String origin = isProduced() ? "produced as " + producedContent : "not known as produced";
        return Stream.of(Stream.of(origin), events, deadLetters.stream())
                .flatMap(lines -> lines.map(line -> "\n    " + line))
                .collect(Collectors.joining());
    }
}
