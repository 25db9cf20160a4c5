package io.mlog.formats.avro;

import com.fasterxml.jackson.core.JsonGenerator;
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
 * A union, which is the bare value of its branch in JSON.
 *
 * <p>For input, the first branch that would decode to the same JSON wins, and otherwise the one
 * with the fewest conversions. Avro's wrapper, {@code {"string": "x"}}, is the last candidate.
 */
final class UnionCodec implements Codec {
    private static final int SHOWN_BRANCHES = 5;

    private final Schema type;
    private final Codec[] branches;

    /** The outcome of trying the candidates for one value. */
    sealed interface Choice {}

    /** A branch with the value that it would encode, which is the inner one of a wrapper. */
    private record Candidate(int index, JsonNode value, boolean wrapped) implements Choice {}

    private record Failure(InvalidValueException reason) implements Choice {}

    UnionCodec(Schema type, Codec[] branches) {
        this.type = type;
        this.branches = branches;
    }

    private Codec readBranch(ByteBuffer in) {
        return branches[Binary.readIndex(in, branches.length, "union")];
    }

    @Override
    public void skip(ByteBuffer in, int depth) {
        readBranch(in).skip(in, depth);
    }

    @Override
    public void print(ByteBuffer in, JsonGenerator out, int depth) throws IOException {
        readBranch(in).print(in, out, depth);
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
        List<Candidate> candidates = candidates(value, out);
        Choice choice = candidates.getFirst();
        if (candidates.size() > 1 && !value.isContainerNode()) {
            choice = choose(candidates, out, depth);
        } else if (candidates.size() > 1) {
            Map<UnionCodec, Choice> choices = out.choices(value);
            choice = choices.get(this);
            if (choice == null) {
                choice = choose(candidates, out, depth);
                choices.put(this, choice);
            }
        }
        switch (choice) {
            case Candidate candidate -> write(candidate, out, depth);
            case Failure failure -> throw failure.reason;
        }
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
        Choice best = null;
        int fewest = Integer.MAX_VALUE;
        for (int i = 0; i < candidates.size() && fewest > 0; i++) {
            Candidate candidate = candidates.get(i);
            try {
                int conversions = out.attempt(() -> write(candidate, out, depth));
                if (conversions < fewest) {
                    best = candidate;
                    fewest = conversions;
                }
            } catch (InvalidValueException e) {
                // The branch that matched furthest is probably the one that was meant.
                if (best == null
                        || (best instanceof Failure other && steps(e) > steps(other.reason))) {
                    best = new Failure(e);
                }
            }
        }
        return Objects.requireNonNull(best);
    }

    private static long steps(InvalidValueException failure) {
        return failure.field().isEmpty()
                ? 0
                : 1 + failure.field().chars().filter(c -> c == '.' || c == '[').count();
    }

    private void write(Candidate candidate, Encoding out, int depth) {
        out.converted(candidate.wrapped);
        out.writeLong(candidate.index);
        out.write(branches[candidate.index], candidate.value, depth);
    }
}
