package io.mlog.cli.why;

import io.mlog.protocol.Diagnosis;
import io.mlog.protocol.Finding;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Findings for scripts, with the fields that the JSON RPC gives them. */
public final class FindingJson {
    private FindingJson() {}

    /** An object for each. */
    public static List<Map<String, Object>> of(List<Finding> findings) {
        return findings.stream().map(FindingJson::object).toList();
    }

    /** The same with the field {@code remedies}. */
    static List<Map<String, Object>> withRemedies(List<Diagnosis> diagnoses) {
        return diagnoses.stream()
                .map(each -> {
                    Map<String, Object> object = object(each.finding());
                    object.put("remedies", each.remedies());
                    return object;
                })
                .toList();
    }

    private static Map<String, Object> object(Finding finding) {
        Map<String, Object> object = new LinkedHashMap<>();
        object.put("level", finding.level());
        object.put("cause", finding.cause());
        object.put("about", finding.about());
        object.put("name", finding.name());
        object.put("partitions", finding.partitions());
        object.put("sentence", finding.sentence());
        return object;
    }
}
