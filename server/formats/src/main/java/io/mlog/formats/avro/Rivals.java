package io.mlog.formats.avro;

import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.Arrays;
import java.util.function.Predicate;

/**
 * Decides from a union's types alone whether the JSON of one branch could be read as another. Most
 * branches have no such rival, so their values need no check.
 */
final class Rivals {
    private final Codec[] branches;
    private final Predicate<String> isBranchName;
    private final boolean sharesNumbers;
    private final boolean sharesText;
    private final boolean sharesObjects;

    Rivals(Codec[] branches, Predicate<String> isBranchName) {
        this.branches = branches;
        this.isBranchName = isBranchName;
        sharesNumbers = isShared(Rivals::takesNumbers);
        sharesText = isShared(Rivals::takesText);
        sharesObjects = isShared(branch -> branch instanceof RecordCodec || isMap(branch));
    }

    private boolean isShared(Predicate<Codec> takes) {
        return Arrays.stream(branches).filter(takes).count() > 1;
    }

    /** A map, or a record with one field, can also look like the wrapper of another branch. */
    boolean exist(Codec branch, Budget budget) {
        if (!sharesNumbers && !sharesText && !sharesObjects) {
            return false;
        }
        if (branch instanceof RecordCodec record) {
            budget.spend(branches.length);
            return (record.size() == 1 && isBranchName.test(record.fieldName(0)))
                    || Arrays.stream(branches).anyMatch(other -> isRival(other, record, budget));
        }
        return isMap(branch)
                || (sharesNumbers && takesNumbers(branch))
                || (sharesText && takesText(branch));
    }

    private static boolean isRival(Codec other, RecordCodec record, Budget budget) {
        return other instanceof RecordCodec rival
                ? !rival.equals(record) && rival.hasFieldsOf(record, budget)
                : isMap(other);
    }

    private static boolean takesNumbers(Codec branch) {
        return branch.takes(LongNode.valueOf(0));
    }

    /** Of all strings, floats take only a few. */
    private static boolean takesText(Codec branch) {
        return branch instanceof EnumCodec || branch.takes(TextNode.valueOf("NaN"));
    }

    private static boolean isMap(Codec branch) {
        return branch instanceof CollectionCodec collection && collection.isMap();
    }
}
