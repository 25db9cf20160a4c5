package io.mlog.cli.schema;

import io.mlog.cli.terminal.ConfirmedCommand;
import io.mlog.cli.terminal.Printable;
import io.mlog.console.registry.NumberOrLatest;
import io.mlog.console.registry.Registry;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Deletes a subject or one of its versions. */
@Command(
        name = "delete",
        description = {
            "Delete a subject, or one of its versions.",
            "By default this is a soft delete: the versions are hidden, but records that use"
                    + " their schema IDs can still be decoded."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  mlog schema delete orders-value --version 3",
            "  mlog schema delete orders-value --permanent --if-exists"
        })
final class DeleteSchemaCommand extends ConfirmedCommand {
    @Mixin HelpOption help = new HelpOption();

    @Parameters(paramLabel = "SUBJECT", description = SchemaCommand.SUBJECT)
    private String subject = "";

    @Option(
            names = "--version",
            paramLabel = "N|latest",
            converter = NumberOrLatestWord.class,
            description = "Delete only this version (default: all versions).")
    private Optional<NumberOrLatest> version = Optional.empty();

    @Option(
            names = "--permanent",
            description =
                    "Hard delete, also after a soft delete. Records with a schema that no other"
                            + " version uses can no longer be decoded. This cannot be undone.")
    private boolean permanent;

    @Option(
            names = "--if-exists",
            description = "Succeed if the subject or version does not exist.")
    private boolean ifExists;

    @Override
    protected int run() {
        Registry registry = new Registry(admin().schemas());
        confirmation
                .about()
                .object(
                        "subject " + subject,
                        () -> registry.version(subject, version.orElse(NumberOrLatest.LATEST)));
        if (!confirmIfInteractive(
                "This %sdeletes %s of subject %s."
                        .formatted(
                                permanent ? "permanently " : "soft-",
                                version.map(one -> "version " + one).orElse("all versions"),
                                subject))) {
            return 1;
        }
        List<Integer> deleted = delete(registry);
        String name = Printable.of(subject);
        String sentence =
                deleted.isEmpty()
                        ? name
                                + version.map(one -> " version " + one).orElse("")
                                + " does not exist"
                        : "%sdeleted %s version%s %s"
                                .formatted(
                                        permanent ? "permanently " : "soft-",
                                        name,
                                        deleted.size() == 1 ? "" : "s",
                                        deleted.stream()
                                                .map(Object::toString)
                                                .collect(Collectors.joining(", ")));
        output.tell(
                sentence,
                "subject",
                subject,
                "deleted",
                !deleted.isEmpty(),
                "versions",
                deleted,
                "permanent",
                permanent);
        return 0;
    }

    private List<Integer> delete(Registry registry) {
        try {
            return version.map(one -> List.of(registry.delete(subject, one, permanent)))
                    .orElseGet(() -> registry.delete(subject, permanent));
        } catch (MlogException e) {
            if (ifExists && e.code() == ErrorCode.RESOURCE_NOT_FOUND) {
                return List.of();
            }
            throw e;
        }
    }
}
