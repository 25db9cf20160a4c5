package io.mlog.links.setup;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** The sentences of a migration report while its checks run. Used by one thread. */
record ReportDraft(List<String> summary, List<String> problems, List<String> warnings) {
    ReportDraft() {
        this(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    }

    /** Adds a warning that ends with these names, unless there are none. */
    void warn(String sentence, Collection<String> names) {
        if (!names.isEmpty()) {
            warnings.add(sentence + ": " + Listing.names(names));
        }
    }

    /** Runs a check that the link can do without. The report says if the check has failed. */
    void optionally(String subject, Runnable check) {
        try {
            check.run();
        } catch (MlogException e) {
            warnings.add("%s could not be checked: %s".formatted(subject, e.reason()));
        }
    }

    void requireNoProblem(String consequence) {
        if (!problems.isEmpty()) {
            throw new MlogException(
                    ErrorCode.POLICY_VIOLATION,
                    consequence + ": " + String.join("; ", Listing.sentences(problems)));
        }
    }
}
