package io.mlog.protocol.tls;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Turns the private keys of PEM files into PKCS #8, the only format that Java reads. The JDK does
 * the cryptography; this class only unpacks the containers.
 */
final class PrivateKeys {
    /** The header of OpenSSL's traditional encryption. */
    private static final Pattern DEK_INFO = Pattern.compile("DEK-Info: *([\\w-]+),(\\p{XDigit}+)");

    /** Takes some seconds. A corrupt count could otherwise keep a thread busy for half an hour. */
    private static final int MAX_ITERATIONS = 20_000_000;

    // Object identifiers of RFC 8018, as the hexadecimal content of their DER encoding.
    private static final String PBES2 = "2a864886f70d01050d";
    private static final String PBKDF2 = "2a864886f70d01050c";
    private static final Map<String, String> HASHES =
            Map.of(
                    "2a864886f70d0207", "SHA1",
                    "2a864886f70d0209", "SHA256",
                    "2a864886f70d020a", "SHA384",
                    "2a864886f70d020b", "SHA512");

    private static final List<BlockCipher> CIPHERS =
            List.of(
                    new BlockCipher("AES-128-CBC", "608648016503040102", "AES", 16),
                    new BlockCipher("AES-192-CBC", "608648016503040116", "AES", 24),
                    new BlockCipher("AES-256-CBC", "60864801650304012a", "AES", 32),
                    new BlockCipher("DES-EDE3-CBC", "2a864886f70d0307", "DESede", 24));

    private record BlockCipher(String name, String identifier, String algorithm, int keyBytes) {
        /** The file has chosen the cipher. */
        @SuppressWarnings("InsecureCryptoUsage")
        byte[] decrypt(byte[] key, byte[] iv, byte[] data) throws GeneralSecurityException {
            Cipher cipher = Cipher.getInstance(algorithm + "/CBC/PKCS5Padding");
            cipher.init(
                    Cipher.DECRYPT_MODE,
                    new SecretKeySpec(key, 0, keyBytes, algorithm),
                    new IvParameterSpec(iv));
            return cipher.doFinal(data);
        }
    }

    private PrivateKeys() {}

    /** The key of a PEM block as PKCS #8, for the certificate that it may belong to. */
    static Function<X509Certificate, byte[]> ofPem(String label, String body, String password) {
        try {
            if (label.equals("PRIVATE KEY") || label.equals("ENCRYPTED PRIVATE KEY")) {
                byte[] key =
                        label.equals("PRIVATE KEY")
                                ? decoded(body)
                                : decryptPkcs8(decoded(body), password);
                return _ -> key;
            }
            if (!label.equals("RSA PRIVATE KEY") && !label.equals("EC PRIVATE KEY")) {
                throw unsupported();
            }
            Matcher header = DEK_INFO.matcher(body);
            byte[] bare =
                    header.find()
                            ? decryptTraditional(
                                    header, decoded(body.substring(header.end())), password)
                            : decoded(body);
            return certificate ->
                    Der.sequence(
                                    new Der(Der.INTEGER, new byte[1]),
                                    Der.parse(certificate.getPublicKey().getEncoded()).element(0),
                                    new Der(Der.OCTET_STRING, bare))
                            .encoded();
        } catch (GeneralSecurityException e) {
            throw wrongPassword(password, e);
        }
    }

    static byte[] decoded(String base64) {
        try {
            return Base64.getMimeDecoder().decode(base64);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("contains a PEM block that is not valid Base64", e);
        }
    }

    /** The JDK reads PBES2 only with AES, but OpenSSL before 3.2 defaults to Triple DES. */
    @SuppressWarnings("InsecureCryptoUsage") // The file has chosen the cipher.
    private static byte[] decryptPkcs8(byte[] der, String password)
            throws GeneralSecurityException {
        Der info = Der.parse(der);
        if (info.element(0).element(0).hex().equals(PBES2)) {
            return decryptPbes2(info.element(0).element(1), info.element(1).content(), password);
        }
        try {
            EncryptedPrivateKeyInfo encrypted = new EncryptedPrivateKeyInfo(der);
            Cipher cipher = Cipher.getInstance(encrypted.getAlgName());
            checkedIterations(info.element(0).element(1));
            cipher.init(
                    Cipher.DECRYPT_MODE,
                    SecretKeyFactory.getInstance(encrypted.getAlgName())
                            .generateSecret(new PBEKeySpec(password.toCharArray())),
                    encrypted.getAlgParameters());
            return encrypted.getKeySpec(cipher).getEncoded();
        } catch (IOException | NoSuchAlgorithmException e) {
            throw unsupported();
        }
    }

