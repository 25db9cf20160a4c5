package io.mlog.systemtests.clients;

import io.mlog.scale.Scale;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Every row, in the order of the page. */
final class Matrix {
    /** Whether every row runs in every environment. */
    static final boolean IS_FULL = Scale.of(0, 1) > 0;

    /** The clients whose rows take little CPU time. */
    private static final Set<Client> CHEAP =
            Set.of(
                    Client.JAVA,
                    Client.KCAT,
                    Client.KAFKA_PYTHON,
                    Client.CONFLUENT_PYTHON,
                    Client.KAFKAJS);

    /** The environments with three brokers. */
    enum Cluster {
        STABLE,
        RESTARTING,
        RESTORED
    }

    private Matrix() {}

    static List<Row> rows() {
        return Stream.of(
                        JavaProducerRows.rows(),
                        JavaConsumerRows.rows(),
                        JavaGroupRows.rows(),
                        ShareRows.rows(),
                        JavaTransactionRows.rows(),
                        JavaAdminRows.rows(),
                        ToolRows.rows(),
                        ToolGroupRows.rows(),
                        ToolShareRows.rows(),
                        ToolStreamsRows.rows(),
                        ToolTransactionRows.rows(),
                        ToolOperationRows.rows(),
                        StreamsRows.rows(),
                        ConnectRows.rows(),
                        MirrorRows.rows(),
                        KcatRows.rows(),
                        PythonRows.rows(),
                        NodeRows.rows(),
                        SchemaRows.rows())
                .flatMap(List::stream)
                .toList();
    }

    /**
     * The rows to run: all, or the ones of which the system property {@code mlog.clients.only}, a
     * regular expression, finds something in client or words. CI does not compile librdkafka, so
     * its rows run only at full scale.
     */
    static List<Row> chosen() {
        return chosen(rows());
    }

    /** The same choice among other rows. */
    static List<Row> chosen(List<Row> rows) {
        Pattern only = Pattern.compile(System.getProperty("mlog.clients.only", ""));
        return rows.stream()
                .filter(row -> IS_FULL || row.client() != Client.LIBRDKAFKA)
                .filter(row -> only.matcher(row.toString()).find())
                .toList();
    }

    /**
     * All chosen rows at full scale. In CI, a different third of the cheap clients' rows for each.
     */
    static List<Row> chosenFor(Cluster cluster) {
        if (IS_FULL) {
            return chosen();
        }
        List<Row> cheap = rows().stream().filter(row -> CHEAP.contains(row.client())).toList();
        List<Cluster> clusters = List.of(Cluster.values());
        return chosen(
                IntStream.range(0, cheap.size())
                        .filter(index -> clusters.get(index % clusters.size()) == cluster)
                        .mapToObj(cheap::get)
                        .toList());
    }
}
