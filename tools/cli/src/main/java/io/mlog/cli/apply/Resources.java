package io.mlog.cli.apply;

import io.mlog.client.AdminClient;
import io.mlog.protocol.ListResources;
import io.mlog.protocol.ListResources.Resource;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** All pages of {@link ListResources} for one kind. */
public record Resources(
        SortedMap<String, Resource> byName, Map<String, String> defaults, boolean restricted) {
    public static Resources read(AdminClient admin, ListResources.Kind kind) {
        SortedMap<String, Resource> all = new TreeMap<>();
        ListResources.Response page;
        do {
            page =
                    admin.listResources(
                            new ListResources.Request(
                                    kind,
                                    all.isEmpty() ? Optional.empty() : Optional.of(all.lastKey())));
            page.resources().forEach(each -> all.put(each.name(), each));
        } while (page.more());
        return new Resources(all, page.defaults(), page.restricted());
    }

    public Map<String, String> configsOf(String name) {
        Resource resource = byName.get(name);
        return resource == null ? Map.of() : resource.configs();
    }
}
