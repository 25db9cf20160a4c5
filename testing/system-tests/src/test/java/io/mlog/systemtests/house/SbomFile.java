package io.mlog.systemtests.house;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A CycloneDX bill of materials that is valid according to the official schema. */
record SbomFile(JsonNode document) {
    private static final String SCHEMAS = "http://cyclonedx.org/schema/";
    private static final Schema SCHEMA =
            SchemaRegistry.withDefaultDialect(
                            SpecificationVersion.DRAFT_7,
                            registry ->
                                    registry.schemaIdResolvers(
                                            ids -> ids.mapPrefix(SCHEMAS, "classpath:")))
                    .getSchema(SchemaLocation.of(SCHEMAS + "bom-1.6.schema.json"));

    static SbomFile read(Path file) throws IOException {
        JsonNode document = new ObjectMapper().readTree(file.toFile());
        assertThat(SCHEMA.validate(document)).as("schema violations in %s", file).isEmpty();
        List<String> references = document.findValuesAsText("bom-ref");
        assertThat(references)
                .doesNotHaveDuplicates()
                .containsAll(document.findValuesAsText("ref"));
        for (JsonNode targets : document.findValues("dependsOn")) {
            assertThat(targets).allMatch(target -> references.contains(target.asText()));
        }
        assertThat(document.get("components")).allMatch(component -> component.has("licenses"));
        assertThat(document.toString())
                .doesNotContain("file:", ".m2", "repository_url", file.getParent().toString());
        return new SbomFile(document);
    }

    static String sha256(Path file) throws Exception {
        return HexFormat.of()
                .formatHex(MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(file)));
    }

    String packageSha256() {
        return document.at("/metadata/component/hashes/0/content").asText();
    }

    /** Includes the libraries inside jars. */
    List<String> packageUrls() {
        return document.get("components").findValuesAsText("purl");
    }

    /** The hash of a directory is the empty string. */
    Map<String, String> sha256ByLocation() {
        Map<String, String> hashes = new TreeMap<>();
        for (JsonNode component : document.get("components")) {
            assertThat(component.findValuesAsText("location")).isNotEmpty();
            for (String location : component.findValuesAsText("location")) {
                hashes.put(location, component.at("/hashes/0/content").asText());
            }
        }
        return hashes;
    }
}
