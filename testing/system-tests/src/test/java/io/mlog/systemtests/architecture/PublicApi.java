package io.mlog.systemtests.architecture;

import io.mlog.model.ErrorCode;
import io.mlog.model.FindingCause;
import io.mlog.protocol.RpcRequest;
import io.mlog.protocol.RpcResponse;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What programs of others can use of our classes, as lines of text. Each line tells one thing that
 * such a program may rely on, so whatever breaks one takes a line away or changes it, and whatever
 * is added only adds lines:
 *
 * <pre>
 * TYPE
 * TYPE is SUPERTYPE
 * TYPE can be extended with ABSTRACT METHODS
 * TYPE has the components (COMPONENTS)
 * TYPE is one of {CONSTANTS OR SUBTYPES}
 * TYPE: MEMBER
 * </pre>
 *
 * <p>A member counts for each type that has it, declared or inherited: it may move to a supertype.
 * Record patterns rely on all components of a record, and exhaustive switches on all alternatives
 * of an enum or sealed type, so these are each in one line.
 */
final class PublicApi {
    private static final String OURS = "io.mlog.";

    /** Public only because the project's own modules share them. */
    private static final Pattern INTERNAL =
            Pattern.compile(
                    """
                    io\\.mlog\\.(client\\.(Replay|TopicRates)
                    | model\\.(InternalTopic|ReplayGroups)
                    | protocol\\.(oauth\\..*|ForwardGroups|ForwardSchemaChange)
                    | protocol\\.(text\\..*|JsonErrors|JsonTree|RecordField)
                    | protocol\\.(AcceptCorruption|DescribeClock|ReadReplica)
                    | protocol\\.(ChangeKeptFiles|ReadKeptFiles|SurveyKeptFiles)
                    | protocol\\.(ReportSlowDisk|ScrubReplicas)
                    | protocol\\.tls\\.(Pem|WrongPasswordException))(\\$.*)?
                    """,
                    Pattern.COMMENTS);

    /** The same for single members, by their lines. */
    private static final Pattern INTERNAL_MEMBERS =
            Pattern.compile(
                    """
                    \\.(AdminClient:.*\\sconnect\\(.*IntConsumer
                    | ClientSettings:.*\\s(ofLinkProperties|withTokens)\\(
                    | Login:.*\\sonBehalfOf\\(.*List
                    | Finding:.*\\swithPartitions\\(
                    | InternalTopics:.*\\sstoresClusterState\\(
                    | LagEstimate:.*\\smostSuspiciousFirst\\(
                    | RecordFilter:.*\\sdecoded\\(.*Function
                    | RecordLine:.*\\s(readFromAnyTool|OUTPUT_FIELDS))
                    """,
                    Pattern.COMMENTS);

    /** The manual tells users that these grow, and that a switch needs a default branch. */
    static final Set<Class<?>> OPEN_SETS =
            Set.of(ErrorCode.class, FindingCause.class, RpcRequest.class, RpcResponse.class);

    private final SortedSet<String> lines = new TreeSet<>();

    private PublicApi() {}

