package io.mlog.links.sync;

import io.mlog.config.TokenConfig;
import io.mlog.core.access.AccessEdit;
import io.mlog.core.access.UserGroups;
import io.mlog.core.links.AccessCopy;
import io.mlog.core.metadata.command.LinkStep;
import io.mlog.core.metadata.image.Link;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLimits;
import io.mlog.features.FeatureContext;
import io.mlog.links.LinkSteps;
import io.mlog.links.LinkTask;
import io.mlog.links.source.Source;
import io.mlog.links.source.Sources;
import io.mlog.model.FindingCause;
import io.mlog.model.Principals;
import io.mlog.services.cluster.FindingReport;
import io.mlog.services.security.Caller;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/** Copies ACLs and quotas, as {@link AccessCopy} decides. Runs on the controller. Thread-safe. */
public final class AccessSync implements LinkTask {
    private final FeatureContext context;
    private final Sources sources;

    /** By link, a sentence about the entries that mlog cannot store. */
    private final Map<String, Omission> omissions = new ConcurrentHashMap<>();

    private record Omission(String sentence, boolean ofDenial) {}

    public AccessSync(FeatureContext context, Sources sources) {
        this.context = context;
        this.sources = sources;
    }

    /** Sentences about the source's ACLs and quotas that would not be copied. Blocks. */
    public static List<String> notCopied(Source source) {
        // The check of the link has its own warning about groups.
        SourceAccess access = new SourceAccess(source, true);
        access.acls();
        access.quotas();
        return access.unsupported();
    }

    @Override
    public void run(Link link) {
        if (link.paused() || !AccessCopy.continues(context.log().image(), link.name())) {
            omissions.remove(link.name());
        } else {
            copy(link);
        }
    }

    /** Copies once, even if no topic follows the source. Blocks. */
    public void copy(Link link) {
        String name = link.name();
        MetadataImage before = context.log().image();
        Source source = sources.of(link);
        source.checkClusterId();
        SourceAccess access =
                new SourceAccess(
                        source,
                        context.config()
                                .security()
                                .oauth()
                                .filter(TokenConfig::hasGroups)
                                .isPresent());
        access.acls()
                .ifPresent(acls -> {
                    // A cutover may have set or lifted its fence during the read.
                    MetadataImage image = context.log().image();
                    apply(
                            name,
                            AccessCopy.acls(
                                    acls,
                                    image.access().acls(),
                                    image.links().copiedBy(name).acls(),
                                    acl ->
                                            AccessCopy.follows(before, name, acl)
                                                    && AccessCopy.follows(image, name, acl)));
                });
        access.quotas()
                .ifPresent(quotas -> {
                    MetadataImage image = context.log().image();
                    apply(
                            name,
                            AccessCopy.quotas(
                                    quotas, image.access(), image.links().copiedBy(name)));
                });
        List<String> unsupported = access.unsupported();
        omissions.compute(
                name,
                (_, _) ->
                        unsupported.isEmpty()
                                ? null
                                : new Omission(
                                        "Link %s omits %d of the source's ACLs and quotas. %s"
                                                .formatted(
                                                        name,
                                                        unsupported.size(),
                                                        unsupported.getFirst()),
                                        access.omitsDenial()));
    }

    private void apply(String link, List<AccessEdit> edits) {
        Caller broker = context.callers().caller(UserGroups.of(Principals.NODE), "127.0.0.1");
        for (int from = 0; from < edits.size(); from += MetadataLimits.CHANGES_AT_ONCE) {
            List<AccessEdit> some =
                    edits.subList(
                            from, Math.min(edits.size(), from + MetadataLimits.CHANGES_AT_ONCE));
            LinkSteps.commit(context.log(), List.of(new LinkStep.CopyAccess(link, some)));
            some.forEach(edit -> audit(broker, " for link " + link, edit));
        }
    }

    private static void audit(Caller broker, String origin, AccessEdit edit) {
        switch (edit) {
            case AccessEdit.AddAcl(var acl) -> broker.changed("add", "ACL " + acl + origin);
            case AccessEdit.RemoveAcl(var acl) -> broker.changed("remove", "ACL " + acl + origin);
            case AccessEdit.SetQuota(var entity, var key, var value) ->
                    broker.changed(
                            "set",
                            "quota %s=%s of %s%s"
                                    .formatted(key.kafkaName(), value, entity, origin));
            case AccessEdit.RemoveQuota(var entity, var key) ->
                    broker.changed(
                            "remove",
                            "quota %s of %s%s".formatted(key.kafkaName(), entity, origin));
            case AccessEdit.SetCredential _,
                    AccessEdit.RemoveCredential _,
                    AccessEdit.AddMember _,
                    AccessEdit.RemoveMember _ ->
                    throw new IllegalArgumentException("a link copies no users and no roles");
        }
    }

    @Override
    public void report(FindingReport report) {
        omissions.keySet().retainAll(context.log().image().links().byName().keySet());
        if (!omissions.isEmpty()) {
            report.cluster(
                    omissions.values().stream().anyMatch(Omission::ofDenial)
                            ? FindingReport.Level.WARNING
                            : FindingReport.Level.ADVICE,
                    FindingCause.LINK_ACCESS_OMITTED,
                    String.join(
                                    " ",
                                    new TreeMap<>(omissions)
                                            .values().stream().map(Omission::sentence).toList())
                            + " Create replacements before the cutover, with mlog acl add or mlog quota set.");
        }
    }
}
