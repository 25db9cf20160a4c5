package io.mlog.tiering.restore;

import static io.mlog.core.metadata.image.DeadLetterConfigs.COPY;
import static io.mlog.core.metadata.image.DeadLetterConfigs.TOPIC;
import static io.mlog.core.metadata.image.DeadLetterConfigs.authorEntry;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.access.AccessEdit;
import io.mlog.core.access.AccessImage;
import io.mlog.core.access.Credential;
import io.mlog.core.access.UserGroups;
import io.mlog.core.metadata.codec.ImageCodec;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.ConfigEdit;
import io.mlog.core.metadata.image.ConfigOwner;
import io.mlog.core.metadata.image.DeadLetterConfigs;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.model.Acl;
import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import io.mlog.model.RoleMember;
import io.mlog.model.ScramMechanism;
import io.mlog.tiering.StoredCluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RestoredSettingsTest {
    private static final Credential FIRST =
            Credential.ofPassword(ScramMechanism.SHA_256, new byte[16], "one");
    private static final Credential SECOND =
            Credential.ofPassword(ScramMechanism.SHA_512, new byte[16], "one");

    private final StoredCluster cluster;

    RestoredSettingsTest() throws IOException {
        cluster = new StoredCluster("new");
    }

    @Test
    void aRestoreThatIsInterruptedAfterEveryCommandLosesNoCredential() {
        List<AccessEdit> edits = new ArrayList<>(List.of(new AccessEdit.SetCredential("a", FIRST)));
        for (int i = 0; i < 250; i++) {
            edits.add(new AccessEdit.SetCredential("user" + i, FIRST));
            edits.add(new AccessEdit.SetCredential("user" + i, SECOND));
        }
        AccessImage source = AccessImage.EMPTY.with(edits);

        for (int left = 3; left > 0; left--) {
            List<MetadataCommand> commands =
                    RestoredSettings.access(source, cluster.image().access());
            assertThat(commands).hasSize(left);
            cluster.apply(commands.getFirst());
        }

        assertThat(cluster.image().access()).isEqualTo(source);
    }

    @Test
    void aConflictWithACopyOfTheSourceIsNotRestored() {
        var source = Map.of(ConfigOwner.ALL_BROKERS, Map.of(ConfigOwner.STORE_CONTESTED, "source"));

        assertThat(RestoredSettings.configs(source, cluster.image())).isEmpty();
    }

    @Test
    void aUserOfTheNewClusterGetsNoOldPassword() {
        AccessImage source =
                AccessImage.EMPTY.with(List.of(new AccessEdit.SetCredential("admin", SECOND)));
        AccessImage target =
                AccessImage.EMPTY.with(List.of(new AccessEdit.SetCredential("admin", FIRST)));

        assertThat(RestoredSettings.access(source, target)).isEmpty();
    }

    @Test
    void theAuthorOfADeadLetterConfigIsRestoredOnlyWithIt() {
        ConfigOwner group = ConfigOwner.group("g");
        var source =
                Map.of(
                        group,
                        Map.of(
                                TOPIC,
                                "dlq.old",
                                authorEntry(TOPIC),
                                "::1 User:ann",
                                COPY,
                                "true",
                                authorEntry(COPY),
                                "::1 User:bob"));
        cluster.apply(
                new MetadataCommand.SetConfigs(
                        group, false, List.of(new ConfigEdit.Put(TOPIC, "dlq.new"))));

        RestoredSettings.configs(source, cluster.image()).forEach(cluster::apply);

        assertThat(cluster.image().configs(group))
                .isEqualTo(
                        Map.of(TOPIC, "dlq.new", COPY, "true", authorEntry(COPY), "::1 User:bob"));
    }

    @Test
    void configsOfTheNewClusterWinAndThoseOfSingleBrokersAreLeftOut() {
        cluster.apply(
                new MetadataCommand.SetConfigs(
                        ConfigOwner.ALL_BROKERS, false, List.of(new ConfigEdit.Put("a", "new"))));
        Map<String, String> old = Map.of("a", "old", "b", "old");

        RestoredSettings.configs(
                        Map.of(
                                ConfigOwner.ALL_BROKERS,
                                old,
                                ConfigOwner.broker(1),
                                old,
                                ConfigOwner.group("g"),
                                old),
                        cluster.image())
                .forEach(cluster::apply);

        assertThat(cluster.image().configs())
                .isEqualTo(
                        Map.of(
                                ConfigOwner.ALL_BROKERS,
                                Map.of("a", "new", "b", "old"),
                                ConfigOwner.group("g"),
                                old));
    }

    @Test
    void aRestoredClusterDoesNotGetTheNameOfItsSource() {
        var source =
                Map.of(ConfigOwner.ALL_BROKERS, Map.of("cluster-name", "production", "a", "old"));

        RestoredSettings.configs(source, cluster.image()).forEach(cluster::apply);

        assertThat(cluster.image().configs(ConfigOwner.ALL_BROKERS)).containsOnlyKeys("a");
    }

    @Test
    void rolesAndTheGroupsOfAnAuthorAreRestored() {
        AccessImage source =
                AccessImage.EMPTY.with(
                        List.of(
                                new AccessEdit.AddMember(new RoleMember("billing", "Group:/eng")),
                                new AccessEdit.AddAcl(
                                        new Acl(
                                                ResourceType.TOPIC,
                                                "pay",
                                                false,
                                                "Role:billing",
                                                Acl.ANY,
                                                Operation.READ,
                                                false))));
        var author =
                new DeadLetterConfigs.Author(
                        UserGroups.of(
                                "User:ann lee",
                                IntStream.range(0, 500)
                                        .mapToObj(i -> "Group:a long name " + i)
                                        .toList()),
                        "::1");

        RestoredSettings.access(source, cluster.image().access()).forEach(cluster::apply);
        RestoredSettings.configs(
                        Map.of(
                                ConfigOwner.group("g"),
                                Map.of(TOPIC, "dlq.g", authorEntry(TOPIC), author.text())),
                        cluster.image())
                .forEach(cluster::apply);
        MetadataImage backup =
                ImageCodec.decode(ByteBuffer.wrap(ImageCodec.encode(cluster.image())));

        assertThat(backup.access()).isEqualTo(source);
        assertThat(DeadLetterConfigs.of(backup, "g").author(TOPIC)).hasValue(author);
    }
}
