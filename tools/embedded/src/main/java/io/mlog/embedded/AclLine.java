package io.mlog.embedded;

import io.mlog.model.Acl;
import io.mlog.model.Operation;
import io.mlog.model.Principals;
import io.mlog.model.ResourceType;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** ACLs as a test writes them, such as {@code allow alice read,write topic team-a.*}. */
final class AclLine {
    private static final Pattern FORM =
            Pattern.compile(
                    "(allow|deny) +(?:User:)?(\\S+) +(\\S+) +(?:cluster|(topic|group|transactional-id) +(\\S+))");

    private AclLine() {}

    /** A rule for each operation; an {@link IllegalArgumentException} tells the form. */
    static List<Acl> parse(String line) {
        Matcher words = FORM.matcher(line.strip());
        if (!words.matches()) {
            throw new IllegalArgumentException(
                    "invalid ACL '%s': expected allow or deny, a user, a list of operations, and then topic NAME, group NAME, transactional-id NAME or cluster"
                            .formatted(line));
        }
        ResourceType type =
                words.group(4) == null
                        ? ResourceType.CLUSTER
                        : ResourceType.valueOf(constant(words.group(4)));
        String pattern = Objects.requireNonNullElse(words.group(5), ResourceType.CLUSTER_NAME);
        boolean prefixed = pattern.length() > 1 && pattern.endsWith("*");
        String name = prefixed ? pattern.substring(0, pattern.length() - 1) : pattern;
        return Stream.of(words.group(3).split(",", -1))
                .map(AclLine::operation)
                .map(operation ->
                        new Acl(
                                type,
                                name,
                                prefixed,
                                Principals.ofUser(words.group(2)),
                                Acl.ANY,
                                operation,
                                words.group(1).equals("allow")))
                .toList();
    }

    private static Operation operation(String word) {
        return Stream.of(Operation.values())
                .filter(each -> each.name().equals(constant(word)))
                .findAny()
                .orElseThrow(() ->
                        new IllegalArgumentException(
                                "unknown ACL operation '%s': use one of %s"
                                        .formatted(word, List.of(Operation.values()))));
    }

    private static String constant(String word) {
        return word.toUpperCase(Locale.ROOT).replace('-', '_');
    }
}
