package io.mlog.formats.avro;

import com.fasterxml.jackson.databind.JsonNode;
import io.mlog.formats.InvalidValueException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.avro.Schema;

/**
 * A union, which is the bare value of its branch in JSON. If the bare value does not identify its
 * branch, it <em>needs a name</em>, and is written in Avro's wrapper: {@code {"bytes": "AA=="}}.
 *
 * <p>For input, a wrapper around a value that needs a name wins. Next is the first branch that
 * would decode to the same JSON, and then the one with the fewest conversions. Any other wrapper is
 * the last candidate. Output and input share {@link #needsName}, so a value keeps its branch.
 */
final class UnionCodec implements Codec {
    private static final int SHOWN_BRANCHES = 5;

    /** Limits the bytes of a value that is encoded only to find its branch. */
    private static final int MAX_CHECKED_BYTES = 8 << 20;

    private final Schema type;
    private final Codec[] branches;
    private final Rivals rivals;

    /** The outcome of trying the candidates for one value. */
    sealed interface Choice {}

    /** A branch with the value that it would encode, which is the inner one of a wrapper. */
    private record Candidate(int index, JsonNode value, boolean wrapped) implements Choice {}

    /** A candidate whose attempt has succeeded. */
    private record Match(Candidate candidate, int conversions) implements Choice {}

    private record Failure(InvalidValueException reason) implements Choice {}

    UnionCodec(Schema type, Codec[] branches) {
        this.type = type;
        this.branches = branches;
        this.rivals = new Rivals(branches, name -> branchNamed(name) >= 0);
    }

    private int readIndex(ByteBuffer in) {
        return Binary.readIndex(in, branches.length, "union");
    }

    @Override
    public void skip(ByteBuffer in, int depth) {
        branches[readIndex(in)].skip(in, depth);
    }

    @Override
    public void print(ByteBuffer in, Decoding out, int depth) throws IOException {
        int index = readIndex(in);
        if (!hasRivals(index, out)) {
            branches[index].print(in, out, depth);
            return;
        }
        int mark = out.mark();
        branches[index].print(in, out, depth);
        boolean named;
        try {
            var check = new Encoding(MAX_CHECKED_BYTES, out.budget());
            named = needsName(index, out.valueAt(mark), check, depth);
        } catch (Budget.Exhausted | BoundedBytes.Full | InvalidValueException tooLargeToCheck) {
            named = true;
        }
        if (named) {
            out.wrap(mark, type.getTypes().get(index).getFullName());
        }
    }

    private boolean hasRivals(int index, Decoding out) {
        try {
            return rivals.exist(branches[index], out.budget());
        } catch (Budget.Exhausted tooLargeToCheck) {
            return true;
        }
    }

    /**
     * Whether a value of this branch would be encoded with another one. Records with the same
     * fields all need a name, so that a reader need not know which of them is the first.
     */
    private boolean needsName(int index, JsonNode value, Encoding out, int depth) {
        Candidate chosen =
                switch (choice(value, out, depth)) {
                    case Candidate only -> only;
                    case Match match -> match.candidate;
                    case Failure _ -> new Candidate(index, value, false);
                };
        if (chosen.index != index || chosen.wrapped) {
            return true;
        }
        return branches[index] instanceof RecordCodec
                && candidates(value, out).stream()
                        .anyMatch(other ->
                                other.index != index
                                        && !other.wrapped
                                        && branches[other.index] instanceof RecordCodec twin
                                        && twin.size() == value.size()
                                        && attempt(other, out, depth) instanceof Match);
    }

    @Override
    public boolean takes(JsonNode value) {
        return true;
    }

    @Override
    public String expected() {
        String shown =
                Arrays.stream(branches)
                        .limit(SHOWN_BRANCHES)
                        .map(Codec::expected)
                        .distinct()
                        .collect(Collectors.joining(" or "));
        return branches.length == 0
                ? "no value"
                : branches.length > SHOWN_BRANCHES ? shown + " or another branch" : shown;
    }

    @Override
    public void encode(JsonNode value, Encoding out, int depth) {
        switch (choice(value, out, depth)) {
            case Candidate only -> write(only, out, depth);
            // An attempt discards its bytes, so the count is enough.
            case Match match when out.countsConversions() -> out.addConversions(match.conversions);
            case Match match -> write(match.candidate, out, depth);
            case Failure failure -> throw failure.reason;
        }
    }

