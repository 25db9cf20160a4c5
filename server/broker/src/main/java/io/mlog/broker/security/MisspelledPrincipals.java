package io.mlog.broker.security;

import io.mlog.broker.security.PrincipalSpelling.Mistake;
import io.mlog.broker.security.PrincipalSpelling.Use;
import io.mlog.core.access.AccessImage;
import io.mlog.model.Acl;
import io.mlog.model.FindingCause;
import io.mlog.model.Principals;
import io.mlog.services.Feature;
import io.mlog.services.cluster.FindingReport;
import io.mlog.services.text.ShellWord;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * Reports the ACLs, quotas and super users whose principal matches no client, and a broker without
 * any super user. Any thread.
 */
public final class MisspelledPrincipals implements Feature {
    private static final FindingCause CAUSE = FindingCause.PRINCIPAL_MISSPELLED;

    private final Security security;
    private volatile Checked checked = new Checked(AccessImage.EMPTY, 0, Optional.empty());

    private record Checked(AccessImage image, int evidence, Optional<String> sentence) {}

    public MisspelledPrincipals(Security security) {
        this.security = security;
    }

    /** A misspelled super user may be the only one who would be allowed to read the finding. */
    @Override
    public void entered(Phase phase) {
        if (phase == Phase.SERVING) {
            ofSuperUsers().ifPresent(LoggerFactory.getLogger(MisspelledPrincipals.class)::error);
        }
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // An image that has not changed is the same object.
    public void report(FindingReport report) {
        if (!report.coversCluster()) {
            return;
        }
        AccessImage image = security.access();
        int evidence = security.spelling().evidence();
        Checked last = checked;
        if (last.image != image || last.evidence != evidence) {
            last = new Checked(image, evidence, ofAcls(image).or(() -> ofQuotas(image)));
            checked = last;
        }
        last.sentence.ifPresent(text -> report.cluster(FindingReport.Level.WARNING, CAUSE, text));
        ofSuperUsers().ifPresent(text -> report.broker(FindingReport.Level.WARNING, CAUSE, text));
        if (security.authorization().lacksAccessAdmin()) {
            report.broker(
                    FindingReport.Level.WARNING,
                    FindingCause.NO_SUPER_USER,
                    "Authentication is enabled without a super user, so no client can change other users, roles or ACLs. Set super-users, such as User:admin, and restart the broker.");
        }
    }

    private Optional<String> ofAcls(AccessImage image) {
        return sentence(
                image.acls().stream()
                        .map(Acl::principal)
                        .filter(Principals::isWellFormed)
                        .map(Principals::userOf),
                Use.PERMISSION,
                "The ACLs for '%s' match no client: %s.%s Add them with that name, and remove the old ones. To see them, run mlog acl list --user %s.");
    }

    private Optional<String> ofQuotas(AccessImage image) {
        return sentence(
                image.quotas().keySet().stream().flatMap(entity -> entity.user().stream()),
                Use.QUOTA,
                "The quotas for '%s' match no client: %s.%s Set them with that name, and run mlog quota remove --user %s.");
    }

    private Optional<String> ofSuperUsers() {
        return sentence(
                security.superUsers().stream()
                        .filter(Principals::isWellFormed)
                        .map(Principals::userOf),
                Use.PERMISSION,
                "The super user '%s' matches no client: %s.%s Correct the setting super-users, and restart the broker.");
    }

    private Optional<String> sentence(Stream<String> users, Use use, String format) {
        List<Mistake> mistakes =
                users.distinct()
                        .sorted()
                        .flatMap(user -> security.spelling().mistake(user, use).stream())
                        .limit(2)
                        .toList();
        return mistakes.stream()
                .findFirst()
                .map(first ->
                        format.formatted(
                                first.given(),
                                first.advice(),
                                mistakes.size() > 1 ? " Further names are misspelled." : "",
                                ShellWord.of(Principals.ofUser(first.given()))));
    }
}
