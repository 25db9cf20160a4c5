package io.mlog.systemtests.house;

import io.mlog.systemtests.harness.Launch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * A Maven with a local repository of its own, so that a test leaves nothing in that of the user. It
 * takes what others have published from the user's repository, and what we have from a folder.
 */
final class FolderMaven {
    private static final String SETTINGS =
            """
            <settings>
              <profiles>
                <profile>
                  <id>folders</id>
                  <repositories>
                    <repository><id>ours</id><url>%1$s</url></repository>
                    <repository>
                      <id>others</id>
                      <url>%2$s</url>
                      <releases><checksumPolicy>ignore</checksumPolicy></releases>
                      <snapshots><enabled>false</enabled></snapshots>
                    </repository>
                  </repositories>
                  <pluginRepositories>
                    <pluginRepository>
                      <id>others</id>
                      <url>%2$s</url>
                      <releases><checksumPolicy>ignore</checksumPolicy></releases>
                      <snapshots><enabled>false</enabled></snapshots>
                    </pluginRepository>
                  </pluginRepositories>
                </profile>
              </profiles>
              <activeProfiles><activeProfile>folders</activeProfile></activeProfiles>
            </settings>
            """;

    private final Path local;
    private final Path settings;

    /**
     * @param folder for its files
     * @param published the repository that we published to; it may be empty
     */
    FolderMaven(Path folder, Path published) throws IOException {
        local = Files.createDirectories(folder.resolve("repository"));
        settings =
                Files.writeString(
                        folder.resolve("settings.xml"),
                        SETTINGS.formatted(published.toUri(), repositoryOfTheUser().toUri()));
    }

    /** Where the jars of this test come from: GROUP, of three folders, NAME, VERSION, the jar. */
    private static Path repositoryOfTheUser() {
        String jar = Test.class.getProtectionDomain().getCodeSource().getLocation().getPath();
        return Path.of(jar).resolve("../../../../../..").normalize();
    }

    /** Where it installs what it builds. */
    Path local() {
        return local;
    }

    /** What makes a Maven this one. */
    List<String> options() {
        return List.of("-gs", settings.toString(), "-Dmaven.repo.local=" + local);
    }

    /** Runs it on a project. */
    Launch run(Path project, String... arguments) {
        return Launch.of("mvn", "-B", "-ntp", "-f", project.resolve("pom.xml").toString())
                .with(options().toArray(String[]::new))
                .with(arguments)
                .env("JAVA_HOME", System.getProperty("java.home"))
                .env("MAVEN_OPTS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC");
    }
}
