package io.mlog.formats.json;

import java.math.BigDecimal;
import java.math.RoundingMode;
import org.jspecify.annotations.Nullable;

/** The tightest bounds that a writer has on the numbers, the lengths or the counts of one type. */
record Range(@Nullable End lower, @Nullable End upper) {
    /** One bound. {@code declared} is how the schema says it. */
    record End(BigDecimal limit, boolean isExclusive, String declared) {}

    /** The range for one of {@link Bound#types}. */
    static Range of(Conjunction writer, int types) {
        boolean integers = types != Types.NUMBER || (writer.types() & Types.FRACTION) == 0;
        End lower = types == Types.NUMBER ? null : new End(BigDecimal.ZERO, false, "");
        End upper = null;
        for (Subschema part : writer.parts()) {
            for (var entry : part.bounds.entrySet()) {
                Bound bound = entry.getKey();
                if (bound.types != types) {
                    continue;
                }
                End end = end(bound, entry.getValue(), integers);
                if (bound.isLower() && !isWithin(lower, end, 1)) {
                    lower = end;
                } else if (!bound.isLower() && !isWithin(upper, end, -1)) {
                    upper = end;
                }
            }
        }
        return new Range(lower, upper);
    }

    /** Among integers, "more than 0" and "at least 0.5" both mean "at least 1". */
    private static End end(Bound bound, BigDecimal limit, boolean integers) {
        String declared = declared(bound, limit);
        if (!integers || Values.steps(limit) > 0) {
            return new End(limit, bound.isExclusive(), declared);
        }
        BigDecimal rounded =
                limit.setScale(0, bound.isLower() ? RoundingMode.CEILING : RoundingMode.FLOOR);
        if (bound.isExclusive() && rounded.compareTo(limit) == 0) {
            rounded = rounded.add(BigDecimal.valueOf(bound.isLower() ? 1 : -1));
        }
        return new End(rounded, false, declared);
    }

    static String declared(Bound bound, BigDecimal limit) {
        return '"' + bound.keyword + "\": " + Values.shortened(limit.toString());
    }

    /** Whether everything that {@code inner} allows satisfies {@code outer}. */
    private static boolean isWithin(@Nullable End inner, End outer, int sign) {
        if (inner == null) {
            return false;
        }
        int order = sign * Integer.signum(inner.limit().compareTo(outer.limit()));
        return order > 0 || (order == 0 && (inner.isExclusive() || !outer.isExclusive()));
    }

    boolean satisfies(Bound bound, BigDecimal limit) {
        return isWithin(
                side(bound), new End(limit, bound.isExclusive(), ""), bound.isLower() ? 1 : -1);
    }

    @Nullable End side(Bound bound) {
        return bound.isLower() ? lower : upper;
    }

    boolean isEmpty() {
        return upper != null
                && isWithin(lower, new End(upper.limit(), !upper.isExclusive(), ""), 1);
    }
}
