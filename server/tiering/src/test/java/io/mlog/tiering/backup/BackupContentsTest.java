package io.mlog.tiering.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.access.AccessEdit;
import io.mlog.core.access.AccessImage;
import io.mlog.core.access.Credential;
import io.mlog.core.metadata.command.LinkStep;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.Link;
import io.mlog.model.Acl;
import io.mlog.model.HostPort;
import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import io.mlog.model.ScramMechanism;
import io.mlog.tiering.StoredCluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class BackupContentsTest {
    private static final String SALT = "the-salt-of-a-user";
    private static final Acl ACL =
            new Acl(ResourceType.TOPIC, "orders", false, "User:till", "*", Operation.READ, true);

    private final StoredCluster cluster = new StoredCluster("source");

    /** Inverts every bit. */
    private static final class Inverting implements BackupCipher {
        @Override
        public Optional<byte[]> encrypt(byte[] plaintext) {
            byte[] inverted = new byte[plaintext.length];
            for (int i = 0; i < inverted.length; i++) {
                inverted[i] = (byte) ~plaintext[i];
            }
            return Optional.of(inverted);
        }

        @Override
        public Optional<byte[]> decrypt(byte[] encrypted) {
            return encrypt(encrypted);
        }
    }

    BackupContentsTest() throws IOException {
        Credential credential =
                Credential.ofPassword(ScramMechanism.SHA_256, SALT.getBytes(ISO_8859_1), "secret");
        cluster.apply(
                new MetadataCommand.ChangeAccess(
                        List.of(
                                new AccessEdit.SetCredential("till", credential),
                                new AccessEdit.AddAcl(ACL)),
                        false));
    }

    private BackupContents stored(BackupCipher cipher) {
        ByteBuffer bytes = BackupContents.of(cluster.image(), cipher).encode();
        assertThat(ISO_8859_1.decode(bytes.duplicate()).toString()).doesNotContain(SALT);
        return BackupContents.decode(bytes).orElseThrow();
    }

    @Test
    void usersAreReadOnlyWithTheKey() {
        BackupContents contents = stored(new Inverting());

        assertThat(contents.lacksUsers()).isFalse();
        assertThat(contents.access(new Inverting())).contains(cluster.image().access());
        assertThat(contents.access(BackupCipher.NONE)).isEmpty();
    }

    @Test
    void withoutAKeyTheUsersAreCountedButLeftOut() {
        BackupContents contents = stored(BackupCipher.NONE);

        assertThat(contents.lacksUsers()).isTrue();
        assertThat(contents.users()).isEqualTo(1);
        assertThat(contents.access(BackupCipher.NONE))
                .contains(AccessImage.EMPTY.with(List.of(new AccessEdit.AddAcl(ACL))));
    }

    @Test
    void lengthsThatDoNotFitAreRejected() {
        assertThat(BackupContents.decode(ByteBuffer.allocate(7))).isEmpty();
        assertThat(BackupContents.decode(ByteBuffer.allocate(12).putInt(4, 5))).isEmpty();
    }

    @Test
    void theCredentialsOfALinkAreLeftOutEvenWithAKey() {
        Link link =
                new Link(
                        "old",
                        "kafka",
                        false,
                        List.of(new HostPort("127.0.0.1", 1)),
                        Map.of(),
                        new Link.Secrets(SALT),
                        List.of(),
                        List.of(),
                        Link.UNLIMITED,
                        false);
        cluster.apply(new MetadataCommand.ChangeLink(new LinkStep.Create(link)));

        assertThat(stored(new Inverting()).image().links().all())
                .containsExactly(link.withSecrets(Link.Secrets.NONE));
    }
}
