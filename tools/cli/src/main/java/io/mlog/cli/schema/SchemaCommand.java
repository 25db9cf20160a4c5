package io.mlog.cli.schema;

import io.mlog.cli.terminal.CommandTree;
import picocli.CommandLine.Command;

/** The group of commands about the schema registry. */
@Command(
        name = "schema",
        description = "Manage the schemas in the schema registry.",
        mixinStandardHelpOptions = true)
public final class SchemaCommand {
    /** The help text of the argument that most subcommands have. */
    static final String SUBJECT = "Name of the subject, usually TOPIC-value or TOPIC-key.";

    private SchemaCommand() {}

    /** This command and those below it. */
    public static CommandTree tree() {
        return CommandTree.of(
                SchemaCommand.class,
                CommandTree.of(ListSchemasCommand.class),
                CommandTree.of(ShowSchemaCommand.class),
                CommandTree.of(RegisterSchemaCommand.class),
                CommandTree.of(CheckSchemaCommand.class),
                CommandTree.of(DiffSchemaCommand.class),
                CommandTree.of(CompatibilityCommand.class),
                CommandTree.of(DeleteSchemaCommand.class),
                CommandTree.of(AcceptLossCommand.class));
    }
}
