package heartbeat4j.config.haresources;

import heartbeat4j.config.diagnostics.Problems.Place;
import heartbeat4j.config.hacf.ConfigDraft;
import heartbeat4j.config.host.ParameterFileChecks;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.ConfigText.Piece;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Parses haresources in two passes, as Heartbeat does: its daemon checks the node names at startup,
 * and its resource script splits the lines by rules that differ for comments and continued lines.
 */
public final class HaResourcesParser {
  /** A group with more resources is an error. */
  public static final int RESOURCES_MAX = 500;

  private final String file;
  private final ConfigDraft draft;
  private final ResourceWarnings warnings;
  private final ParameterFileChecks parameterFiles;
  private final List<Group> groups = new ArrayList<>();
  private final Set<GroupName> names = new HashSet<>();

  private HaResourcesParser(String file, ConfigDraft draft) {
    this.file = file;
    this.draft = draft;
    this.warnings = new ResourceWarnings(draft);
    this.parameterFiles = new ParameterFileChecks(draft.hostFacts, draft.problems);
  }

  public static List<Group> parse(String file, String rawText, ConfigDraft draft) {
    HaResourcesParser parser = new HaResourcesParser(file, draft);
    String text = parser.stripCarriageReturns(rawText);
    parser.checkNodeNames(ConfigText.splitLines(text));
    parser.readGroups(text);
    parser.warnings.runWholeFileChecks(parser.groups);
    return List.copyOf(parser.groups);
  }

  /** Strips DOS line ends, so that a continuation backslash is the last character. */
  private String stripCarriageReturns(String rawText) {
    String[] lines = rawText.split("\n", -1);
    for (int i = 0; i < lines.length; i++) {
      if (!lines[i].endsWith("\r")) {
        continue;
      }
      lines[i] = lines[i].substring(0, lines[i].length() - 1);
      if (!lines[i].isBlank() && lines[i].indexOf('#') < 0) {
        draft
            .problems
            .at(file, i + 1)
            .note("DOS line end: Heartbeat reads it as part of the last resource's name");
      }
    }
    return String.join("\n", lines);
  }

  private void checkNodeNames(List<Piece> pieces) {
    for (int i = 0; i < pieces.size(); i++) {
      Piece piece = pieces.get(i);
      String line = ConfigText.withoutLeadingWhitespace(piece.text());
      if (line.isEmpty() || line.startsWith("#")) {
        continue;
      }
      checkNodeNames(piece, ConfigText.firstWord(line));
      while (i + 1 < pieces.size() && hasLineContinuation(pieces.get(i))) {
        i++;
      }
    }
  }

  /** Heartbeat tests the second-to-last character, whatever the last one is. */
  private static boolean hasLineContinuation(Piece piece) {
    int length = piece.text().length();
    return length > 1 && piece.text().charAt(length - 2) == '\\';
  }

  private void checkNodeNames(Piece piece, String token) {
    for (String name : token.split(",", -1)) {
      checkNodeName(piece, name);
    }
    if (token.contains(",") && draft.nodes.size() <= 2) {
      draft
          .problems
          .at(file, piece.line())
          .error(
              "%s: a node list requires more than two nodes; name only the preferred node",
              ConfigText.quoted(token));
    }
  }

  private void checkNodeName(Piece piece, String token) {
    Place place = draft.problems.at(file, piece.line());
    String name = ConfigText.lowerCase(token);
    boolean node = NodeName.isValid(name) && draft.hasNode(new NodeName(name));
    if (node || draft.nodes.isEmpty()) {
      return; // If ha.cf has no nodes, only that error is reported.
    }
    if (piece.overflow()) {
      place.error(
          "longer than %d bytes; continue the line with a backslash at its end",
          ConfigText.PIECE_BYTES_MAX);
    } else if (draft.pingNodes.containsKey(name)) {
      place.error("%s is a ping node and cannot own resources", ConfigText.quoted(token));
    } else {
      reportUnknownNode(place, token);
    }
  }

