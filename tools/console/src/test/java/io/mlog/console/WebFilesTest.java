package io.mlog.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.InputStream;
import java.security.MessageDigest;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WebFilesTest {
    /** Of the files in {@code dist} in the packages of the versions that NOTICE names. */
    @ParameterizedTest
    @CsvSource({
        "preact, 948b322c19f2fe6f0e9a8ba7f893fe5336666f2c731809f108dcefe4f8b84911",
        "hooks, b1db41409d81e5217de2ad204c9cbedb9f2c9d25e98938b08cfa43c75966a354",
        "uplot, 19c8d4c6ad88929a79f4ae49d6f7161566dfd0ba3d15cc495e974f787eb78f1f",
        "htm, ab33dd3f38059b9be4d5f5350128eefb2356639c4e0bbe9d9e8b3ba75847e9e4"
    })
    void aLibraryIsAsItWasReleased(String name, String sha256) throws Exception {
        try (InputStream in = WebFiles.class.getResourceAsStream("web/lib/" + name + ".js")) {
            assertThat(
                            HexFormat.of()
                                    .formatHex(
                                            MessageDigest.getInstance("SHA-256")
                                                    .digest(in.readAllBytes())))
                    .isEqualTo(sha256);
        }
    }

    @Test
    void nothingElseOfTheJarIsServed() {
        assertThat(WebFiles.at("/console/app.js")).isPresent();
        assertThat(WebFiles.at("/console/../web/app.js")).isEmpty();
        assertThat(WebFiles.at("/console/../Console.class")).isEmpty();
    }
}
