package io.mlog.broker.pki;

import java.io.IOException;
import java.net.InetAddress;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A certificate authority. Each certificate takes a run of keytool, for which the caller blocks.
 */
public record Authority(Identity identity) {
    private static final String LABEL = "[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?";
    private static final Pattern NAME =
            Pattern.compile("(\\*\\.)?" + LABEL + "(\\." + LABEL + "){0,126}");

    /** A new one. Its name is unique, so that a file of trusted certificates can hold several. */
    public static Authority create(Validity validity) throws IOException {
        String name = "CN=mlog CA " + HexFormat.of().toHexDigits(new SecureRandom().nextInt());
        return new Authority(
                Keytool.generate(
                        Optional.empty(),
                        name,
                        validity,
                        List.of(
                                "BasicConstraints:critical=ca:true,pathlen:0",
                                "KeyUsage:critical=keyCertSign,cRLSign")));
    }

    /** The same name and key for another time: what either has signed holds under both. */
    public Authority renewed(Validity validity) throws IOException {
        return new Authority(Keytool.signAgain(identity, validity));
    }

    /**
     * A new key with its certificate.
     *
     * @param subject such as {@code CN=alice}
     * @param hosts names and IP addresses of a node, which is server and client; none for a client
     */
    public Identity issue(String subject, List<String> hosts, Validity validity)
            throws IOException {
        List<String> extensions =
                new ArrayList<>(
                        List.of(
                                "BasicConstraints:critical=ca:false",
                                "KeyUsage:critical=digitalSignature"));
        if (hosts.isEmpty()) {
            extensions.add("ExtendedKeyUsage=clientAuth");
        } else {
            extensions.add("ExtendedKeyUsage=serverAuth,clientAuth");
            extensions.add(
                    "SubjectAlternativeName="
                            + hosts.stream()
                                    .distinct()
                                    .map(Authority::alternativeName)
                                    .collect(Collectors.joining(",")));
        }
        return Keytool.generate(Optional.of(identity), subject, validity, extensions);
    }

    /**
     * The host, when a certificate can name it.
     *
     * @throws IllegalArgumentException when it cannot
     */
    public static String checkHost(String host) {
        if (!isAddress(host) && (!NAME.matcher(host).matches() || host.matches("[0-9.]+"))) {
            throw new IllegalArgumentException(
                    "'%s' is not a valid host for a certificate: use an IP address, or a name of letters, digits, '-' and '.'"
                            .formatted(host));
        }
        return host;
    }

    private static String alternativeName(String host) {
        return (isAddress(checkHost(host)) ? "ip:" : "dns:") + host;
    }

    private static boolean isAddress(String host) {
        if (!host.matches("\\d+(\\.\\d+){3}|[0-9a-fA-F]*:[0-9a-fA-F:.]+")) {
            return false;
        }
        try {
            var _ = InetAddress.ofLiteral(host);
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }
}
