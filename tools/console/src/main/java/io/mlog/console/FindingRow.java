package io.mlog.console;

import io.mlog.model.Remedy;
import io.mlog.protocol.Diagnosis;
import io.mlog.protocol.Finding;
import java.util.List;

/** A finding for a page, with the arguments of each of its commands. */
record FindingRow(
        String level,
        String cause,
        String about,
        String name,
        int partitions,
        String sentence,
        List<List<String>> commands) {
    static List<FindingRow> of(List<Diagnosis> diagnoses) {
        return diagnoses.stream().map(FindingRow::of).toList();
    }

    private static FindingRow of(Diagnosis diagnosis) {
        Finding finding = diagnosis.finding();
        return new FindingRow(
                finding.level(),
                finding.cause(),
                finding.about(),
                finding.name(),
                finding.partitions(),
                finding.sentence(),
                diagnosis.remedies().stream().map(Remedy::arguments).toList());
    }
}
