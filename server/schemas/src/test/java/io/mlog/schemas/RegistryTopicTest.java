package io.mlog.schemas;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.schemas.log.RegistryLog;
import io.mlog.services.memory.MemoryKind;
import io.mlog.services.schemas.RegistryApi;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The records of the registry's topic, and what happens when it is mirrored, compacted or
 * unavailable.
 */
class RegistryTopicTest extends RegistryFixture {
    private List<String> records() {
        return cluster.log.stream()
                .map(each ->
                        Objects.requireNonNull(each.key()).utf8()
                                + " "
                                + (each.value() == null ? null : each.value().utf8()))
                .map(text -> text.replace('"', '\''))
                .toList();
    }

    @Test
    void recordsHaveConfluentsFormat() {
        register("a", "\"int\"");
        setLevel("", "FULL");
        setMode("a", "READWRITE");
        ok("DELETE /subjects/a");
        ok("DELETE /subjects/a?permanent=true");

        assertThat(records())
                .containsExactly(
                        "{'keytype':'SCHEMA','subject':'a','version':1,'magic':1} {'subject':'a','version':1,'id':1,'schema':'\\'int\\'','deleted':false}",
                        "{'keytype':'CONFIG','magic':0} {'compatibilityLevel':'FULL'}",
                        "{'keytype':'MODE','subject':'a','magic':0} {'subject':'a','mode':'READWRITE'}",
                        "{'keytype':'DELETE_SUBJECT','subject':'a','magic':0} {'subject':'a','version':1}",
                        "{'keytype':'MODE','subject':'a','magic':0} null",
                        "{'keytype':'NOOP','subject':'__mlog_highest_id','magic':0} {'highestId':1}",
                        "{'keytype':'SCHEMA','subject':'a','version':1,'magic':1} null");
    }

    @Test
    void aMirroredTopicKeepsIdsGuidsAndLookups() {
        String spaced = V1.replace(",", ", ");
        write("{'keytype':'NOOP','magic':0}", null);
        write(
                "{'keytype':'CONTEXT','tenant':'default','context':'.x','magic':0}",
                "{'context':'.x'}");
        write("{'keytype':'ASSOC','resourceId':'1','magic':0}", "{}");
        write(
                "{'keytype':'CONFIG','subject':null,'magic':0}",
                "{'subject':null,'compatibilityLevel':'FULL'}");
        write(
                "{'keytype':'MODE','subject':'frozen','magic':0}",
                "{'subject':'frozen','mode':'READONLY'}");
        writeSchema("a", 4, 21, spaced, "", "'md5':'AAECAwQFBgcICQoLDA0ODw=='", "'deleted':false");
        writeSchema("hidden", 1, 22, V2, "");
        write(
                "{'keytype':'DELETE_SUBJECT','subject':'hidden','magic':0}",
                "{'subject':'hidden','version':1}");
        writeSchema("cleared", 1, 23, WITH_EMAIL, "", "'deleted':true");
        write("{'keytype':'CLEAR_SUBJECT','subject':'cleared','magic':0}", "{'subject':'cleared'}");

        assertGives("GET /subjects?deleted=true", "['a','hidden']");
        assertGives("GET /subjects", "['a']");
        assertGives("GET /config", "{'compatibilityLevel':'FULL'}");
        assertGives("GET /mode/frozen", "{'mode':'READONLY'}");
        assertThat(
                        ok("GET /schemas/guids/00010203-0405-0607-0809-0a0b0c0d0e0f")
                                .path("schema")
                                .asText())
                .isEqualTo(spaced);
        assertThat(ok("POST /subjects/a", body(V1)).path("version").asInt()).isEqualTo(4);
        assertThat(register("b", V1)).isEqualTo(21);
        assertThat(ok("GET /subjects/b/versions/1").path("guid").asText())
                .isEqualTo("00010203-0405-0607-0809-0a0b0c0d0e0f");
        assertThat(register("c", "\"int\"")).isEqualTo(24);
    }