    /** The lines of all classes in the folder, which the loader must be able to load. */
    static SortedSet<String> in(Path folder, ClassLoader loader)
            throws IOException, ClassNotFoundException {
        PublicApi api = new PublicApi();
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.filter(PublicApi::isType).toList()) {
                String name = folder.relativize(file).toString().replace('/', '.');
                api.add(Class.forName(name.substring(0, name.length() - 6), false, loader));
            }
        }
        api.lines.removeIf(INTERNAL_MEMBERS.asPredicate());
        return api.lines;
    }

    private static boolean isType(Path file) {
        return file.toString().endsWith(".class") && !file.endsWith("package-info.class");
    }

    /** The lines of one type. */
    static SortedSet<String> of(Class<?> type) {
        PublicApi api = new PublicApi();
        api.add(type);
        return api.lines;
    }

    private void add(Class<?> type) {
        if (!isReachable(type) || INTERNAL.matcher(type.getName()).matches()) {
            return;
        }
        lines.add(type.getName());
        addSupertypes(type, type);
        if (canBeExtended(type)) {
            lines.add(type.getName() + " can be extended with " + abstractMethods(type));
        }
        if (type.isRecord()) {
            lines.add(type.getName() + " has the components " + components(type));
        }
        if ((type.isEnum() || type.isSealed()) && !OPEN_SETS.contains(type)) {
            lines.add(type.getName() + " is one of " + alternatives(type));
        }
        Stream.of(type.getFields()).filter(PublicApi::isOurs).forEach(field -> add(type, field));
        Stream.of(type.getMethods())
                .filter(PublicApi::isOurs)
                .filter(method -> !method.isSynthetic() && !isOfEveryObject(method))
                .forEach(method -> add(type, method));
        if (!Modifier.isAbstract(type.getModifiers())) {
            Stream.of(type.getConstructors()).forEach(constructor -> add(type, constructor));
        }
    }

    private static String components(Class<?> type) {
        return Stream.of(type.getRecordComponents())
                .map(part -> part.getGenericType().getTypeName() + " " + part.getName())
                .collect(Collectors.joining(", ", "(", ")"));
    }

    private static String alternatives(Class<?> type) {
        Stream<String> names =
                type.isEnum()
                        ? Stream.of(type.getFields())
                                .filter(Field::isEnumConstant)
                                .map(Field::getName)
                        : Stream.of(type.getPermittedSubclasses()).map(Class::getName);
        return names.sorted().collect(Collectors.joining(", ", "{", "}"));
    }

    private static boolean isReachable(Class<?> type) {
        for (@Nullable Class<?> outer = type; outer != null; outer = outer.getEnclosingClass()) {
            if (!Modifier.isPublic(outer.getModifiers())) {
                return false;
            }
        }
        return true;
    }

    private void addSupertypes(Class<?> type, Class<?> from) {
        Stream.concat(Stream.ofNullable(from.getSuperclass()), Stream.of(from.getInterfaces()))
                .filter(parent -> parent != Object.class)
                .forEach(parent -> {
                    if (isReachable(parent)) {
                        lines.add(type.getName() + " is " + parent.getName());
                    }
                    if (isOurs(parent)) {
                        addSupertypes(type, parent);
                    }
                });
    }

    private static boolean canBeExtended(Class<?> type) {
        return !Modifier.isFinal(type.getModifiers())
                && !type.isSealed()
                && (type.isInterface() || type.getConstructors().length > 0);
    }

    /** What others must write; of an annotation, the elements without a default. */
    private static String abstractMethods(Class<?> type) {
        return Stream.of(type.getMethods())
                .filter(method -> Modifier.isAbstract(method.getModifiers()))
                .filter(method -> isOurs(method) && method.getDefaultValue() == null)
                .map(method -> method.getName() + parameters(method))
                .sorted()
                .collect(Collectors.joining(", ", "{", "}"));
    }

    private static boolean isOurs(Member member) {
        return isOurs(member.getDeclaringClass());
    }

    private static boolean isOurs(Class<?> type) {
        return type.getName().startsWith(OURS);
    }

    private static boolean isOfEveryObject(Method method) {
        return Stream.of(Object.class.getMethods())
                .anyMatch(general ->
                        general.getName().equals(method.getName())
                                && Arrays.equals(
                                        general.getParameterTypes(), method.getParameterTypes()));
    }

    private void add(Class<?> type, Field field) {
        add(type, field, field.getGenericType().getTypeName() + " " + field.getName());
    }

    private void add(Class<?> type, Method method) {
        String returned = method.getGenericReturnType().getTypeName();
        add(type, method, returned + " " + method.getName() + parameters(method) + thrown(method));
    }

    private void add(Class<?> type, Constructor<?> constructor) {
        add(type, constructor, "new" + parameters(constructor) + thrown(constructor));
    }

    private void add(Class<?> type, Member member, String text) {
        String kind = Modifier.isStatic(member.getModifiers()) ? "static " : "";
        lines.add(type.getName() + ": " + kind + text);
    }

    private static String parameters(Executable member) {
        String all =
                Stream.of(member.getGenericParameterTypes())
                        .map(Type::getTypeName)
                        .collect(Collectors.joining(", ", "(", ")"));
        return member.isVarArgs() ? all.replaceFirst("\\[]\\)$", "...)") : all;
    }

    /** Checked exceptions only: the others make nobody's program wrong. */
    private static String thrown(Executable member) {
        return Stream.of(member.getExceptionTypes())
                .filter(type -> !RuntimeException.class.isAssignableFrom(type))
                .map(type -> " throws " + type.getName())
                .sorted()
                .collect(Collectors.joining());
    }
}
