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
        "preact, b22e046561288e38b13931d72b6bc01b09618a5b991891841b901c58166716ba",
        "hooks, 13e8fd9527cbcfd50925c67de26d90dc06a33d755ed92e75481c30401f67345b",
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
