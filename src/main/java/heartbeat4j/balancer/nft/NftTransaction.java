package heartbeat4j.balancer.nft;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;

/** Collects changes to the nftables tables, in any order, and writes them as one transaction. */
final class NftTransaction {
  /** The table of a chain or map; the table has the same name in each family. */
  enum Family {
    INET,
    IP,
    IP6;

    /** For example "inet heartbeat4j". */
    final String table = name().toLowerCase(java.util.Locale.ROOT) + " " + NftTable.NAME;
  }

  /**
   * An element of a map or set.
   *
   * @param data empty in a set
   */
  record Element(Family family, String map, String key, String data) {
    private String qualifiedMapName() {
      return family.table + " " + map;
    }
  }

  private final String preamble;
  private final Map<String, StringJoiner> removed = new LinkedHashMap<>();
  private final Map<String, StringJoiner> added = new LinkedHashMap<>();
  private final Set<String> flushedChains = new LinkedHashSet<>();
  private final Set<String> droppedMaps = new LinkedHashSet<>();
  private final Map<Family, StringBuilder> tables = new LinkedHashMap<>();

  /**
   * Starts a transaction.
   *
   * @param preamble commands that run first; if not empty, they reset the tables, so no chain is
   *     flushed
   */
  NftTransaction(String preamble) {
    this.preamble = preamble;
  }

  void addElement(Element element) {
    appendElement(added, element, element.data().isEmpty() ? "" : " : " + element.data());
  }

  void removeElement(Element element) {
    appendElement(removed, element, "");
  }

  private static void appendElement(Map<String, StringJoiner> all, Element element, String data) {
    all.computeIfAbsent(element.qualifiedMapName(), _ -> new StringJoiner(", "))
        .add(element.key() + data);
  }

  /** Replaces the rules of a chain. */
  void replaceChain(Family family, String name, String rules) {
    flushChain(family, name);
    tableBody(family).append("chain " + name + " {\n").append(rules).append("}\n");
  }

  /** Flushes a chain. Older kernels cannot delete it together with its last reference. */
  void flushChain(Family family, String name) {
    if (preamble.isEmpty()) {
      flushedChains.add(family.table + " " + name);
    }
  }

  void declareMap(Family family, String name, String declaration) {
    tableBody(family).append("map " + name + " { " + declaration + " }\n");
  }

  void dropMap(Family family, String name) {
    droppedMaps.add(family.table + " " + name);
  }

  private StringBuilder tableBody(Family family) {
    return tables.computeIfAbsent(family, _ -> new StringBuilder());
  }

  /** Empty when nothing changes. */
  String toCommands() {
    StringBuilder text = new StringBuilder(preamble);
    removed.forEach((map, keys) -> text.append("delete element " + map + " { " + keys + " }\n"));
    flushedChains.forEach(
        chain -> text.append("add chain " + chain + "\nflush chain " + chain + "\n"));
    droppedMaps.forEach(map -> text.append("delete map " + map + "\n"));
    tables.forEach((family, content) ->
        text.append("table " + family.table + " {\n").append(content).append("}\n"));
    added.forEach((map, all) -> text.append("add element " + map + " { " + all + " }\n"));
    return text.toString();
  }
}
