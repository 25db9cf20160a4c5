import io.mlog.test.MlogBroker;
import io.mlog.test.MlogCluster;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/** Uses mlog-test as an application does, and prints what LocaleTest checks. */
public class BrokersInLocale {
    public static void main(String[] arguments) throws Exception {
        try (MlogCluster cluster =
                MlogBroker.with().user("ann", "secret").topic("orders", 3).startCluster(3)) {
            cluster.awaitInSync();
            URI subjects = URI.create(cluster.broker(1).schemaRegistryUrl() + "/subjects");
            HttpURLConnection anonymous = (HttpURLConnection) subjects.toURL().openConnection();
            System.out.println(anonymous.getResponseCode());
            System.out.println(
                    new String(anonymous.getErrorStream().readAllBytes(), StandardCharsets.UTF_8));

            cluster.broker(1).kill();
            try {
                new Socket("127.0.0.1", cluster.broker(1).port()).close();
            } catch (ConnectException e) {
                System.out.println("the application sees: " + e.getMessage());
            }
            cluster.awaitInSync();
            cluster.brokers().forEach(broker -> broker.log().forEach(System.out::println));

            try {
                cluster.broker(4);
            } catch (IllegalArgumentException e) {
                System.out.println(e.getMessage());
            }
        }
        System.out.println("default locale: " + Locale.getDefault().getLanguage());
        System.out.println("default zero: " + Integer.toHexString("%d".formatted(0).charAt(0)));
    }
}
