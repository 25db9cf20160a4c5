package io.mlog.broker.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * A certificate for 127.0.0.1 that is its own authority, valid for 30 days; made once by the JDK's
 * keytool.
 */
record SelfSigned(X509Certificate certificate, PrivateKey key) {
    private static final String PASSWORD = "of-the-store";
    private static final Map<String, SelfSigned> MADE = new ConcurrentHashMap<>();

    static SelfSigned named(String name) {
        return MADE.computeIfAbsent(name, SelfSigned::make);
    }

    private static SelfSigned make(String name) {
        try {
            Path file = Files.createTempDirectory("mlog-keys").resolve("keys.p12");
            List<String> command =
                    new ArrayList<>(
                            List.of(
                                    System.getProperty("java.home") + "/bin/keytool",
                                    "-keystore",
                                    file.toString()));
            command.addAll(
                    List.of(
                            "-J-XX:TieredStopAtLevel=1 -genkeypair -alias it -keyalg EC -groupname secp256r1 -startdate -1H -validity 30 -ext san=ip:127.0.0.1 -storepass %s -dname CN=%s,O=tests"
                                    .formatted(PASSWORD, name)
                                    .split(" ")));
            Process keytool = new ProcessBuilder(command).redirectErrorStream(true).start();
            String said = new String(keytool.getInputStream().readAllBytes(), UTF_8);
            assertThat(keytool.waitFor()).as(said).isZero();
            KeyStore store = KeyStore.getInstance(file.toFile(), PASSWORD.toCharArray());
            Files.delete(file);
            Files.delete(file.getParent());
            return new SelfSigned(
                    (X509Certificate) store.getCertificate("it"),
                    (PrivateKey) store.getKey("it", PASSWORD.toCharArray()));
        } catch (IOException | GeneralSecurityException | InterruptedException e) {
            throw new IllegalStateException("keytool made no certificate", e);
        }
    }

    String certificatePem() throws GeneralSecurityException {
        return pem("CERTIFICATE", certificate.getEncoded());
    }

    String keyPem() {
        return pem("PRIVATE KEY", key.getEncoded());
    }

    private static String pem(String label, byte[] der) {
        return "-----BEGIN %1$s-----\n%2$s\n-----END %1$s-----\n"
                .formatted(label, Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der));
    }

    /** For a client that trusts this certificate, and shows its own if it has one. */
    SSLContext trustedBy(SelfSigned... own) throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        store.setCertificateEntry("trusted", certificate);
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        for (SelfSigned each : own) {
            store.setKeyEntry(
                    "own",
                    each.key,
                    PASSWORD.toCharArray(),
                    new X509Certificate[] {each.certificate});
        }
        KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
        keys.init(store, PASSWORD.toCharArray());
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        return context;
    }
}
