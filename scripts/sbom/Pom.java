import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.xml.XMLConstants;
import javax.xml.parsers.DocumentBuilderFactory;
import org.w3c.dom.Node;

/**
 * What a bill of materials needs from a POM and its parents. Maven has already chosen the versions.
 *
 * @param licenses their names, as the POM spells them
 * @param dependencies GROUP:ARTIFACT of each library that is required at run time
 */
record Pom(
        String group,
        String name,
        String version,
        List<String> licenses,
        Set<String> dependencies) {
    private static final Map<Path, Pom> CACHE = new HashMap<>();

    /** Reads a pom.xml of the checkout, or a POM in Maven's local repository. */
    static Pom read(Path file) throws Exception {
        if (!CACHE.containsKey(file)) {
            CACHE.put(file, parse(file));
        }
        return CACHE.get(file);
    }

    private static Pom parse(Path file) throws Exception {
        DocumentBuilderFactory xml = DocumentBuilderFactory.newDefaultInstance();
        xml.setFeature(XMLConstants.FEATURE_SECURE_PROCESSING, true);
        Node project = xml.newDocumentBuilder().parse(file.toFile()).getDocumentElement();
        String group = text(project, "groupId", "parent/groupId");
        String version = text(project, "version", "parent/version");
        if ((group + version).contains("$")) {
            throw new IOException(
                    file + " has a property in its coordinates, which is unsupported");
        }
        List<String> licenses =
                select(project, "licenses/license").stream()
                        .map(node -> text(node, "name"))
                        .toList();
        Set<String> dependencies = new HashSet<>();
        for (Node node : select(project, "dependencies/dependency")) {
            if (text(node, "scope").matches("|compile|runtime")
                    && !text(node, "optional").equals("true")) {
                dependencies.add(
                        text(node, "groupId").replace("${project.groupId}", group)
                                + ":"
                                + text(node, "artifactId"));
            }
        }
        for (Node node : select(project, "parent")) {
            Pom parent = read(parentFile(file, group, node).normalize());
            licenses = licenses.isEmpty() ? parent.licenses : licenses;
            dependencies.addAll(parent.dependencies);
        }
        return new Pom(group, text(project, "artifactId"), version, licenses, dependencies);
    }

    private static Path parentFile(Path file, String group, Node parent) {
        if (file.endsWith("pom.xml")) {
            return file.resolveSibling(text(parent, "relativePath"));
        }
        Path repository = file.resolveSibling("../".repeat(group.split("\\.").length + 2));
        String name = text(parent, "artifactId");
        String version = text(parent, "version");
        return repository.resolve(
                text(parent, "groupId").replace('.', '/'),
                name,
                version,
                name + "-" + version + ".pom");
    }

    /** Returns the text at the first path that exists, or the empty string. */
    private static String text(Node from, String... paths) {
        for (String path : paths) {
            List<Node> nodes = select(from, path);
            if (!nodes.isEmpty()) {
                return nodes.getFirst().getTextContent().strip();
            }
        }
        return "";
    }

    private static List<Node> select(Node from, String path) {
        String[] steps = path.split("/", 2);
        List<Node> found = new ArrayList<>();
        for (Node child = from.getFirstChild(); child != null; child = child.getNextSibling()) {
            if (child.getNodeName().equals(steps[0])) {
                found.addAll(steps.length == 1 ? List.of(child) : select(child, steps[1]));
            }
        }
        return found;
    }
}
