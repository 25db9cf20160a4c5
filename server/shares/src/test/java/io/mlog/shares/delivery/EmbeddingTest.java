package io.mlog.shares.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Unused;
import io.mlog.services.records.RecordService;
import io.mlog.shares.Steps;
import io.mlog.shares.TestBroker;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.instruction.InvokeInstruction;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import kafka.server.share.OpenSharePartition;
import kafka.server.share.SharePartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.group.GroupConfig;
import org.apache.kafka.coordinator.group.modern.share.ShareGroupConfigProvider;
import org.apache.kafka.server.share.metrics.SharePartitionMetrics;
import org.junit.jupiter.api.Test;

/** Tells when a new version of Kafka breaks what the embedding of its classes relies on. */
class EmbeddingTest {
    private static final String PARTITION = "kafka/server/share/SharePartition";

    /** Shipped only because the compiler needs the class around the listener's interface. */
    private static final String MANAGER = "kafka/server/share/SharePartitionManager";

    private static final String FETCH_UTILS = "kafka/server/share/ShareFetchUtils";
    private static final Pattern TYPE = Pattern.compile("L([^;]+);");

    /** mlog does not use Kafka's fetch lock. */
    private static final Set<String> NEVER_CALLED =
            Set.of("releaseFetchLock", "recordFetchLockRatioMetric");

    private static final Map<String, Optional<ClassModel>> MODELS = new HashMap<>();

