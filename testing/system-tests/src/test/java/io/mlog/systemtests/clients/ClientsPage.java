package io.mlog.systemtests.clients;

import io.mlog.systemtests.harness.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.opentest4j.TestAbortedException;

/** The list of docs/reference/tested-clients.md: a line for each row, between two marks. */
final class ClientsPage {
    private static final Path FILE = Checkout.root().resolve("docs/reference/tested-clients.md");
    private static final String BEGIN = "<!-- rows, written by ClientMatrixTest -->\n";
    private static final String END = "<!-- end of rows -->\n";

    private ClientsPage() {}

    /** The lines of the list as the page has them. */
    static List<String> written() throws IOException {
        String page = Files.readString(FILE);
        return page.substring(page.indexOf(BEGIN) + BEGIN.length(), page.indexOf(END))
                .lines()
                .toList();
    }

    /** Puts these lines into the page. */
    static void write(List<String> lines) throws IOException {
        String page = Files.readString(FILE);
        Files.writeString(
                FILE,
                page.substring(0, page.indexOf(BEGIN) + BEGIN.length())
                        + String.join("\n", lines)
                        + "\n"
                        + page.substring(page.indexOf(END)));
    }

    /**
     * The lines as they should be: for each client a heading with its version, and what is run.
     *
     * @param ofThisMachine whether they name the versions of what this machine happens to have;
     *     else the page's word does for these
     */
    static List<String> lines(List<Row> rows, boolean ofThisMachine) throws Exception {
        List<String> written = written();
        Map<Client, List<Row>> byClient = new EnumMap<>(Client.class);
        for (Row row : rows) {
            byClient.computeIfAbsent(row.client(), _ -> new ArrayList<>()).add(row);
        }
        List<String> lines = new ArrayList<>();
        for (Map.Entry<Client, List<Row>> of : byClient.entrySet()) {
            Client client = of.getKey();
            String version =
                    version(client, ofThisMachine).orElseGet(() -> writtenVersion(written, client));
            lines.addAll(List.of("", heading(client) + version, ""));
            of.getValue().forEach(row -> lines.add(line(row)));
        }
        lines.add("");
        return lines;
    }

    private static String heading(Client client) {
        return "### " + client.title() + " ";
    }

    private static String line(Row row) {
        return "- " + row.what() + (row.works() ? "" : ": " + row.result());
    }

    private static Optional<String> version(Client client, boolean ofThisMachine) throws Exception {
        if (client.source() == Client.Source.MACHINE && !ofThisMachine) {
            return Optional.empty();
        }
        try {
            client.requireOrSkip();
        } catch (TestAbortedException e) {
            return Optional.empty();
        }
        return Optional.of(client.version());
    }

    private static String writtenVersion(List<String> written, Client client) {
        String begin = heading(client);
        return written.stream()
                .filter(line -> line.startsWith(begin))
                .findFirst()
                .map(line -> line.substring(begin.length()))
                .orElse("not known");
    }
}
