package heartbeat4j.history;

import heartbeat4j.core.resource.AddressArgument;
import heartbeat4j.core.resource.Group;
import heartbeat4j.core.resource.Resource;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.zip.CRC32C;

/** Names for resources and groups that omit their arguments, which can hold passwords. */
public final class ResourceLabels {
    private ResourceLabels() {}

    /** A virtual IP as written; for any other resource the name of its script. */
    public static String plain(String text) {
        if (!isResource(text)) {
            return text;
        }
        Resource resource = Resource.parse(text);
        return AddressArgument.of(resource).isPresent() ? text : resource.script();
    }

    /** Adds a short checksum, by which a reader who has haresources identifies the resource. */
    static String tagged(String text) {
        String plain = plain(text);
        if (plain.equals(text)) {
            return text;
        }
        CRC32C checksum = new CRC32C();
        checksum.update(text.getBytes(StandardCharsets.UTF_8));
        return plain + "#" + Long.toHexString(checksum.getValue() & 0xff_ffff);
    }

    /** Reverses {@link #tagged} for the resources of these groups, unless a label is ambiguous. */
    static UnaryOperator<String> resolver(List<Group> groups) {
        Map<String, String> names = new HashMap<>();
        for (Group group : groups) {
            for (Resource resource : group.resources()) {
                String text = HistoryEvent.printable(resource.text());
                String label = tagged(text);
                names.merge(label, text, (one, other) -> one.equals(other) ? one : label);
            }
        }
        return label -> names.getOrDefault(label, label);
    }

    static boolean isResource(String text) {
        return !text.replace(":", "").isEmpty();
    }
}
