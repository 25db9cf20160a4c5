package io.mlog.broker.pki;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * Runs the keytool of this Java, which every runtime has and which alone can write certificates.
 * Keys pass through a temporary store under a random password that is in no file and no argument.
 */
final class Keytool {
    private static final String SIGNER = "signer";
    private static final String MADE = "made";
    private static final String PASSWORD_VARIABLE = "STORE_PASSWORD";
    private static final long LIMIT_SECONDS = 120;
    private static final DateTimeFormatter DATE =
            DateTimeFormatter.ofPattern("uuuu/MM/dd HH:mm:ss", Locale.ROOT)
                    .withZone(ZoneOffset.UTC);

    /**
     * A short run, whatever the machine's zone and language; a random password needs no stretching.
     */
    private static final List<String> JVM =
            List.of(
                    "-J-XX:TieredStopAtLevel=1",
                    "-J-XX:+UseSerialGC",
                    "-J-XX:-UsePerfData",
                    "-J-Xmx64m",
                    "-J-Duser.timezone=UTC",
                    "-J-Duser.language=en",
                    "-J-Dkeystore.pkcs12.keyPbeIterationCount=1",
                    "-J-Dkeystore.pkcs12.certPbeIterationCount=1",
                    "-J-Dkeystore.pkcs12.macIterationCount=1");

    private final Path store;
    private final Path output;
    private final String password = UUID.randomUUID().toString();

    private Keytool(Path folder) {
        this.store = folder.resolve("store");
        this.output = folder.resolve("output");
    }

    /** A new P-256 key, certified by the signer or by itself. */
    static Identity generate(
            Optional<Identity> signer, String subject, Validity validity, List<String> extensions)
            throws IOException {
        List<String> words =
                new ArrayList<>(
                        List.of(
                                "-genkeypair",
                                "-keyalg",
                                "EC",
                                "-groupname",
                                "secp256r1",
                                "-dname",
                                subject));
        signer.ifPresent(_ -> words.addAll(List.of("-signer", SIGNER)));
        extensions.forEach(extension -> words.addAll(List.of("-ext", extension)));
        return run(signer, words, MADE, validity);
    }

    /** A self-signed certificate again, for another time. */
    static Identity signAgain(Identity own, Validity validity) throws IOException {
        return run(Optional.of(own), List.of("-selfcert"), SIGNER, validity);
    }

    private static Identity run(
            Optional<Identity> signer, List<String> words, String alias, Validity validity)
            throws IOException {
        Path folder = Files.createTempDirectory("mlog-keytool");
        Keytool keytool = new Keytool(folder);
        try {
            if (signer.isPresent()) {
                keytool.put(signer.get());
            }
            keytool.execute(keytool.command(words, alias, validity));
            return keytool.take(alias);
        } catch (GeneralSecurityException e) {
            throw new IOException(
                    "this Java runtime cannot create certificates: " + e.getMessage(), e);
        } finally {
            Files.deleteIfExists(keytool.store);
            Files.deleteIfExists(keytool.output);
            Files.delete(folder);
        }
    }

    private List<String> command(List<String> words, String alias, Validity validity) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
        command.addAll(JVM);
        command.addAll(words);
        command.addAll(List.of("-alias", alias, "-sigalg", "SHA256withECDSA"));
        command.addAll(List.of("-startdate", DATE.format(validity.start())));
        command.addAll(List.of("-validity", Integer.toString(validity.days())));
        command.addAll(List.of("-storetype", "PKCS12", "-keystore", store.toString()));
        command.addAll(List.of("-storepass:env", PASSWORD_VARIABLE));
        return command;
    }

    private void execute(List<String> command) throws IOException {
        ProcessBuilder builder =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile());
        builder.environment().put(PASSWORD_VARIABLE, password);
        // Agents and collectors that are meant for the caller's JVM.
        builder.environment().keySet().removeAll(Set.of("JAVA_TOOL_OPTIONS", "_JAVA_OPTIONS"));
        Process process = builder.start();
        try {
            process.getOutputStream().close();
            if (!process.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS)) {
                throw new IOException("keytool did not finish within " + LIMIT_SECONDS + " s");
            }
            if (process.exitValue() != 0) {
                throw new IOException(
                        "keytool failed to create a certificate: "
                                + Files.readString(output, StandardCharsets.ISO_8859_1));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while keytool was creating a certificate", e);
        } finally {
            process.destroyForcibly();
        }
    }

    private void put(Identity signer) throws IOException, GeneralSecurityException {
        KeyStore keys = KeyStore.getInstance("PKCS12");
        keys.load(null, null);
        keys.setKeyEntry(
                SIGNER,
                signer.key(),
                password.toCharArray(),
                new Certificate[] {signer.certificate()});
        try (OutputStream out = Files.newOutputStream(store)) {
            keys.store(out, password.toCharArray());
        }
    }

    private Identity take(String alias) throws IOException, GeneralSecurityException {
        KeyStore keys = KeyStore.getInstance(store.toFile(), password.toCharArray());
        return new Identity(
                (PrivateKey) keys.getKey(alias, password.toCharArray()),
                (X509Certificate) keys.getCertificate(alias));
    }
}
