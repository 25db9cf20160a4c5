package io.mlog.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.fixtures.TestIssuer;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An application that lacks the client's optional OAuth library. */
final class WithoutOAuthLibraryTest {
    @TempDir Path directory;

    @Test
    void aGivenTokenNeedsNoLibrary() throws Exception {
        assertThat(resolved("sasl.jaas.config=M required oauth.access.token=abc;"))
                .asString()
                .contains("token=abc");
    }

    @Test
    void aTokenEndpointNamesTheMissingDependency() throws Exception {
        try (TestIssuer issuer = new TestIssuer()) {
            assertThatThrownBy(() ->
                            resolved(
                                    "sasl.jaas.config=M required clientId=id clientSecret=s;\nsasl.oauthbearer.token.endpoint.url="
                                            + issuer.url()
                                            + "/token"))
                    .cause()
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("com.nimbusds:oauth2-oidc-sdk");
        }
    }

    private Object resolved(String lines) throws Exception {
        Path file =
                Files.writeString(
                        directory.resolve("client.properties"),
                        "security.protocol=SASL_SSL\nsasl.mechanism=OAUTHBEARER\n" + lines);
        List<URL> classPath = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            if (!entry.matches(".*(nimbusds|minidev).*")) {
                classPath.add(Path.of(entry).toUri().toURL());
            }
        }
        try (var loader =
                new URLClassLoader(
                        classPath.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            Class<?> settings = loader.loadClass(ClientSettings.class.getName());
            return settings.getMethod("resolved")
                    .invoke(settings.getMethod("read", Path.class).invoke(null, file));
        }
    }
}
