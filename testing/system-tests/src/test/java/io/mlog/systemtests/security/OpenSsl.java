package io.mlog.systemtests.security;

import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.Tools;
import java.nio.file.Path;
import java.time.Duration;

/** Makes certificates and keys with the openssl command, as operators do. */
record OpenSsl(Path directory) {
    static final String PASSWORD = "pass word";

    /** A directory with a root CA in ca.pem, and an intermediate CA in inter.pem. */
    static OpenSsl in(Path directory) throws Exception {
        Tools.requireOrSkip("openssl");
        OpenSsl openssl = new OpenSsl(directory);
        openssl.run(
                """
                openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout ca.key -out ca.pem -subj /CN=root -days 2
                openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout inter.key -out inter.pem -subj /CN=inter -days 2 -CA ca.pem -CAkey ca.key
                """);
        return openssl;
    }

    /**
     * Writes NAME.key and NAME.pem for 127.0.0.1, with the subject CN=NAME,O=shop.
     *
     * @param key the argument of -newkey
     * @param usage the extended key usage
     */
    void issue(String name, String key, String usage, String issuer, int days) throws Exception {
        run(
                """
                openssl req -newkey %2$s -nodes -keyout %1$s.key -out %1$s.csr -subj /O=shop/CN=%1$s
                printf 'subjectAltName=IP:127.0.0.1\\nextendedKeyUsage=%3$s\\n' >%1$s.ext
                openssl x509 -req -in %1$s.csr -out %1$s.pem -CA %4$s.pem -CAkey %4$s.key -days %5$d -extfile %1$s.ext
                """
                        .formatted(name, key, usage, issuer, days));
    }

    /** Runs shell commands in the directory, with the password in $P. */
    Ran run(String script) throws Exception {
        return Commands.run(
                        Duration.ofMinutes(1),
                        Launch.of("sh", "-ec", "cd \"$0\"\n" + script, directory.toString())
                                .env("P", PASSWORD))
                .ok();
    }

    String file(String name) {
        return directory.resolve(name).toString();
    }
}
