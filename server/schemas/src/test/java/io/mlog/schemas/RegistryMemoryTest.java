package io.mlog.schemas;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.FakeCaller;
import io.mlog.services.memory.MemoryKind;
import io.mlog.services.schemas.RegistryApi;
import java.util.ArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A registry whose texts, or whose index, exceed its memory. */
@Tag("long")
class RegistryMemoryTest extends RegistryFixture {
    @BeforeEach
    void useAShareOf100Kb() {
        cluster = new SimulatedCluster(2, 1, 2_000_000);
    }

    private static String schema(int id) {
        return json(
                "{'type':'record','name':'R','doc':'%d %s','fields':[]}"
                        .formatted(id, "x".repeat(2000)));
    }

    private void mirror(int first, int last) {
        IntStream.rangeClosed(first, last)
                .forEach(id -> writeSchema("s" + id, 1, id, schema(id), ""));
    }

    private void assertServes(int id) {
        assertThat(ok("GET /schemas/ids/" + id).path("schema").asText()).isEqualTo(schema(id));
    }

    private long usedBytes() {
        return cluster.memory.usedBytes(MemoryKind.SCHEMAS);
    }

    private void restartAfterCompaction() {
        cluster.compact(true);
        cluster.restart(0);
        cluster.restart(1);
    }

    @Test
    void aTextIsFoundAfterTheRecordThatFirstHadItIsCompacted() {
        mirror(1, 200);
        writeSchema("other", 1, 199, schema(199), "");
        ok("GET /subjects");
        broker = 0;
        ok("DELETE /subjects/s200/versions/1");
        deletePermanently("s199");
        cluster.compact(false);
        broker = 1;

        assertServes(199);
        assertServes(200);
        assertServes(200);
        assertThat(cluster.remoteReads).isEqualTo(2);
    }

    @Test
    void aSchemaWhoseRecordWasRemovedLeavesTheIndex() {
        mirror(1, 200);
        ok("GET /subjects");
        cluster.deleteRecordsBefore(150);

        assertFails(50301, "GET /schemas/ids/150");

        assertFails(40403, "GET /schemas/ids/150");
        assertServes(151);
    }

    @Test
    void aReplicaServesTextsWithoutALeaderButNeverAWrongOne() {
        mirror(1, 200);
        broker = 0;
        ok("GET /subjects");
        cluster.leader = -1;
        cluster.log.set(198, new SimulatedCluster.Entry(198, null, cluster.log.getFirst().value()));

        assertServes(200);
        assertFails(50301, "GET /schemas/ids/199");
        assertFails(50301, "GET /schemas/ids/199");
        assertThat(cluster.remoteReads).as("reads that waited for the leader").isEqualTo(1);
    }

    @Test
    void anotherSpellingGetsTheMirroredIdWithoutTimeToParseAllSchemas() {
        mirror(1, 200);
        writeSchema("spaced", 1, 201, V1.replace(",", ", "), "");
        ok("GET /subjects");
        cluster.msPerClockReading = 10;

        assertThat(register("a", V1)).isEqualTo(201);
        assertThat(cluster.remoteReads).isLessThan(20);
    }

    @Test
    void aLookupAmongThousandsOfVersionsDoesNotReadThemAll() {
        writeSchema("a", 1, 1, V1, "");
        IntStream.rangeClosed(2, 2000).forEach(id -> writeSchema("a", id, id, schema(id), ""));

        assertThat(register("a", V1.replace(",", ", "))).isEqualTo(1);
        assertThat(cluster.remoteReads).isLessThan(1010);
    }

    @Test
    void aTransitiveCheckReadsMoreVersionsThanFitIntoMemory() {
        writeSchema("a", 1, 1, V1, "");
        IntStream.rangeClosed(2, 300).forEach(id -> writeSchema("a", id, id, schema(id), ""));
        setLevel("a", "FULL_TRANSITIVE");

        assertThat(assertFails(409, "POST /subjects/a/versions", body(schema(301))))
                .contains("version 1:");
        assertThat(usedBytes()).isLessThanOrEqualTo(cluster.memory.limitBytes(MemoryKind.SCHEMAS));
    }