  private void reportUnknownNode(Place place, String token) {
    List<String> known = draft.nodes.stream().map(NodeName::text).toList();
    String hint = ConfigText.didYouMean(token, known);
    if (hint.isEmpty()) {
      hint = "; a line is \"NODE RESOURCE ...\" with a node of ha.cf: " + String.join(", ", known);
    }
    place.error("unknown node %s%s", ConfigText.quoted(token), hint);
  }

  /**
   * The second pass, which splits the text as Heartbeat's resource script does: it joins continued
   * lines, of which only the first may have a comment.
   */
  private void readGroups(String text) {
    String[] lines = text.split("\n", -1);
    for (int i = 0; i < lines.length; i++) {
      Place place = draft.problems.at(file, i + 1);
      StringBuilder line =
          new StringBuilder(stripFirstLineComment(place, lines[i], i + 1 < lines.length));
      while (i + 1 < lines.length && line.length() > 0 && line.charAt(line.length() - 1) == '\\') {
        i++;
        line.setLength(line.length() - 1);
        line.append(stripContinuationComment(draft.problems.at(file, i + 1), lines[i]));
      }
      parseGroup(place, line.toString());
    }
  }

  private String stripFirstLineComment(Place place, String physical, boolean hasNextLine) {
    String line = ConfigText.beforeAnyOf("#\0", physical);
    boolean comment = line.length() < physical.length();
    boolean onlyComment = ConfigText.withoutLeadingWhitespace(line).isEmpty();
    if (comment && !onlyComment && hasNextLine && physical.endsWith("\\")) {
      place.error(
          "the backslash is part of the comment, so the next line would be lost; move"
              + " the comment to a line of its own");
    }
    return line;
  }

  private static String stripContinuationComment(Place place, String physical) {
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

  private void parseGroup(Place place, String line) {
    List<String> tokens = ConfigText.splitWords(line);
    if (tokens.isEmpty()) {
      return;
    }
    List<NodeName> order = new ArrayList<>();
    for (String node : ConfigText.lowerCase(tokens.getFirst()).split(",", -1)) {
      if (!NodeName.isValid(node) || !draft.hasNode(new NodeName(node))) {
        return; // Reported by the check of the node names.
      }
      order.add(new NodeName(node));
    }
    if (!validateOwners(place, order)) {
      return;
    }
    if (tokens.size() == 1) {
      place.warn(
          "node %s has no resources; the line is ignored", ConfigText.quoted(tokens.getFirst()));
      return;
    }
    if (tokens.size() - 1 > RESOURCES_MAX) {
      place.error("more than %d resources in one group", RESOURCES_MAX);
      return;
    }
    addGroup(place, order, tokens.subList(1, tokens.size()));
  }

  private boolean validateOwners(Place place, List<NodeName> order) {
    for (NodeName node : order) {
      if (draft.witnesses.contains(node)) {
        place.error("%s is a witness and cannot own resources", ConfigText.quoted(node.text()));
        return false;
      }
      if (order.indexOf(node) != order.lastIndexOf(node)) {
        place.error("%s is named twice", ConfigText.quoted(node.text()));
        return false;
      }
    }
    return true;
  }

  private void addGroup(Place place, List<NodeName> order, List<String> tokens) {
    for (String token : tokens) {
      if (token.replace(":", "").isEmpty()) {
        place.error("resource %s names no script", ConfigText.quoted(token));
        return;
      }
    }
    GroupName name = new GroupName(tokens.getFirst());
    if (!names.add(name)) {
      place.error(
          "resource %s starts two groups; Heartbeat could start neither. The first"
              + " resource of a line must be unique in the file",
          ConfigText.quoted(name.text()));
      return;
    }
    List<Resource> resources = tokens.stream().map(Resource::parse).toList();
    Group group = new Group(name, order, resources);
    warnings.check(place, group);
    resources.forEach(parameterFiles::check);
    groups.add(group);
  }
}
