package io.mlog.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.util.JavacTask;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.lang.model.element.Element;
import javax.lang.model.element.Modifier;
import javax.lang.model.element.TypeElement;
import javax.lang.model.util.Elements;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Compares the Javadoc of the published libraries with the manual. A type is shown if the manual or
 * an example uses it, or if a signature of a shown type names it. Every other public type needs the
 * tag {@code @hidden}, which removes it from the Javadoc.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class PublishedApiTest {
    private static final Path ROOT = Path.of(System.getProperty("mlog.root"));
    private static final Pattern TYPE =
            Pattern.compile("io\\.mlog\\.(model|protocol|client)(\\.[a-z]+)*\\.[A-Z]\\w*");

    private final JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    private final StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null);
    private final Map<String, TypeElement> types = new TreeMap<>();

    /** Each shown type, and the file or type that shows it. */
    private final Map<String, String> shown = new TreeMap<>();

    private Elements elements;

    @BeforeAll
    void readTheSourcesAndTheManual() throws IOException {
        List<Path> sources = new ArrayList<>();
        for (String module : List.of("model", "protocol", "client")) {
            sources.addAll(find("api/" + module + "/src/main/java", ".java"));
        }
        var units = files.getJavaFileObjectsFromPaths(sources);
        var task =
                (JavacTask) compiler.getTask(null, files, null, List.of("-proc:none"), null, units);
        elements = task.getElements();
        for (Path source : sources) {
            TYPE.matcher(source.toString().replace('/', '.'))
                    .results()
                    .forEach(
                            name -> types.put(name.group(), elements.getTypeElement(name.group())));
        }

        List<Path> manual = new ArrayList<>(find("docs/guides", ".md"));
        manual.addAll(find("examples", ".java"));
        manual.addAll(find("testing/system-tests/src/test/resources/released", ""));
        for (Path file : manual) {
            showTypesIn(Files.readString(file), file.getFileName().toString());
        }
        // The reference leaves the fields of responses to the Javadoc.
        Pattern.compile("(?m)^### (\\w+)$")
                .matcher(Files.readString(ROOT.resolve("docs/reference/json-rpc.md")))
                .results()
                .forEach(row -> showTypesIn("io.mlog.protocol." + row.group(1), "json-rpc.md"));
    }

    @AfterAll
    void closeTheFiles() throws IOException {
        files.close();
    }

    @Test
    void everyTypeThatTheManualDoesNotShowIsHidden() throws IOException {
        String pom = Files.readString(ROOT.resolve("api/protocol/pom.xml"));
        List<String> omitted = List.of(pom.split("</?excludePackageNames>")[1].split(","));

        assertThat(types.keySet())
                .filteredOn(name -> !omitted.contains(name.substring(0, name.lastIndexOf('.'))))
                .filteredOn(name -> isInJavadoc(types.get(name)) && !shown.containsKey(name))
                .as("types that need @hidden, or belong in an unpublished module")
                .isEmpty();
    }

    @Test
    void noTypeThatTheManualShowsIsHidden() {
        assertThat(shown)
                .containsKeys(
                        AdminClient.class.getName(),
                        Links.class.getName(),
                        "io.mlog.protocol.Search");
        assertThat(shown.entrySet())
                .filteredOn(each -> isHidden(types.get(each.getKey())))
                .as("hidden types, each with the file or type that shows it")
                .isEmpty();
    }

    private void showTypesIn(String text, String origin) {
        for (String name : TYPE.matcher(text).results().map(MatchResult::group).toList()) {
            if (types.containsKey(name) && shown.putIfAbsent(name, origin) == null) {
                showSignaturesOf(types.get(name));
            }
        }
    }

    private void showSignaturesOf(Element element) {
        if (!isInJavadoc(element)) {
            return;
        }
        String origin = element.getEnclosingElement() + "." + element.getSimpleName();
        showTypesIn(element.asType().toString(), origin);
        if (element instanceof TypeElement type) {
            showTypesIn(type.getSuperclass() + " " + type.getInterfaces(), origin);
            type.getEnclosedElements().forEach(this::showSignaturesOf);
        }
    }

    private boolean isInJavadoc(Element element) {
        return element.getModifiers().contains(Modifier.PUBLIC) && !isHidden(element);
    }

    private boolean isHidden(Element element) {
        return String.valueOf(elements.getDocComment(element)).contains("@hidden");
    }

    private static List<Path> find(String directory, String ending) throws IOException {
        try (Stream<Path> all = Files.walk(ROOT.resolve(directory))) {
            return all.filter(file -> Files.isRegularFile(file) && file.toString().endsWith(ending))
                    .toList();
        }
    }
}