    @Test
    void beyondTheLimitOnlyRegistrationsAreRejected() {
        mirror(1, 500);

        assertThat(assertFails(42209, "POST /subjects/a/versions", body(V1)))
                .contains("memory limit", "MLOG_HEAP");
        assertServes(500);
        assertThat(register("s499", schema(499))).isEqualTo(499);
        IntStream.rangeClosed(1, 100).forEach(id -> deletePermanently("s" + id));
        assertThat(register("a", V1)).isEqualTo(501);
    }

    @Test
    void aUserWhoFillsTheRegistryLeavesRoomForAnother() {
        mirror(1, 430);
        actAs("ann");
        int id = 431;
        while (call("POST /subjects/s" + id + "/versions", body(schema(id))).status() == 200) {
            assertThat(++id).isLessThan(500);
        }
        assertThat(assertFails(42209, "POST /subjects/more/versions", body(V1)))
                .contains("User:ann has reached its part");
        deletePermanently("s" + (id - 1));
        register("more", V1);

        actAs("bob");
        IntStream.range(600, 610).forEach(each -> register("s" + each, schema(each)));
    }

    @Test
    void aUserWhoseRequestsFillTheQueueLeavesRoomForAnother() {
        actAs("ann");
        RegistryApi.Request request =
                new RegistryApi.Request("GET", "/subjects", "", caller, "127.0.0.1");
        assertThat(
                        Stream.generate(() -> cluster.registry(broker).call(request, false))
                                .limit(100)
                                .toList()
                                .getLast())
                .isDone();

        actAs("bob");
        ok("GET /subjects");
    }

    private void actAs(String user) {
        caller = new FakeCaller("User:" + user, (_, _, _) -> true, new ArrayList<>());
    }

    @Test
    void aFloodIsPartlyIndexedAndTheRestFollowsWhenDeletesMakeRoom() {
        mirror(1, 2000);
        writeSchema(
                "s1", 2, 2001, V1, "", "'references':[{'name':'R','subject':'s2','version':1}]");
        write("{'keytype':'CLEAR_SUBJECT','subject':'s3','magic':0}", "{}");

        assertServes(1000);
        assertThat(usedBytes()).isLessThan(450_000);
        assertThat(assertFails(50001, "GET /schemas/ids/2000")).contains("MLOG_HEAP");
        assertFails(50001, "GET /subjects/s1/versions/latest");
        assertFails(42206, "DELETE /subjects/s2");
        ok("DELETE /subjects/s3");

        IntStream.rangeClosed(4, 500).forEach(id -> deletePermanently("s" + id));
        assertServes(2000);
        cluster.restart(1);
        assertServes(2000);
        assertServes(3);
        assertThat(ok("GET /subjects")).hasSize(1502);
        assertGives("GET /subjects/s1/versions", "[1,2]");
        assertThat(cluster.registry(0).lostIds()).isEmpty();
    }

    @Test
    void aSubjectWithMoreTombstonesThanFitIntoABatchIsDeletedAndLeavesNothing() {
        cluster.maxBatchBytes = 1 << 20;
        String subject = "s".repeat(1000);
        IntStream.rangeClosed(1, 800)
                .forEach(id -> writeSchema(subject, id, id, V1, ",'seq':" + id));
        ok("DELETE /subjects/" + subject);

        assertThat(ok("DELETE /subjects/" + subject + "?permanent=true")).hasSize(800);

        assertThat(usedBytes()).as("one ID mark").isBetween(100L, 120L);
        restartAfterCompaction();
        assertGives("GET /subjects?deleted=true", "[]");
    }

    @Test
    void thousandsOfEmptyContextsTakeBoundedMemoryAndReuseNoId() {
        cluster = new SimulatedCluster(2, 1, 10 << 20);
        IntStream.rangeClosed(1, 5000)
                .forEach(i ->
                        write(
                                "{'keytype':'NOOP','subject':':.c%d:__mlog_highest_id','magic':0}"
                                        .formatted(i),
                                "{'highestId':" + i + "}"));

        assertThat(register(":.c7:a", V1)).isGreaterThan(7);
        assertThat(register(":.c5000:a", V1)).isEqualTo(5001);
        assertThat(usedBytes()).isLessThan(300_000);
    }
}
