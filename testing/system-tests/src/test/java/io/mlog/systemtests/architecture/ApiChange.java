package io.mlog.systemtests.architecture;

import io.mlog.model.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The difference between the recorded and the current lines of {@link PublicApi}.
 *
 * @param recorded the lines of {@code java-api.txt}
 */
record ApiChange(Set<String> recorded, Set<String> current) {
    private static final String ERROR_CODE =
            "%1$s: static %1$s ".formatted(ErrorCode.class.getName());

    /** The recorded lines that no longer apply. Each can break a user's program. */
    List<String> broken() {
        return recorded.stream().filter(line -> !current.contains(line)).sorted().toList();
    }

    /** The public types that are neither recorded nor internal. */
    List<String> newTypes() {
        return added().stream().filter(line -> !line.contains(" ")).toList();
    }

    /**
     * Finds the new error codes that a recorded method could report.
     *
     * @param methodsByCode for each new code, the lines of the Java methods that report it
     */
    List<String> misplacedErrorCodes(Map<String, List<String>> methodsByCode) {
        List<String> problems = new ArrayList<>();
        for (String line : added()) {
            if (!line.startsWith(ERROR_CODE)) {
                continue;
            }
            String code = line.substring(ERROR_CODE.length());
            List<String> methods = methodsByCode.get(code);
            if (methods == null) {
                problems.add(code + " does not list its methods");
                continue;
            }
            methods.stream()
                    .filter(method -> !added().contains(method))
                    .forEach(method -> problems.add(code + " needs a new method, not " + method));
        }
        return problems;
    }

    private List<String> added() {
        return current.stream().filter(line -> !recorded.contains(line)).sorted().toList();
    }
}
