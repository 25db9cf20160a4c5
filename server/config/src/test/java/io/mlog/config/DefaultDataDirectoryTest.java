package io.mlog.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DefaultDataDirectoryTest {
    @ParameterizedTest
    @CsvSource({
        "Linux, HOME, /home/ann, /home/ann/.local/share/mlog",
        "Linux, HOME, '', /account/.local/share/mlog",
        "Linux, XDG_DATA_HOME, /data, /data/mlog",
        "Linux, XDG_DATA_HOME, relative, /account/.local/share/mlog",
        "Mac OS X, HOME, /Users/ann, /Users/ann/Library/Application Support/mlog",
        "Windows 11, LOCALAPPDATA, C:\\Local, C:\\Local\\mlog",
        "Windows 11, HOME, /home/ann, /account\\AppData\\Local\\mlog"
    })
    void followsTheConventionOfThePlatform(String os, String variable, String value, String path) {
        assertThat(DefaultDataDirectory.of(Map.of(variable, value), os, "/account"))
                .isEqualTo(path);
    }
}
