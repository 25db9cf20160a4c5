package io.mlog.broker.topics;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.command.LinkStep;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.command.RestoreStep;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.ProducerIdRange;
import io.mlog.services.transactions.ProducerIdentity;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ProducerIdsTest {
    private final InMemoryMetadataLog log = new InMemoryMetadataLog(image -> {});

    @Test
    void noIdIsGivenTwiceWhateverRestarts() {
        log.submit(new MetadataCommand.CreateCluster("c")).join();
        Set<Long> given = new HashSet<>();
        for (int life = 0; life < 3; life++) {
            ProducerIds ids = new ProducerIds(log);
            for (int i = 0; i < 1500; i++) {
                ProducerIdentity identity = ids.next().join();
                assertThat(given.add(identity.producerId())).as("%s", identity).isTrue();
                assertThat(identity.producerEpoch()).isZero();
            }
        }
    }

    @Test
    void newClustersAndClonesOfOneBackupAssignIdsFarFromKafkasAndFromEachOther() {
        long source = firstId(cluster("source"));
        List<Long> firsts = new ArrayList<>(List.of(0L, source, firstId(cluster("other"))));
        for (String name : List.of("clone-1", "clone-2")) {
            InMemoryMetadataLog clone = cluster(name);
            var begin = new RestoreStep.Begin(0, List.of(), source + 1000, List.of());
            clone.submit(new MetadataCommand.Restore("source", 1, List.of(begin))).join();
            firsts.add(firstId(clone));
        }

        Collections.sort(firsts);
        for (int i = 1; i < firsts.size(); i++) {
            assertThat(firsts.get(i)).isBetween(firsts.get(i - 1) + (1L << 32), 1L << 53);
        }
    }

    @Test
    void anUpgradedClusterKeepsItsRangeUntilALinkDiscardsTheReservedBlocks() {
        log.submit(new MetadataCommand.CreateCluster("c", MetadataLevel.LINKS - 1)).join();
        log.submit(new MetadataCommand.AllocateProducerIds(1000, false)).join();
        log.submit(new MetadataCommand.RaiseLevel(MetadataLevel.OLDEST)).join();
        ProducerIds ids = new ProducerIds(log);
        assertThat(ids.next().join().producerId()).isEqualTo(1000);
        assertThat(ProducerIdRange.usesSharedIds(log.image())).isTrue();

        log.submit(new MetadataCommand.ChangeLink(new LinkStep.Create(LinkAdmissionTest.LINK)))
                .join();

        assertThat(ids.next().join().producerId()).isGreaterThan(1L << 40);
    }

    private static InMemoryMetadataLog cluster(String id) {
        InMemoryMetadataLog cluster = new InMemoryMetadataLog(_ -> {});
        cluster.submit(new MetadataCommand.CreateCluster(id)).join();
        return cluster;
    }

    private static long firstId(InMemoryMetadataLog cluster) {
        return new ProducerIds(cluster).next().join().producerId();
    }
}
