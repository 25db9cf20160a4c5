package io.mlog.cli.apply;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Present;
import org.snakeyaml.engine.v2.api.lowlevel.Serialize;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.schema.FailsafeSchema;

/**
 * Writes maps, lists and scalars as YAML. Text that any YAML tool could read as another type is
 * quoted.
 */
final class YamlWriter {
    private static final Pattern PLAIN =
            Pattern.compile(
                    "(?i)(?!(y|n|yes|no|on|off|true|false|null)$)[a-z_][a-z0-9_.,:=/-]*|[1-9][0-9]*(ms|[smhd]|[kmgt]i?b)");

    private YamlWriter() {}

    /** Without {@code unicode}, characters beyond ASCII are written as escapes. */
    static String write(Map<String, ?> document, boolean unicode) {
        DumpSettings settings =
                DumpSettings.builder()
                        .setSchema(new FailsafeSchema())
                        .setIndicatorIndent(2)
                        .setIndentWithIndicator(true)
                        .setUseUnicodeEncoding(unicode)
                        .setSplitLines(false)
                        .setMaxSimpleKeyLength(512)
                        .build();
        return new Present(settings)
                .emitToString(new Serialize(settings).serializeOne(node(document)).iterator());
    }

    private static Node node(Object value) {
        return switch (value) {
            case Map<?, ?> map ->
                    new MappingNode(
                            Tag.MAP,
                            map.entrySet().stream()
                                    .map(each ->
                                            new NodeTuple(
                                                    node(each.getKey()), node(each.getValue())))
                                    .toList(),
                            FlowStyle.BLOCK);
            case List<?> list ->
                    new SequenceNode(
                            Tag.SEQ,
                            list.stream().map(YamlWriter::node).toList(),
                            list.stream().anyMatch(Map.class::isInstance)
                                    ? FlowStyle.BLOCK
                                    : FlowStyle.FLOW);
            case String text when !PLAIN.matcher(text).matches() ->
                    new ScalarNode(Tag.STR, text, style(text));
            default -> new ScalarNode(Tag.STR, value.toString(), ScalarStyle.PLAIN);
        };
    }

    private static ScalarStyle style(String text) {
        if (text.chars().anyMatch(each -> each != '\n' && Character.isISOControl(each))) {
            return ScalarStyle.DOUBLE_QUOTED;
        }
        if (text.contains("\n")) {
            return ScalarStyle.LITERAL;
        }
        return text.contains("\"") ? ScalarStyle.SINGLE_QUOTED : ScalarStyle.DOUBLE_QUOTED;
    }
}