    @Test
    void unreadableRecordsAreSkippedAndInvalidSchemasAreStillServed() {
        cluster.write(null, "{}");
        cluster.write("not JSON", "{}");
        write("{'keytype':'SCHEMA','subject':'a','version':1,'magic':1}", "[".repeat(100_000));
        write("{'keytype':'SCHEMA','subject':'a','version':2,'magic':1}", "{'id':8}");
        writeSchema("broken", 1, 3, "{", "");
        writeSchema("a", 3, 4, V1, "");

        assertGives("GET /subjects/a/versions", "[3]");
        assertThat(ok("GET /schemas/ids/3?format=pretty").path("schema").asText()).isEqualTo("{");
        assertThat(assertFails(409, "POST /subjects/broken/versions", body(V1)))
                .contains("Version 1 cannot be compared");
        assertThat(register("a", V2)).isEqualTo(9);
    }

    @Test
    void aHardDeleteSurvivesCompactionWhateverTheKeysSpelling() {
        writeSchema("a", 1, 5, V1, ",'seq':0,'node':1");
        writeSchema("a", 1, 5, V1, ",'seq':1,'node':2");
        ok("DELETE /subjects/a/versions/1");
        ok("DELETE /subjects/a/versions/1?permanent=true");

        cluster.compact(true);
        cluster.restart(0);
        cluster.restart(1);

        assertGives("GET /subjects?deleted=true", "[]");
        assertThat(register("a", V2)).isEqualTo(6);
    }

    @Test
    void aSubjectThatIsRegisteredAgainAfterItsDeletionSurvivesCompaction() {
        register("a", V1);
        register("a", V2);
        ok("DELETE /subjects/a");
        ok("DELETE /subjects/a?permanent=true");
        register("a", WITH_EMAIL);

        cluster.compact(true);
        cluster.restart(1);

        assertGives("GET /subjects/a/versions", "[1]");
    }

    @Test
    void knownSchemasAreServedWithoutALeaderAndUnknownOnesAreNotDenied() {
        register("a", V1);
        cluster.leader = -1;

        assertThat(ok("GET /schemas/ids/1").path("schema").asText()).isEqualTo(V1);
        assertThat(register("a", V1)).isEqualTo(1);
        assertThat(assertFails(50301, "GET /schemas/ids/2")).contains("mlog why topic _schemas");
        assertFails(50301, "GET /subjects/a/versions/latest");
        assertFails(50301, "POST /subjects/a/versions", body(V2));
    }

    @Test
    void theIdOfAnUncommittedRecordIsNotGivenOutAgain() {
        writeSchema("a", 1, 1, V1, "");
        cluster.commitLastRecordAfter(1000);

        assertThat(register("b", V2)).isEqualTo(2);
    }

    @Test
    void aChangeWaitsForTheNextLeader() {
        register("a", V1);
        cluster.leader = -1;
        cluster.after(3000, () -> cluster.elect(1));

        assertThat(register("a", V2)).isEqualTo(2);
    }

    @Test
    void aDeleteWithAnUnknownOutcomeIsNotRepeated() {
        register("a", V1);
        register("a", V2);
        cluster.maxDelayMs = 10;
        int records = cluster.log.size();
        CompletableFuture<RegistryApi.Response> response =
                cluster.registry(1)
                        .call(
                                new RegistryApi.Request(
                                        "DELETE",
                                        "/subjects/a/versions/latest",
                                        "",
                                        caller,
                                        "127.0.0.1"),
                                false);
        while (cluster.log.size() == records) {
            cluster.run(1);
        }
        cluster.lossRate = 1;
        cluster.run(RegistryLog.FORWARD_TIMEOUT_MS);
        cluster.lossRate = 0;

        assertThat(cluster.await(response).body()).contains("50002", "may still take effect");
        assertGives("GET /subjects/a/versions", "[1]");
    }

    @Test
    void nothingIsWrittenWhileAnotherRegistryRuns() {
        writeSchema("a", 1, 5, V1, "");
        cluster.otherWriter = true;

        assertThat(register("a", V1)).isEqualTo(5);
        assertFails(42205, "POST /subjects/a/versions", body(V2));
        assertThat(cluster.log).hasSize(1);
    }

    @Test
    void aTopicThatIsReplacedOrTruncatedIsReadAgain() {
        register("a", V1);
        cluster.deleteTopic();
        writeSchema("b", 1, 5, V1, "");
        writeSchema("c", 1, 6, V2, "");
        assertGives("GET /subjects", "['b','c']");

        cluster.deleteRecordsBefore(1);
        cluster.restart(1);
        assertGives("GET /subjects", "['c']");
    }