    /** Maven keeps the jar that it unpacked beside kafka-clients, in its local repository. */
    @Test
    void theUnpackedClassesAreThoseOfThisVersionOfKafka() throws IOException, URISyntaxException {
        Path clients =
                Path.of(Uuid.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        String version = clients.getName(clients.getNameCount() - 2).toString();
        Path jar =
                clients.resolveSibling(
                        "../../kafka_2.13/%s/kafka_2.13-%1$s.jar".formatted(version));
        Set<String> names = new TreeSet<>(Set.of(MANAGER, FETCH_UTILS));
        used().forEach(model -> names.add(model.thisClass().asInternalName()));
        names.removeIf(name -> !name.startsWith("kafka/"));

        try (ZipFile original = new ZipFile(jar.toFile())) {
            for (String name : names) {
                try (InputStream shipped = getClass().getResourceAsStream("/" + name + ".class")) {
                    assertThat(shipped)
                            .as(
                                    "%s must be Kafka %s's; after a version change run 'mvn clean'",
                                    name, version)
                            .hasBinaryContent(
                                    original.getInputStream(original.getEntry(name + ".class"))
                                            .readAllBytes());
                }
            }
        }
    }

    @Test
    void everythingThatSharePartitionRefersToIsOnTheClassPath() {
        Set<String> missing = new TreeSet<>();
        for (ClassModel model : used()) {
            for (PoolEntry entry : model.constantPool()) {
                if (entry instanceof ClassEntry type) {
                    check(type.asSymbol().descriptorString(), missing);
                } else if (entry instanceof MemberRefEntry member) {
                    check(member.type().stringValue(), missing);
                    String owner = member.owner().asInternalName();
                    if (isKafkas(owner) && !declares(owner, member)) {
                        missing.add(owner + "." + member.name() + " " + member.type());
                    }
                }
            }
        }
        assertThat(missing)
                .as(
                        "Kafka's delivery classes need these; unpack them or add their jar in server/shares/pom.xml")
                .isEmpty();
    }

    @Test
    void sharePartitionManagerIsNeverInitialized() {
        assertThat(calls(MANAGER)).as("SharePartitionManager needs Kafka's Scala broker").isEmpty();
    }

    @Test
    void everyMetricThatKafkaRecordsIsSilenced() {
        assertThat(calls(nameOf(SharePartitionMetrics.class)))
                .as("SilentPartitionMetrics has no fields, so it must override each of these")
                .isNotEmpty()
                .isSubsetOf(methodsOf(SilentPartitionMetrics.class));
    }

    @Test
    void everyConfigThatKafkaReadsComesFromTheMetadata() {
        assertThat(calls(nameOf(ShareGroupConfigProvider.class)))
                .as("GroupSettings has no GroupConfigManager, so it must override each of these")
                .isNotEmpty()
                .isSubsetOf(methodsOf(GroupSettings.class));
    }

    @Test
    void thePrivateMembersThatMlogUsesStillExist() throws ClassNotFoundException {
        assertThat(Class.forName(OpenSharePartition.class.getName()).getSuperclass())
                .isEqualTo(SharePartition.class);
    }

    @Test
    void theDeadLetterConfigsHaveKafkasNames() {
        TestBroker broker = new TestBroker(1);
        broker.configure("g", GroupConfig.ERRORS_DEADLETTERQUEUE_TOPIC_NAME_CONFIG, "dlq.a");
        broker.configure("g", GroupConfig.ERRORS_DEADLETTERQUEUE_COPY_RECORD_ENABLE_CONFIG, true);

        GroupSettings settings =
                new GroupSettings(
                        "g",
                        broker.context(Unused.service(RecordService.class), new Steps()).image());

        assertThat(settings.deadLetterTopic()).contains("dlq.a");
        assertThat(settings.deadLetters().copiesRecords()).isTrue();
    }

    /** SharePartition, and the classes of Kafka's share packages that it reaches. */
    private static List<ClassModel> used() {
        List<String> names = new ArrayList<>(List.of(PARTITION));
        List<ClassModel> models = new ArrayList<>();
        for (int at = 0; at < names.size(); at++) {
            model(names.get(at))
                    .ifPresent(model -> {
                        models.add(model);
                        for (PoolEntry entry : model.constantPool()) {
                            if (entry instanceof MemberRefEntry member) {
                                String name = member.owner().asInternalName();
                                if (isFollowed(name) && !names.contains(name)) {
                                    names.add(name);
                                }
                            }
                        }
                    });
        }
        return models;
    }

    /** Of ShareFetchUtils only one method is used, which the delivery tests run. */
    private static boolean isFollowed(String name) {
        return name.contains("kafka/server/share/")
                && !Set.of(MANAGER, FETCH_UTILS, nameOf(SharePartitionMetrics.class))
                        .contains(name);
    }

    /** The methods of a class that the used classes call, other than its constructors. */
    private static Set<String> calls(String owner) {
        return used().stream()
                .flatMap(model -> model.methods().stream())
                .filter(method -> !NEVER_CALLED.contains(method.methodName().stringValue()))
                .flatMap(method -> method.code().stream())
                .flatMap(code -> code.elementStream())
                .flatMap(each ->
                        each instanceof InvokeInstruction call ? Stream.of(call) : Stream.empty())
                .filter(call ->
                        call.owner().asInternalName().equals(owner)
                                && !call.name().equalsString("<init>"))
                .map(call -> call.name().stringValue() + call.type().stringValue())
                .collect(Collectors.toSet());
    }

    private static List<String> methodsOf(Class<?> type) {
        return model(nameOf(type)).orElseThrow().methods().stream()
                .map(method ->
                        method.methodName().stringValue() + method.methodType().stringValue())
                .toList();
    }

    private static void check(String descriptor, Set<String> missing) {
        Matcher types = TYPE.matcher(descriptor);
        while (types.find()) {
            if (model(types.group(1)).isEmpty()) {
                missing.add(types.group(1));
            }
        }
    }

    private static boolean declares(String owner, MemberRefEntry member) {
        ClassModel model = model(owner).orElse(null);
        if (model == null) {
            return false;
        }
        String wanted = member.name().stringValue() + member.type().stringValue();
        return Stream.concat(
                                model.methods().stream()
                                        .map(each ->
                                                each.methodName().stringValue()
                                                        + each.methodType().stringValue()),
                                model.fields().stream()
                                        .map(each ->
                                                each.fieldName().stringValue()
                                                        + each.fieldType().stringValue()))
                        .anyMatch(wanted::equals)
                || Stream.concat(model.superclass().stream(), model.interfaces().stream())
                        .anyMatch(parent -> declares(parent.asInternalName(), member));
    }

    private static boolean isKafkas(String name) {
        return name.startsWith("kafka/") || name.startsWith("org/apache/kafka/");
    }

    private static String nameOf(Class<?> type) {
        return type.getName().replace('.', '/');
    }

    private static Optional<ClassModel> model(String name) {
        return MODELS.computeIfAbsent(
                name,
                _ -> {
                    try (InputStream in =
                            EmbeddingTest.class
                                    .getClassLoader()
                                    .getResourceAsStream(name + ".class")) {
                        return in == null
                                ? Optional.empty()
                                : Optional.of(ClassFile.of().parse(in.readAllBytes()));
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                });
    }
}
