package io.mlog.core.metadata.balance;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The offline brokers that still have replicas, and what they mean for the plan. */
final class Absences {
    private final Layout layout;
    private final Conditions conditions;
    private final List<PlannedBroker> offline;

    Absences(Layout layout, Conditions conditions) {
        this.layout = layout;
        this.conditions = conditions;
        this.offline =
                layout.brokers.stream()
                        .filter(each ->
                                !each.image.active() && !each.image.leaving() && each.replicas > 0)
                        .toList();
    }

    /**
     * Present if nothing but a leaving broker's replicas may be copied. After such a failure the
     * replicas could fill the remaining disks, and its cause is more likely the network.
     */
    Optional<Blocker> outage() {
        Set<Integer> counted = offline.size() == 1 ? conditions.lost() : conditions.missing();
        if (offline.stream().noneMatch(each -> counted.contains(each.id()))) {
            return Optional.empty();
        }
        String what =
                3 * offline.size() > offline.size() + layout.available.size()
                        ? "More than a third of the brokers are offline"
                        : lostRack()
                                .map("Every broker in rack %s is offline"::formatted)
                                .orElse("");
        return what.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        new Blocker(
                                Blocker.Cause.OUTAGE,
                                0,
                                "%s (%s), so no replicas are copied automatically. Restart the brokers, or decommission them with mlog cluster leave."
                                        .formatted(what, names(offline))));
    }

    /** Present while a broker may yet return, as during a rolling restart. */
    Optional<Blocker> briefAbsence() {
        List<PlannedBroker> brief = offline.stream().filter(each -> !isLost(each)).toList();
        return brief.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        new Blocker(
                                Blocker.Cause.BROKER_OFFLINE,
                                0,
                                "Balancing is paused while %s %s offline. A broker's replicas are replaced when it has been offline for balance-offline-ms."
                                        .formatted(
                                                names(brief), brief.size() == 1 ? "is" : "are")));
    }

    boolean isLost(PlannedBroker broker) {
        return !broker.image.active() && conditions.lost().contains(broker.id());
    }

    private Optional<String> lostRack() {
        return offline.stream()
                .filter(each ->
                        layout.available.stream().noneMatch(other -> other.rack == each.rack))
                .filter(this::isMoreThanOneFailure)
                .flatMap(each -> Stream.ofNullable(each.image.rack()))
                .findFirst();
    }

    /**
     * A rack of one broker is like that broker, as long as enough racks remain for its partitions.
     */
    private boolean isMoreThanOneFailure(PlannedBroker broker) {
        long racks = layout.available.stream().mapToInt(each -> each.rack).distinct().count();
        return offline.stream().filter(each -> each.rack == broker.rack).count() > 1
                || layout.partitions.stream()
                        .anyMatch(each -> each.has(broker) && each.replicas.size() > racks);
    }

    static String names(Collection<PlannedBroker> brokers) {
        return brokers.stream()
                .map(each -> each.image.nodeId())
                .sorted()
                .collect(Collectors.joining(", "));
    }
}