    private Choice choice(JsonNode value, Encoding out, int depth) {
        List<Candidate> candidates = candidates(value, out);
        Candidate first = candidates.getFirst();
        if (candidates.size() == 1 && !(first.wrapped && out.countsConversions())) {
            return first;
        }
        if (!value.isContainerNode()) {
            return choose(candidates, out, depth);
        }
        Map<UnionCodec, Choice> choices = out.choices(value);
        Choice choice = choices.get(this);
        if (choice == null) {
            choice = choose(candidates, out, depth);
            choices.put(this, choice);
        }
        return choice;
    }

    /** Returns at least one candidate. */
    private List<Candidate> candidates(JsonNode value, Encoding out) {
        out.spend(branches.length);
        List<Candidate> candidates = new ArrayList<>(2);
        for (int i = 0; i < branches.length; i++) {
            if (branches[i].takes(value)
                    && !(branches[i] instanceof RecordCodec record
                            && record.unknownKey(value, out) != null)) {
                candidates.add(new Candidate(i, value, false));
            }
        }
        if (value.isObject() && value.size() == 1) {
            String name = value.fieldNames().next();
            int index = branchNamed(name);
            if (index >= 0) {
                candidates.add(new Candidate(index, value.get(name), true));
            }
        }
        return candidates.isEmpty() ? List.of(closestRecord(value, out)) : candidates;
    }

    private int branchNamed(String name) {
        Integer index = type.getIndexNamed(name);
        return index != null
                ? index
                : IntStream.range(0, branches.length)
                        .filter(i -> type.getTypes().get(i).getName().equals(name))
                        .findFirst()
                        .orElse(-1);
    }

    /** Encoding with this record fails, with an error that names the unknown field. */
    private Candidate closestRecord(JsonNode value, Encoding out) {
        int closest = -1;
        long mostKeys = -1;
        for (int i = 0; i < branches.length && value.isObject(); i++) {
            long keys =
                    branches[i] instanceof RecordCodec record ? record.knownKeys(value, out) : -1;
            if (keys > mostKeys) {
                closest = i;
                mostKeys = keys;
            }
        }
        if (closest < 0) {
            throw JsonValues.expected(expected(), value);
        }
        return new Candidate(closest, value, false);
    }

    private Choice choose(List<Candidate> candidates, Encoding out, int depth) {
        Candidate last = candidates.getLast();
        Choice wrapper = last.wrapped ? attempt(last, out, depth) : null;
        if (wrapper instanceof Match match && !out.inDefault()) {
            if (match.conversions == 0 && needsName(last.index, last.value, out, depth)) {
                return match;
            }
            wrapper = new Match(last, match.conversions + 1);
        }
        Choice best = null;
        for (Candidate candidate : candidates) {
            Choice next =
                    candidate.wrapped && wrapper != null ? wrapper : attempt(candidate, out, depth);
            if (next instanceof Match match && match.conversions == 0) {
                return match;
            }
            best = best == null || isBetter(next, best) ? next : best;
        }
        return Objects.requireNonNull(best);
    }

    private Choice attempt(Candidate candidate, Encoding out, int depth) {
        try {
            return new Match(candidate, out.attempt(() -> write(candidate, out, depth)));
        } catch (InvalidValueException e) {
            return new Failure(e);
        }
    }

    private static boolean isBetter(Choice next, Choice best) {
        if (next instanceof Match match) {
            return !(best instanceof Match other) || match.conversions < other.conversions;
        }
        // The branch that matched furthest is probably the one that was meant.
        return next instanceof Failure failure
                && best instanceof Failure other
                && steps(failure.reason) > steps(other.reason);
    }

    private static long steps(InvalidValueException failure) {
        return failure.field().isEmpty()
                ? 0
                : 1 + failure.field().chars().filter(c -> c == '.' || c == '[').count();
    }

    private void write(Candidate candidate, Encoding out, int depth) {
        out.writeLong(candidate.index);
        out.write(branches[candidate.index], candidate.value, depth);
    }
}
