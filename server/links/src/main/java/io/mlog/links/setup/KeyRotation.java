package io.mlog.links.setup;

import io.mlog.core.metadata.command.LinkStep;
import io.mlog.core.metadata.image.Link;
import io.mlog.features.FeatureContext;
import io.mlog.links.LinkSteps;
import io.mlog.links.LinkTask;
import io.mlog.links.source.Sources;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Encrypts a link's secrets with the first cluster key, so that an earlier key can be removed. */
public record KeyRotation(FeatureContext context, Sources sources) implements LinkTask {
    private static final Logger LOG = LoggerFactory.getLogger(KeyRotation.class);

    @Override
    public void run(Link link) {
        if (sources.keys().usesEarlierKey(link.secrets().encrypted())) {
            Link.Secrets secrets =
                    new Link.Secrets(sources.keys().encrypt(sources.propertiesOf(link).secrets()));
            LinkSteps.commit(
                    context.log(), List.of(new LinkStep.Alter(link, link.withSecrets(secrets))));
            LOG.info(
                    "the credentials of link {} are now encrypted with the first cluster key",
                    link.name());
        }
    }

    @Override
    public boolean runsWhilePaused() {
        return true;
    }
}
