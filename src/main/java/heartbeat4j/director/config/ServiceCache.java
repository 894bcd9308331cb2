package heartbeat4j.director.config;

import heartbeat4j.director.model.VirtualService;

import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Caches the parsed services of one file, which may have thousands, so that a reload parses only
 * those whose lines changed.
 */
public final class ServiceCache {
    /** What belongs to no service, and counts for all. */
    private String top = "";

    /** By their lines. */
    private Map<String, VirtualService> services = Map.of();

    /** A file, cut where services begin and end. */
    static final class Cut {
        private final String top;

        /** The lines of each service, by the number of the first. */
        private final Map<Integer, String> blocks = new LinkedHashMap<>();

        /** Those that need not be read, by the number of the first line. */
        final Map<Integer, VirtualService> known = new LinkedHashMap<>();

        /** What is to be read, with empty lines for the others. */
        final String left;

        private Cut(String text, ServiceCache before) {
            String[] lines = text.split("\n", -1);
            StringBuilder others = new StringBuilder();
            for (int i = 0; i < lines.length; i++) {
                if (lines[i].startsWith("virtual")) {
                    int end = end(lines, i);
                    blocks.put(i + 1, String.join("\n", Arrays.asList(lines).subList(i, end)));
                    i = end - 1;
                } else if (!lines[i].isBlank() && !lines[i].startsWith("#")) {
                    others.append(lines[i]).append('\n');
                }
            }
            top = others.toString();
            if (top.equals(before.top)) {
                blocks.forEach(
                        (first, block) -> {
                            VirtualService service = before.services.get(block);
                            if (service != null) {
                                known.put(first, service);
                                Arrays.fill(lines, first - 1, end(lines, first - 1), "");
                            }
                        });
            }
            left = known.isEmpty() ? text : String.join("\n", lines);
        }

        /** An empty line, or one at the left margin that is no comment. */
        private static int end(String[] lines, int first) {
            int end = first + 1;
            while (end < lines.length
                    && !lines[end].isEmpty()
                    && " \t#".indexOf(lines[end].charAt(0)) >= 0) {
                end++;
            }
            return end;
        }
    }

    Cut cut(String text) {
        return new Cut(text, this);
    }

    /**
     * The file is good.
     *
     * @param steady those that are the same whenever they are read, by their first lines
     */
    void remember(Cut cut, Map<Integer, VirtualService> steady) {
        Map<String, VirtualService> all = new HashMap<>();
        cut.known.forEach((line, service) -> all.put(cut.blocks.get(line), service));
        steady.forEach((line, service) -> all.put(cut.blocks.get(line), service));
        top = cut.top;
        services = all;
    }
}
