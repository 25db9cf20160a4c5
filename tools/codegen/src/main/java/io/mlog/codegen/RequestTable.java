package io.mlog.codegen;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Generates the registry of requests: their declarations, their access checks, and the partition or
 * group by which they are routed. Each method selects by the {@code type} field, so that it loads
 * only the classes of that type.
 */
final class RequestTable {
    private final List<String> names = new ArrayList<>();
    private final Cases types = new Cases();
    private final Cases checks = new Cases();
    private final Cases partitions = new Cases();
    private final Cases groups = new Cases();

    /** The cases of a switch. Types with equal code share a case, which keeps the method small. */
    private static final class Cases {
        private final Map<String, List<String>> labels = new LinkedHashMap<>();

        void add(String type, String code) {
            labels.computeIfAbsent(code, _ -> new ArrayList<>()).add('"' + type + '"');
        }

        String source() {
            return labels.entrySet().stream()
                    .map(each ->
                            "case %s -> %s\n"
                                    .formatted(String.join(", ", each.getValue()), each.getKey()))
                    .collect(Collectors.joining())
                    .indent(8);
        }
    }

    void add(DeclaredRequest request) {
        String name = request.name();
        names.add('"' + name + '"');
        types.add(name, request.type() + ";");
        request.check().ifPresent(code -> checks.add(name, "{\n" + code.indent(4) + "}"));
        request.partition().ifPresent(code -> partitions.add(name, code + ";"));
        request.group().ifPresent(code -> groups.add(name, code + ";"));
    }

    String methods() {
        return """

        static List<String> names() {
            return List.of(%s);
        }

        /** Returns null if the type is unknown. */
        static RequestType type(String name) {
            return switch (name) {
        %s        default -> null;
            };
        }

        static void authorize(RpcRequest<?> request, io.mlog.model.AccessCheck access) {
            switch (request.type()) {
        %s        default -> throw new IllegalStateException(request.type() + " has no access check");
            }
        }

        static Optional<io.mlog.model.TopicPartition> partition(RpcRequest<?> request) {
            return switch (request.type()) {
        %s        default -> Optional.empty();
            };
        }

        static Optional<String> group(RpcRequest<?> request) {
            return switch (request.type()) {
        %s        default -> Optional.empty();
            };
        }
        """
                .formatted(
                        String.join(", ", names),
                        types.source(),
                        checks.source(),
                        partitions.source(),
                        groups.source());
    }
}
