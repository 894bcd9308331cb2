package heartbeat4j.config.haresources;

import heartbeat4j.config.hacf.ConfigDraft;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.ConfigText.Piece;
import heartbeat4j.config.syntax.Typography;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.resource.Group;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.resource.Resource;
import heartbeat4j.diagnostics.Problems.Place;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Parses haresources in two passes, as Heartbeat does: its daemon checks the node names at startup,
 * and its resource script splits the lines by rules that differ for comments and continued lines.
 */
public final class HaResourcesParser {
    private static final int RESOURCES_MAX = 500;

    private final String file;
    private final ConfigDraft draft;
    private final ResourceWarnings warnings;
    private final List<Group> groups = new ArrayList<>();
    private final Set<GroupName> names = new HashSet<>();

    private HaResourcesParser(String file, ConfigDraft draft) {
        this.file = file;
        this.draft = draft;
        this.warnings = new ResourceWarnings(draft);
    }

    public static List<Group> parse(String file, String saved, ConfigDraft draft) {
        HaResourcesParser parser = new HaResourcesParser(file, draft);
        String text = parser.withoutReturns(saved);
        parser.checkNodeNames(ConfigText.pieces(text));
        parser.readGroups(text);
        parser.warnings.finish(parser.groups);
        return List.copyOf(parser.groups);
    }

    /** Strips DOS line ends, so that a continuation backslash is the last character. */
    private String withoutReturns(String saved) {
        String[] lines = saved.split("\n", -1);
        for (int i = 0; i < lines.length; i++) {
            if (!lines[i].endsWith("\r")) {
                continue;
            }
            lines[i] = lines[i].substring(0, lines[i].length() - 1);
            if (!lines[i].isBlank() && lines[i].indexOf('#') < 0) {
                draft.problems
                        .at(file, i + 1)
                        .note(
                                "DOS line end: Heartbeat reads it as part of the last resource's"
                                        + " name");
            }
        }
        return String.join("\n", lines);
    }

    private void checkNodeNames(List<Piece> pieces) {
        for (int i = 0; i < pieces.size(); i++) {
            Piece piece = pieces.get(i);
            String line = ConfigText.withoutLeadingWhite(piece.text());
            if (line.isEmpty() || line.startsWith("#")) {
                continue;
            }
            Typography.warn(
                    draft.problems.at(file, piece.line()), ConfigText.untilFirst("#", line));
            checkNodeNames(piece, ConfigText.firstWord(line));
            while (i + 1 < pieces.size() && continues(pieces.get(i))) {
                i++;
            }
        }
    }

    /** Heartbeat tests the second-to-last character, whatever the last one is. */
    private static boolean continues(Piece piece) {
        int length = piece.text().length();
        return length > 1 && piece.text().charAt(length - 2) == '\\';
    }

    private void checkNodeNames(Piece piece, String word) {
        for (String name : word.split(",", -1)) {
            checkNodeName(piece, name);
        }
        if (word.contains(",") && draft.nodes.size() <= 2) {
            draft.problems
                    .at(file, piece.line())
                    .error(
                            "%s: a node list requires more than two nodes; name only the"
                                    + " preferred node",
                            ConfigText.quoted(word));
        }
    }

    private void checkNodeName(Piece piece, String word) {
        Place place = draft.problems.at(file, piece.line());
        String name = ConfigText.lowerCase(word);
        boolean node = NodeName.isValid(name) && draft.knows(new NodeName(name));
        if (node || draft.nodes.isEmpty()) {
            return; // If ha.cf has no nodes, only that error is reported.
        }
        if (piece.overflow()) {
            place.error(
                    "longer than %d bytes; continue the line with a backslash at its end",
                    ConfigText.PIECE_BYTES_MAX);
        } else if (draft.pingNodes.containsKey(name)) {
            place.error("%s is a ping node and cannot own resources", ConfigText.quoted(word));
        } else {
            explainUnknownNode(place, word);
        }
    }

