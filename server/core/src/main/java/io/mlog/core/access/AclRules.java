package io.mlog.core.access;

import io.mlog.model.Acl;
import io.mlog.model.AddressRange;
import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides by a set of ACLs as Kafka's authorizer does: a rule that denies wins, then one that
 * allows, and without either the answer is no. A question looks only at the rules of its principal
 * and of everybody, for its name and the prefixes of it. Immutable. Knows no super users.
 */
public final class AclRules {
    private static final int ALLOWED = 1;
    private static final int DENIED = 2;

    private final Map<String, Map<ResourceType, Names>> byPrincipal = new HashMap<>();

    /**
     * Who asks.
     *
     * @param address empty when it is not an IP address: only rules for every host match then
     */
    public record Asker(String principal, Optional<AddressRange> address) {}

    /** An ACL with its hosts parsed; none stands for all. */
    private record Rule(Acl acl, Optional<AddressRange> hosts) {
        boolean isFor(Asker asker) {
            return hosts.isEmpty() || asker.address().filter(hosts.get()::contains).isPresent();
        }

        boolean covers(String name) {
            return acl.prefixed()
                    ? name.startsWith(acl.name())
                    : acl.name().equals(name) || acl.name().equals(Acl.ANY);
        }

        boolean decides(Asker asker, Operation operation) {
            return (names(operation) || implies(operation)) && isFor(asker);
        }

        boolean names(Operation operation) {
            return acl.operation() == operation || acl.operation() == Operation.ALL;
        }

        /** Whoever may use or change a thing may also see it. */
        boolean implies(Operation operation) {
            return acl.allow()
                    && switch (acl.operation()) {
                        case READ, WRITE, DELETE, ALTER -> operation == Operation.DESCRIBE;
                        case ALTER_CONFIGS -> operation == Operation.DESCRIBE_CONFIGS;
                        default -> false;
                    };
        }
    }

    /** The rules of one principal for one type of resource. */
    private record Names(
            Map<String, List<Rule>> literal, NavigableMap<String, List<Rule>> prefixes) {
        static final Names NONE = new Names(Map.of(), Collections.emptyNavigableMap());

        Stream<Rule> all() {
            return Stream.concat(literal.values().stream(), prefixes.values().stream())
                    .flatMap(List::stream);
        }

        /** With {@code prefixed}, the verdicts that hold for all names that begin with this one. */
        int verdicts(Asker asker, Operation operation, String name, boolean prefixed) {
            int found = of(literal.get(Acl.ANY), asker, operation);
            if (!prefixed) {
                found |= of(literal.get(name), asker, operation);
            }
            for (var next = prefixes.floorEntry(name); next != null; ) {
                int shared = sharedLength(name, next.getKey());
                if (shared == next.getKey().length()) {
                    found |= of(next.getValue(), asker, operation);
                    next = prefixes.lowerEntry(next.getKey());
                } else {
                    next = prefixes.floorEntry(name.substring(0, shared));
                }
            }
            return found;
        }

        private static int of(@Nullable List<Rule> rules, Asker asker, Operation operation) {
            int found = 0;
            for (int i = 0; rules != null && i < rules.size(); i++) {
                Rule rule = rules.get(i);
                if (rule.decides(asker, operation)) {
                    found |= rule.acl().allow() ? ALLOWED : DENIED;
                }
            }
            return found;
        }

        private static int sharedLength(String one, String other) {
            int most = Math.min(one.length(), other.length());
            int length = 0;
            while (length < most && one.charAt(length) == other.charAt(length)) {
                length++;
            }
            return length;
        }
    }

    public AclRules(Collection<Acl> acls) {
        for (Acl acl : acls) {
            Names names =
                    byPrincipal
                            .computeIfAbsent(
                                    acl.principal(), _ -> new EnumMap<>(ResourceType.class))
                            .computeIfAbsent(
                                    acl.resourceType(),
                                    _ -> new Names(new HashMap<>(), new TreeMap<>()));
            (acl.prefixed() ? names.prefixes() : names.literal())
                    .computeIfAbsent(acl.name(), _ -> new ArrayList<>(1))
                    .add(new Rule(acl, AddressRange.parse(acl.host())));
        }
    }

    /** Whether the operation is allowed on that resource. */
    public boolean allow(Asker asker, Operation operation, ResourceType type, String name) {
        return verdicts(asker, operation, type, name, false) == ALLOWED;
    }

    /** Whether the operation is allowed, and by an ACL with exactly that name. */
    public boolean allowByName(Asker asker, Operation operation, ResourceType type, String name) {
        return allow(asker, operation, type, name)
                && Stream.of(asker.principal(), Acl.ANY_USER)
                        .map(principal -> names(principal, type).literal().get(name))
                        .anyMatch(rules -> Names.of(rules, asker, operation) == ALLOWED);
    }

    /** The ACL that decides: one that denies, or else one that allows. Empty if none applies. */
    public Optional<Acl> deciding(
            Asker asker, Operation operation, ResourceType type, String name) {
        return Stream.of(asker.principal(), Acl.ANY_USER)
                .flatMap(principal -> names(principal, type).all())
                .filter(rule -> rule.covers(name) && rule.decides(asker, operation))
                .map(Rule::acl)
                .min(Comparator.comparing(Acl::allow).thenComparing(Comparator.naturalOrder()));
    }

    /** Whether there could be a topic that the asker may write to. */
    public boolean allowWritingSomeTopic(Asker asker) {
        return Stream.of(asker.principal(), Acl.ANY_USER)
                .flatMap(principal -> names(principal, ResourceType.TOPIC).all())
                .map(Rule::acl)
                .anyMatch(acl -> {
                    // The empty prefix stands for all names.
                    boolean all = !acl.prefixed() && acl.name().equals(Acl.ANY);
                    return verdicts(
                                    asker,
                                    Operation.WRITE,
                                    ResourceType.TOPIC,
                                    all ? "" : acl.name(),
                                    acl.prefixed())
                            == ALLOWED;
                });
    }

    private int verdicts(
            Asker asker, Operation operation, ResourceType type, String name, boolean prefixed) {
        return names(asker.principal(), type).verdicts(asker, operation, name, prefixed)
                | names(Acl.ANY_USER, type).verdicts(asker, operation, name, prefixed);
    }

    private Names names(String principal, ResourceType type) {
        return byPrincipal.getOrDefault(principal, Map.of()).getOrDefault(type, Names.NONE);
    }
}
