package io.mlog.systemtests.harness;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.mlog.broker.pki.Authority;
import io.mlog.broker.pki.Identity;
import io.mlog.broker.pki.Validity;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/**
 * An HTTPS server on 127.0.0.1 with a CA of its own. It records each request and responds with 204,
 * which is enough to show that an S3 client accepted its certificate.
 */
public record TlsBucket(HttpsServer server, Path ca, List<String> requests)
        implements AutoCloseable {
    /** Writes the CA's certificate into {@code directory}. */
    public static TlsBucket start(Path directory) throws IOException, GeneralSecurityException {
        Authority authority = Authority.create(Validity.forDays(2));
        Identity identity = authority.issue("CN=s3", List.of("127.0.0.1"), Validity.forDays(1));
        Path ca =
                Files.writeString(
                        directory.resolve("s3-ca.pem"), authority.identity().certificatePem());
        List<String> requests = new CopyOnWriteArrayList<>();
        HttpsServer server = HttpsServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(context(identity)));
        server.createContext(
                "/",
                exchange -> {
                    try (exchange) {
                        exchange.getRequestBody().readAllBytes();
                        requests.add(exchange.getRequestMethod() + " " + exchange.getRequestURI());
                        exchange.getResponseHeaders().set("ETag", "\"1\"");
                        exchange.sendResponseHeaders(204, -1);
                    }
                });
        server.start();
        return new TlsBucket(server, ca, requests);
    }

    private static SSLContext context(Identity identity)
            throws IOException, GeneralSecurityException {
        char[] password = "test".toCharArray();
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setKeyEntry(
                "s3", identity.key(), password, new Certificate[] {identity.certificate()});
        KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
        keys.init(store, password);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), null, null);
        return context;
    }

    public int port() {
        return server.getAddress().getPort();
    }

    /** The variables that make it the remote store, with dummy keys and without its CA. */
    public Map<String, String> environment() {
        return Map.of(
                "MLOG_REMOTE_STORE", "s3://records",
                "MLOG_REMOTE_ENDPOINT", "https://127.0.0.1:" + port(),
                "MLOG_REMOTE_REGION", "us-east-1",
                "MLOG_REMOTE_ACCESS_KEY", "dummyaccess",
                "MLOG_REMOTE_SECRET_KEY", "dummysecret",
                "AWS_EC2_METADATA_DISABLED", "true");
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
