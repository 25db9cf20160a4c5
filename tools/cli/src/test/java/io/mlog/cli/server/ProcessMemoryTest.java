package io.mlog.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProcessMemoryTest {
    @TempDir private Path root;

    @ParameterizedTest
    @CsvSource({
        "0::/, memory.max, 536870912, 512",
        "0::/, memory.max, max, 8192",
        "0::/a.slice/mlog.service, a.slice/memory.max, 536870912, 512",
        "0::/a.slice/mlog.service, b.slice/memory.max, 536870912, 8192",
        "4:memory:/docker/1f, memory/memory.limit_in_bytes, 536870912, 512",
        "4:memory:/a, memory/a/memory.limit_in_bytes, 9223372036854771712, 8192"
    })
    void theLowestLimitOfTheMachineAndTheCgroupsApplies(
            String cgroup, String file, String content, long mebibytes) throws IOException {
        write("proc/meminfo", "MemTotal:        8388608 kB");
        write("proc/self/cgroup", "5:cpu:/b.slice\n" + cgroup);
        write("sys/fs/cgroup/" + file, content);

        assertThat(ProcessMemory.limitBytes(root, Map.of())).isEqualTo(mebibytes << 20);
    }

    @Test
    void theLastMaxRamOptionReplacesThem() throws IOException {
        Map<String, String> environment = Map.of("JAVA_TOOL_OPTIONS", "-XX:MaxRAM=2G");
        write("proc/meminfo", "MemTotal: 1024 kB");
        assertThat(ProcessMemory.limitBytes(root, environment)).isEqualTo(2L << 30);

        write("proc/self/cmdline", "java\0-XX:MaxRAM=512m\0-XX:MaxRAMPercentage=50");
        assertThat(ProcessMemory.limitBytes(root, environment)).isEqualTo(512 << 20);
    }

    @Test
    void aHeapThatLeavesTooLittleGetsAWarningWithOneThatFits() {
        assertThat(new ProcessMemory(512 << 20, 400 << 20).warning().orElseThrow())
                .contains("need 661 MiB", "has 512 MiB", "MLOG_HEAP=256m");
        assertThat(new ProcessMemory(512 << 20, 256 << 20).warning()).isEmpty();
        assertThat(new ProcessMemory(256 << 20, 128 << 20).warning().orElseThrow())
                .endsWith("add memory");
        assertThat(new ProcessMemory(ProcessMemory.limitBytes(root, Map.of()), 1L << 40).warning())
                .isEmpty();
    }

    private void write(String name, String line) throws IOException {
        Files.createDirectories(root.resolve(name).getParent());
        Files.writeString(root.resolve(name), line + "\n");
    }
}
