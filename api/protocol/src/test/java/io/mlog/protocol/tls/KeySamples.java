package io.mlog.protocol.tls;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.HexFormat;
import javax.crypto.Cipher;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.PBEParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/** One key pair and its unsigned certificate, in each container that {@link KeyFile} reads. */
record KeySamples(PrivateKey key, X509Certificate certificate) {
    static final String PASSWORD = "secret";

    /** The salt and the IV of every encrypted key. */
    static final byte[] ZEROS = new byte[16];

    static KeySamples of(String algorithm, int bits) throws Exception {
        SecureRandom fixed = SecureRandom.getInstance("SHA1PRNG");
        fixed.setSeed(1);
        KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
        generator.initialize(bits, fixed);
        KeyPair pair = generator.generateKeyPair();
        Der sha256WithEcdsa = Der.sequence(oid("2a8648ce3d040302"));
        Der commonName =
                Der.sequence(oid("550403"), new Der((byte) 0x0c, "broker".getBytes(UTF_8)));
        Der name = Der.sequence(new Der((byte) 0x31, commonName.encoded()));
        Der time = new Der((byte) 0x17, "260101000000Z".getBytes(UTF_8));
        Der fields =
                Der.sequence(
                        integer(1),
                        sha256WithEcdsa,
                        name,
                        Der.sequence(time, time),
                        name,
                        Der.parse(pair.getPublic().getEncoded()));
        Der certificate = Der.sequence(fields, sha256WithEcdsa, new Der((byte) 0x03, ZEROS));
        return new KeySamples(
                pair.getPrivate(),
                new KeyFile(certificate.encoded(), "").certificates().getFirst());
    }

    static String pem(String label, String header, byte[] der) {
        return "-----BEGIN %1$s-----\n%2$s%3$s\n-----END %1$s-----\n"
                .formatted(label, header, Base64.getMimeEncoder().encodeToString(der));
    }

    /** The key without its algorithm, as in OpenSSL's traditional format. */
    byte[] bare() {
        return Der.parse(key.getEncoded()).element(2).content();
    }

    String traditionallyEncrypted() throws Exception {
        byte[] secret =
                MessageDigest.getInstance("MD5")
                        .digest((PASSWORD + "\0".repeat(8)).getBytes(UTF_8));
        return pem(
                key.getAlgorithm() + " PRIVATE KEY",
                "DEK-Info: AES-128-CBC," + "00".repeat(16) + "\n\n",
                aes(secret, bare()));
    }

    /** Claims these parameters, but is encrypted with {@link #ZEROS} and one iteration. */
    byte[] pbes2(byte[] salt, long iterations) throws Exception {
        byte[] secret =
                SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                        .generateSecret(new PBEKeySpec(PASSWORD.toCharArray(), ZEROS, 1, 128))
                        .getEncoded();
        Der settings =
                Der.sequence(
                        octets(salt), integer(iterations), Der.sequence(oid("2a864886f70d0209")));
        Der pbkdf2 = Der.sequence(oid("2a864886f70d01050c"), settings);
        Der aes128 = Der.sequence(oid("608648016503040102"), octets(ZEROS));
        return encrypted(
                "2a864886f70d01050d", Der.sequence(pbkdf2, aes128), aes(secret, key.getEncoded()));
    }

    /** The same for the older scheme of PKCS #12. */
    @SuppressWarnings("InsecureCryptoUsage") // Old files use this cipher.
    byte[] pbes1(long iterations) throws Exception {
        Cipher cipher = Cipher.getInstance("PBEWithSHA1AndDESede");
        cipher.init(
                Cipher.ENCRYPT_MODE,
                SecretKeyFactory.getInstance("PBE")
                        .generateSecret(new PBEKeySpec(PASSWORD.toCharArray())),
                new PBEParameterSpec(ZEROS, 1));
        return encrypted(
                "2a864886f70d010c0103",
                Der.sequence(octets(ZEROS), integer(iterations)),
                cipher.doFinal(key.getEncoded()));
    }

    byte[] keyStore(String type) throws Exception {
        KeyStore store = KeyStore.getInstance(type);
        store.load(null, null);
        store.setKeyEntry("key", key, PASSWORD.toCharArray(), new X509Certificate[] {certificate});
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        store.store(bytes, PASSWORD.toCharArray());
        return bytes.toByteArray();
    }

    private static byte[] encrypted(String scheme, Der parameters, byte[] data) {
        return Der.sequence(Der.sequence(oid(scheme), parameters), octets(data)).encoded();
    }

    private static byte[] aes(byte[] secret, byte[] data) throws Exception {
        Cipher cipher = Cipher.getInstance("AES/CBC/PKCS5Padding");
        cipher.init(
                Cipher.ENCRYPT_MODE, new SecretKeySpec(secret, "AES"), new IvParameterSpec(ZEROS));
        return cipher.doFinal(data);
    }

    private static Der oid(String hex) {
        return new Der((byte) 0x06, HexFormat.of().parseHex(hex));
    }

    private static Der octets(byte[] bytes) {
        return new Der(Der.OCTET_STRING, bytes);
    }

    private static Der integer(long value) {
        return new Der(Der.INTEGER, BigInteger.valueOf(value).toByteArray());
    }
}