    private void explainUnknownNode(Place place, String word) {
        List<String> known = draft.nodes.stream().map(NodeName::text).toList();
        String hint = ConfigText.didYouMean(word, known);
        if (hint.isEmpty()) {
            hint =
                    "; a line is \"NODE RESOURCE ...\" with a node of ha.cf: "
                            + String.join(", ", known);
        }
        place.error("unknown node %s%s", ConfigText.quoted(word), hint);
    }

    /** The script's pass: physical lines; only the first of continued lines may have a comment. */
    private void readGroups(String text) {
        String[] lines = text.split("\n", -1);
        for (int i = 0; i < lines.length; i++) {
            Place place = draft.problems.at(file, i + 1);
            StringBuilder line = new StringBuilder(firstOf(place, lines[i], i + 1 < lines.length));
            while (i + 1 < lines.length
                    && line.length() > 0
                    && line.charAt(line.length() - 1) == '\\') {
                i++;
                line.setLength(line.length() - 1);
                line.append(continuation(draft.problems.at(file, i + 1), lines[i]));
            }
            group(place, line.toString());
        }
    }

    private String firstOf(Place place, String physical, boolean more) {
        String line = ConfigText.untilFirst("#\0", physical);
        boolean comment = line.length() < physical.length();
        boolean nothingElse = ConfigText.withoutLeadingWhite(line).isEmpty();
        if (comment && !nothingElse && more && physical.endsWith("\\")) {
            place.error(
                    "the backslash is part of the comment, so the next line would be lost; move"
                            + " the comment to a line of its own");
        }
        return line;
    }

    private static String continuation(Place place, String physical) {
        int hash = physical.indexOf('#');
        if (hash >= 0) {
            place.warn(
                    "Heartbeat reads a comment on a continued line as resources; move it above"
                            + " the group");
            boolean backslash = physical.endsWith("\\");
            return physical.substring(0, hash) + (backslash ? "\\" : "");
        }
        return physical;
    }

    private void group(Place place, String line) {
        List<String> words = ConfigText.words(line);
        if (words.isEmpty()) {
            return;
        }
        List<NodeName> order = new ArrayList<>();
        for (String node : ConfigText.lowerCase(words.getFirst()).split(",", -1)) {
            if (!NodeName.isValid(node) || !draft.knows(new NodeName(node))) {
                return; // Reported by the check of the node names.
            }
            order.add(new NodeName(node));
        }
        if (!mayOwn(place, order)) {
            return;
        }
        if (words.size() == 1) {
            place.warn(
                    "node %s has no resources; the line is ignored",
                    ConfigText.quoted(words.getFirst()));
            return;
        }
        if (words.size() - 1 > RESOURCES_MAX) {
            place.error("more than %d resources in one group", RESOURCES_MAX);
            return;
        }
        add(place, order, words.subList(1, words.size()));
    }

    private boolean mayOwn(Place place, List<NodeName> order) {
        for (NodeName node : order) {
            if (draft.witnesses.contains(node)) {
                place.error(
                        "%s is a witness and cannot own resources", ConfigText.quoted(node.text()));
                return false;
            }
            if (order.indexOf(node) != order.lastIndexOf(node)) {
                place.error("%s is named twice", ConfigText.quoted(node.text()));
                return false;
            }
        }
        return true;
    }

    private void add(Place place, List<NodeName> order, List<String> words) {
        for (String word : words) {
            if (word.replace(":", "").isEmpty()) {
                place.error("resource %s names no script", ConfigText.quoted(word));
                return;
            }
        }
        GroupName name = new GroupName(words.getFirst());
        if (!names.add(name)) {
            place.error(
                    "resource %s starts two groups; Heartbeat could start neither. The first"
                            + " resource of a line must be unique in the file",
                    ConfigText.quoted(name.text()));
            return;
        }
        List<Resource> resources = words.stream().map(Resource::parse).toList();
        Group group = new Group(name, order, resources);
        warnings.on(place, group);
        groups.add(group);
    }
}
