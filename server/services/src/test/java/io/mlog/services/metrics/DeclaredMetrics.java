package io.mlog.services.metrics;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.NewArrayTree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreeScanner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/**
 * Finds the calls of {@link Samples} in a source file. A scrape would miss the metrics of unused
 * features, and a registry would make every broker load their classes.
 */
final class DeclaredMetrics extends TreeScanner<@Nullable Void, @Nullable Void> {
    private static final String TYPES = "counter|gauge|histogram";
    private static final Pattern CALL = Pattern.compile("\\.(" + TYPES + ")\\(");
    private static final int FIRST_LABEL = 3;

    record Metric(String name, String type, List<String> labels, String help) {}

    private final Path file;
    private final List<Metric> found = new ArrayList<>();

    /** The elements of the most recently declared array of each name. */
    private final Map<String, List<? extends ExpressionTree>> arrays = new HashMap<>();

    private DeclaredMetrics(Path file) {
        this.file = file;
    }

    static List<Metric> in(Path file) throws IOException {
        if (!CALL.matcher(Files.readString(file)).find()) {
            return List.of();
        }
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        try (var files = compiler.getStandardFileManager(null, null, UTF_8)) {
            var task =
                    compiler.getTask(null, files, null, null, null, files.getJavaFileObjects(file));
            DeclaredMetrics scanner = new DeclaredMetrics(file);
            scanner.scan(((JavacTask) task).parse(), null);
            return scanner.found;
        }
    }

    @Override
    public @Nullable Void visitVariable(VariableTree variable, @Nullable Void unused) {
        if (variable.getInitializer() instanceof NewArrayTree array) {
            arrays.put(variable.getName().toString(), array.getInitializers());
        }
        return super.visitVariable(variable, null);
    }

    @Override
    public @Nullable Void visitMethodInvocation(MethodInvocationTree call, @Nullable Void unused) {
        if (call.getMethodSelect() instanceof MemberSelectTree method
                && method.getIdentifier().toString().matches(TYPES)
                && call.getArguments().size() >= FIRST_LABEL) {
            found.add(metric(method.getIdentifier().toString(), call.getArguments()));
        }
        return super.visitMethodInvocation(call, null);
    }

    private Metric metric(String type, List<? extends ExpressionTree> arguments) {
        List<? extends ExpressionTree> pairs = arguments.subList(FIRST_LABEL, arguments.size());
        if (pairs.size() == 1 && pairs.getFirst() instanceof IdentifierTree array) {
            pairs = arrays.getOrDefault(array.toString(), pairs);
        }
        List<String> labels = new ArrayList<>();
        for (int i = 0; i < pairs.size(); i += 2) {
            labels.add(literal(pairs.get(i)));
        }
        String name = literal(arguments.getFirst());
        String suffix = type.equals("counter") && !name.endsWith("_total") ? "_total" : "";
        return new Metric(name + suffix, type, labels, literal(arguments.get(1)));
    }

    private String literal(ExpressionTree expression) {
        if (expression instanceof LiteralTree literal
                && literal.getValue() instanceof String text) {
            return text;
        }
        throw new AssertionError(
                "%s: use a string literal instead of %s, so that the manual can list the metric"
                        .formatted(file, expression));
    }
}
