package io.mlog.systemtests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreeScanner;
import io.mlog.systemtests.harness.Checkout;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Launch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The comments and declared names of the code tour's classes, and of new files, use Kafka's terms.
 * The list omits words that also have an ordinary meaning, such as "level" and "place".
 */
final class PlainWordsTest {
    private static final Map<Pattern, String> REPLACEMENTS =
            """
            ask(s|ed|ing|er)?: request, fetch
            (un)?answer(s|ed|ing)?: response, respond
            tells?|told: return, report
            refus(e|es|ed|ing|als?): reject, deny, error
            (un)?damage[sd]?: corruption, corrupt
            mend(s|ed|ing)?: repair
            anew: rebuild, again
            cut(s|ting)?: truncate; isolated
            founder: first node
            boots?: broker incarnation
            dice: random source
            folders?: directory
            in clear: plaintext
            in sync set: ISR
            leader of the metadata: controller
            stands? still: is stalled
            gives? way: resign leadership
            way back: rollback
            by itself: automatically
            in place of: instead of
            """
                    .lines()
                    .map(line -> line.split(": ", 2))
                    .collect(
                            Collectors.toMap(
                                    parts -> Pattern.compile("\\b(" + parts[0] + ")\\b"),
                                    parts -> parts[1]));

    /** Literals come first, because they can contain the marks of a comment. */
    private static final Pattern COMMENT =
            Pattern.compile(
                    "(?s)\"\"\".*?\"\"\"|\"(?:[^\"\\\\]++|\\\\.)*+\"|'(?:[^'\\\\]|\\\\.)+?'|(//[^\\n]*|/\\*.*?\\*/)");

    @Test
    void theCodeTourAndNewFilesHaveNoPrivateWords() throws Exception {
        Path root = Checkout.root();
        Set<Path> files = new TreeSet<>();
        Commands.run(Duration.ofMinutes(1), Launch.of(root.resolve("scripts/new-files").toString()))
                .ok()
                .out()
                .lines()
                .filter(name -> name.endsWith(".java"))
                .map(root::resolve)
                .filter(Files::exists)
                .forEach(files::add);
        String tour = Files.readString(root.resolve("docs/internals/code-tour.md"));
        try (Stream<Path> server = Files.walk(root.resolve("server"))) {
            server.filter(file -> file.toString().contains("/src/main/java/"))
                    // The JSON RPC has classes with the same names.
                    .filter(file -> !file.startsWith(root.resolve("server/rpc")))
                    .filter(file ->
                            tour.contains(
                                    "`" + file.getFileName().toString().replace(".java", "`")))
                    .forEach(files::add);
        }

        assertThat(files).hasSizeGreaterThan(90);
        assertThat(violations(files)).isEmpty();
    }

    @Test
    void aViolationNamesItsReplacement(@TempDir Path directory) throws IOException {
        Path file =
                Files.writeString(
                        directory.resolve("A.java"),
                        """
                        /** Stands
                         * still, as {@link B#refuse} does. */
                        class A extends B {
                            boolean everTold = task.answer("// dice");
                            @Override void mend() {}
                        }
                        """);

        assertThat(violations(Set.of(file)))
                .containsExactlyInAnyOrder(
                        "A.java: instead of 'stands still', write: is stalled",
                        "A.java: instead of 'told', write: return, report");
    }

    private static Set<String> violations(Set<Path> files) throws IOException {
        Set<String> found = new TreeSet<>();
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        try (var manager = compiler.getStandardFileManager(null, null, null)) {
            var task =
                    (JavacTask)
                            compiler.getTask(
                                    null,
                                    manager,
                                    null,
                                    null,
                                    null,
                                    manager.getJavaFileObjectsFromPaths(files));
            for (var unit : task.parse()) {
                Path file = manager.asPath(unit.getSourceFile());
                List<CharSequence> texts = new ArrayList<>();
                unit.accept(new DeclaredNames(), texts);
                COMMENT.matcher(Files.readString(file))
                        .results()
                        .filter(match -> match.group(1) != null)
                        .forEach(match ->
                                texts.add(match.group(1).replaceAll("\\{@[^}]*}", "code")));
                String words =
                        String.join(". ", texts)
                                .replaceAll("(?<=[a-z])(?=[A-Z])|[\\s*_-]+", " ")
                                .toLowerCase(Locale.ROOT);
                REPLACEMENTS.forEach((word, better) ->
                        word.matcher(words)
                                .results()
                                .forEach(match ->
                                        found.add(
                                                "%s: instead of '%s', write: %s"
                                                        .formatted(
                                                                file.getFileName(),
                                                                match.group(),
                                                                better))));
            }
        }
        return found;
    }

    /** Collects the names that a file chooses. An overriding method has no choice. */
    private static final class DeclaredNames
            extends TreeScanner<@Nullable Void, List<CharSequence>> {
        @Override
        public @Nullable Void visitClass(ClassTree type, List<CharSequence> names) {
            names.add(type.getSimpleName());
            return super.visitClass(type, names);
        }

        @Override
        public @Nullable Void visitMethod(MethodTree method, List<CharSequence> names) {
            if (!method.getModifiers().toString().contains("@Override")) {
                names.add(method.getName());
            }
            return super.visitMethod(method, names);
        }

        @Override
        public @Nullable Void visitVariable(VariableTree variable, List<CharSequence> names) {
            names.add(variable.getName());
            return super.visitVariable(variable, names);
        }
    }
}