    private static byte[] decryptPbes2(Der parameters, byte[] data, String password)
            throws GeneralSecurityException {
        Der derivation = parameters.element(0);
        Der encryption = parameters.element(1);
        BlockCipher cipher = cipher(encryption.element(0).hex());
        if (!derivation.element(0).hex().equals(PBKDF2)) {
            throw unsupported();
        }
        Der settings = derivation.element(1);
        String hash = "SHA1";
        for (Der element : settings.elements()) {
            if (element.isSequence()) {
                hash =
                        Optional.ofNullable(HASHES.get(element.element(0).hex()))
                                .orElseThrow(PrivateKeys::unsupported);
            }
        }
        PBEKeySpec secret =
                new PBEKeySpec(
                        password.toCharArray(),
                        settings.element(0).content(),
                        checkedIterations(settings),
                        cipher.keyBytes() * Byte.SIZE);
        byte[] key =
                SecretKeyFactory.getInstance("PBKDF2WithHmac" + hash)
                        .generateSecret(secret)
                        .getEncoded();
        return cipher.decrypt(key, encryption.element(1).content(), data);
    }

    /** The settings of every key derivation begin with a salt and the number of iterations. */
    private static int checkedIterations(Der settings) {
        BigInteger count = new BigInteger(1, settings.element(1).content());
        Der.require(settings.element(0).content().length > 0 && count.signum() > 0);
        if (count.compareTo(BigInteger.valueOf(MAX_ITERATIONS)) > 0) {
            throw new IllegalArgumentException(
                    "is encrypted with more than %s iterations: encrypt it again with 'openssl pkcs8 -topk8 -in FILE'"
                            .formatted(MAX_ITERATIONS));
        }
        return count.intValue();
    }

    /** The key is a chain of MD5 hashes of the password and the first 8 bytes of the IV. */
    private static byte[] decryptTraditional(MatchResult header, byte[] data, String password)
            throws GeneralSecurityException {
        BlockCipher cipher = cipher(header.group(1));
        Der.require(header.group(2).length() % 2 == 0);
        byte[] iv = HexFormat.of().parseHex(header.group(2));
        MessageDigest md5 = MessageDigest.getInstance("MD5");
        ByteArrayOutputStream key = new ByteArrayOutputStream();
        byte[] hash = new byte[0];
        while (key.size() < cipher.keyBytes()) {
            md5.update(hash);
            md5.update(password.getBytes(UTF_8));
            hash = md5.digest(Arrays.copyOf(iv, 8));
            key.writeBytes(hash);
        }
        return cipher.decrypt(key.toByteArray(), iv, data);
    }

    private static BlockCipher cipher(String nameOrIdentifier) {
        return CIPHERS.stream()
                .filter(each ->
                        each.name().equals(nameOrIdentifier)
                                || each.identifier().equals(nameOrIdentifier))
                .findAny()
                .orElseThrow(PrivateKeys::unsupported);
    }

    /** The key, if it is the certificate's. It is not while only one of two files is renewed. */
    static Optional<PrivateKey> matching(byte[] pkcs8, X509Certificate certificate) {
        try {
            PrivateKey key =
                    KeyFactory.getInstance(certificate.getPublicKey().getAlgorithm())
                            .generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
            if (key instanceof RSAKey own
                    && certificate.getPublicKey() instanceof RSAKey certified) {
                return Optional.of(key)
                        .filter(_ -> own.getModulus().equals(certified.getModulus()));
            }
            Signature signature =
                    Signature.getInstance(
                            switch (key.getAlgorithm()) {
                                case "EC" -> "SHA256withECDSA";
                                case "DSA" -> "SHA256withDSA";
                                default -> key.getAlgorithm();
                            });
            signature.initSign(key);
            signature.update(pkcs8);
            byte[] signed = signature.sign();
            signature.initVerify(certificate.getPublicKey());
            signature.update(pkcs8);
            return signature.verify(signed) ? Optional.of(key) : Optional.empty();
        } catch (GeneralSecurityException otherAlgorithm) {
            return Optional.empty();
        }
    }

    static IllegalArgumentException wrongPassword(String password, Exception cause) {
        return new WrongPasswordException(
                (password.isEmpty() ? "is encrypted: set" : "cannot be decrypted: check")
                        + " tls-key-password, or tls-ca-password for a truststore",
                cause);
    }

    private static IllegalArgumentException unsupported() {
        return new IllegalArgumentException(
                "contains a private key in an unsupported format: convert it with 'openssl pkcs8 -topk8 -nocrypt -in FILE'");
    }
}
