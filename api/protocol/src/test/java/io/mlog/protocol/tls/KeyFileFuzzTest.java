package io.mlog.protocol.tls;

import static io.mlog.protocol.tls.KeySamples.pem;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.scale.FuzzTarget;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The first byte of an input selects a PEM label for the rest, or none if the rest is the file. */
final class KeyFileFuzzTest implements FuzzTarget {
    private static final List<String> LABELS =
            List.of(
                    "",
                    "CERTIFICATE",
                    "ENCRYPTED PRIVATE KEY",
                    "RSA PRIVATE KEY",
                    "EC PRIVATE KEY");

    private final KeySamples rsa = KeySamples.of("RSA", 512);
    private final KeySamples ec = KeySamples.of("EC", 256);
    private final KeySamples edwards = KeySamples.of("Ed25519", 255);
    private final List<KeySamples> samples = List.of(rsa, ec, edwards);

    KeyFileFuzzTest() throws Exception {}

    @Test
    void theSeedsAreAccepted() throws Exception {
        checkSeeds();
    }

    @Test
    void invalidSettingsOfTheEncryptionAreExplained() throws Exception {
        assertRejected(
                rsa.traditionallyEncrypted().replace("CBC,0", "CBC,"), "corrupt private key");
        assertRejected(rsa.pbes2(new byte[0], 1), "corrupt private key");
        assertRejected(rsa.pbes2(KeySamples.ZEROS, 0), "corrupt private key");
        assertRejected(rsa.pbes2(KeySamples.ZEROS, Integer.MAX_VALUE), "iterations");
        assertRejected(rsa.pbes1(Integer.MAX_VALUE), "iterations");
    }

    private void assertRejected(byte[] encryptedKey, String reason) {
        assertRejected(pem("ENCRYPTED PRIVATE KEY", "", encryptedKey), reason);
    }

    private void assertRejected(String text, String reason) {
        KeyFile file = new KeyFile(text.getBytes(ISO_8859_1), KeySamples.PASSWORD);
        assertThatThrownBy(() -> file.keyOf(List.of(rsa.certificate())))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(reason);
    }

    @Override
    public List<byte[]> seeds() throws Exception {
        List<byte[]> seeds = new ArrayList<>();
        BiConsumer<String, byte[]> seed =
                (label, bytes) -> seeds.add(FuzzTarget.input(LABELS.indexOf(label), bytes));
        for (KeySamples each : samples) {
            seed.accept("", each.key().getEncoded());
            seed.accept("", each.keyStore("JKS"));
            seed.accept("CERTIFICATE", each.certificate().getEncoded());
        }
        String chain =
                pem("CERTIFICATE", "", rsa.certificate().getEncoded())
                        + pem("CERTIFICATE", "", ec.certificate().getEncoded());
        seed.accept("", (chain + pem("PRIVATE KEY", "", rsa.key().getEncoded())).getBytes(UTF_8));
        seed.accept("", chain.getBytes(StandardCharsets.UTF_16));
        seed.accept("", rsa.traditionallyEncrypted().getBytes(UTF_8));
        // The third element of a PKCS #12 file is its optional MAC, which mutations would break.
        Der store = Der.parse(rsa.keyStore("PKCS12"));
        seed.accept("", Der.sequence(store.element(0), store.element(1)).encoded());
        seed.accept("ENCRYPTED PRIVATE KEY", rsa.pbes2(KeySamples.ZEROS, 1));
        seed.accept("ENCRYPTED PRIVATE KEY", rsa.pbes1(1));
        seed.accept("RSA PRIVATE KEY", rsa.bare());
        seed.accept("EC PRIVATE KEY", ec.bare());
        return seeds;
    }

    @Override
    public boolean accepts(byte[] input) {
        String label = LABELS.get(Math.floorMod(input[0], LABELS.size()));
        byte[] rest = FuzzTarget.rest(input);
        KeyFile file =
                new KeyFile(
                        label.isEmpty() ? rest : pem(label, "", rest).getBytes(UTF_8),
                        KeySamples.PASSWORD);
        List<X509Certificate> certificates = new ArrayList<>();
        boolean hasCertificates = succeeds(() -> certificates.addAll(file.certificates()));
        if (!hasCertificates) {
            samples.forEach(each -> certificates.add(each.certificate()));
        }
        return succeeds(() -> file.keyOf(certificates)) || hasCertificates;
    }

    /** The message of an error must continue a sentence that begins with the file's name. */
    private static boolean succeeds(Runnable reading) {
        try {
            reading.run();
            return true;
        } catch (IllegalArgumentException e) {
            if (Stream.of("contains ", "is ", "cannot be ")
                    .noneMatch(String.valueOf(e.getMessage())::startsWith)) {
                throw e;
            }
            return false;
        }
    }
}