    @Test
    void aBrokerThatWasIsolatedForHoursMissesNoCompactedDelete() {
        register("a", V1);
        broker = 0;
        ok("DELETE /subjects/a");
        ok("DELETE /subjects/a?permanent=true");
        cluster.leader = -1;
        cluster.run(2 * 3_600_000);
        cluster.compact(true);
        cluster.leader = 0;
        broker = 1;

        assertGives("GET /subjects?deleted=true", "[]");
    }

    @Test
    void textsThatExceedTheMemoryAreServed() {
        cluster = new SimulatedCluster(2, 1, 10 << 20);
        IntStream.rangeClosed(1, 100)
                .forEach(i -> writeSchema("s" + i, 1, i, "x".repeat(50_000), ""));

        assertThat(ok("GET /subjects")).hasSize(100);
        assertThat(cluster.memory.usedBytes(MemoryKind.SCHEMAS))
                .isLessThan(cluster.memory.shareBytes(MemoryKind.SCHEMAS) + 60_000);
        assertThat(ok("GET /schemas?offset=30").findValuesAsText("schema"))
                .hasSize(70)
                .containsOnly("x".repeat(50_000));
        assertFails(42209, "GET /schemas");
        assertThat(cluster.memory.usedBytes(MemoryKind.SCHEMAS))
                .isLessThanOrEqualTo(cluster.memory.limitBytes(MemoryKind.SCHEMAS));
    }

    @Test
    void tooManyWaitingRequestsAreRejectedAtOnce() {
        RegistryApi.Request large =
                new RegistryApi.Request(
                        "POST",
                        "/subjects/a/versions",
                        body(" ".repeat(1_000_000) + V1),
                        caller,
                        "127.0.0.1");
        List<CompletableFuture<RegistryApi.Response>> responses =
                Stream.generate(() -> cluster.registry(0).call(large, false)).limit(4).toList();

        assertThat(responses.getLast()).isDone();
        assertThat(responses.stream().map(each -> cluster.await(each).status()))
                .containsExactly(200, 200, 503, 503);
    }

    @Test
    void aQuotaDelaysTheRequest() {
        cluster.quotaDelayMs = 700;

        ok("GET /subjects");

        assertThat(cluster.nowMs()).isEqualTo(700);
    }

    @Test
    void noContextReusesAnIdAfterTheTopicIsLost() {
        register("a", V1);
        register("a", V2);
        register(":.staging:a", V1);

        cluster.deleteTopic();
        cluster.restart(0);
        cluster.restart(1);

        assertThat(register("b", WITH_EMAIL)).isEqualTo(3);
        assertThat(register(":.staging:b", WITH_EMAIL)).isEqualTo(2);
        assertThat(register(":.new:b", WITH_EMAIL)).isEqualTo(1);
    }

    @Test
    void anIdOfAnotherWriterIsNotReusedButCanBeImportedAgain() {
        writeSchema("a", 1, 5, V1, "");
        ok("GET /subjects");

        cluster.deleteTopic();

        assertThat(register("b", WITH_EMAIL)).isEqualTo(6);
        setMode("a", "IMPORT");
        assertThat(register("a", V1, "'id':5")).isEqualTo(5);
    }

    @Test
    void aLossIsReportedAcrossRegistrationsAndRestartsUntilItIsImportedOrAccepted() {
        register("a", V1);
        register(":.staging:a", V1);
        assertThat(lostAfterRestart()).isEmpty();

        cluster.deleteTopic();
        register("b", WITH_EMAIL);
        assertThat(lostAfterRestart()).isEqualTo(Map.of(".", 1, ".staging", 1));

        setMode("a", "IMPORT");
        register("a", V1, "'id':1");
        assertThat(lostAfterRestart()).containsOnlyKeys(".staging");

        ok("DELETE /schemas/lost");
        assertThat(lostAfterRestart()).isEmpty();
    }

    @Test
    void aPermanentlyDeletedSchemaIsNotLost() {
        register("a", V1);
        ok("DELETE /subjects/a");
        ok("DELETE /subjects/a?permanent=true");

        assertThat(lostAfterRestart()).isEmpty();
    }

    private Map<String, Integer> lostAfterRestart() {
        cluster.run(20_000);
        cluster.compact(true);
        cluster.restart(0);
        cluster.await(cluster.registry(0).load());
        return cluster.registry(0).lostIds();
    }
}
