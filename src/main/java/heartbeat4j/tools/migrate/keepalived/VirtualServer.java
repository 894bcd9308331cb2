package heartbeat4j.tools.migrate.keepalived;

import heartbeat4j.config.diagnostics.Problems;
import heartbeat4j.config.diagnostics.SourcePosition;
import heartbeat4j.tools.migrate.syntax.IpAddress;
import heartbeat4j.tools.migrate.syntax.Remarks;
import heartbeat4j.tools.migrate.syntax.Statement;
import heartbeat4j.tools.migrate.syntax.StatementValues;
import heartbeat4j.tools.migrate.syntax.Word;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The address and port, or the firewall mark, of a virtual_server.
 *
 * @param title in ldirectord.cf syntax
 * @param scriptArgument as ldirectord passes it to a check command
 */
public record VirtualServer(
    SourcePosition place, String title, String scriptArgument, boolean mark) {
  /** A larger address range is not imported. */
  private static final int RANGE_MAX = 256;

  /** Returns the address of a virtual_server block, or the addresses of its group. */
  public static Stream<VirtualServer> of(
      Statement block, KeepalivedConfig host, Problems problems, Remarks remarks) {
    StatementValues values = new StatementValues(problems, remarks);
    Optional<Word> first = values.requireFirst(block, "an address");
    if (first.isEmpty()) {
      return Stream.empty();
    } else if (!first.get().text().equals("group")) {
      return read(block.values(), block, values, remarks);
    }
    String name = block.value(1).map(Word::text).orElse("");
    Optional<Statement> group = Optional.ofNullable(host.serverGroups.get(name));
    if (group.isEmpty()) {
      remarks.reportIgnored(
          block,
          "there is no such virtual_server_group"
              + Remarks.didYouMean(name, host.serverGroups.keySet()));
    }
    return group.map(Statement::children).orElse(List.of()).stream()
        .flatMap(line -> read(line.consumeAllWords(), line, values, remarks));
  }

  private static Stream<VirtualServer> read(
      List<Word> words, Statement line, StatementValues values, Remarks remarks) {
    if (words.size() > 1 && words.getFirst().text().equals("fwmark")) {
      long mark = StatementValues.leadingNumber(words.get(1).text());
      if (!words.get(1).text().equals("" + mark)) {
        values.parseNumber(line, words.get(1).text(), 0, Integer.MAX_VALUE, "ignored");
      }
      return Stream.of(mark)
          .filter(it -> it >= 0)
          .map(it -> new VirtualServer(line.place(), "" + it, it + ":0", true));
    }
    Optional<String> port = values.parsePort(line, words.size() > 1 ? words.get(1).text() : "0");
    if (port.isEmpty()) {
      return Stream.empty();
    }
    String first = words.getFirst().text();
    List<IpAddress> range = expandRange(first);
    if (range.isEmpty() && first.matches(".*[-/].*")) {
      remarks.reportOmitted(
          line.place(),
          "%s: this address range is not supported; add one virtual line per address,"
              + " or use a firewall mark (fwmark)",
          first);
      return Stream.empty();
    }
    List<IpAddress> addresses =
        range.isEmpty() ? values.parseAddress(line, words.getFirst()).stream().toList() : range;
    return addresses.stream().map(address -> of(line.place(), address, port.get()));
  }

  private static VirtualServer of(SourcePosition place, IpAddress address, String port) {
    String compressed = address.v4() ? address.text() : "[" + address.compressed() + "]";
    return new VirtualServer(
        place, ServerPool.formatHost(address) + ":" + port, compressed + ":" + port, false);
  }

  /** Expands {@code 192.0.2.10-20} or {@code 2001:db8::a-f}; empty if invalid or too large. */
  private static List<IpAddress> expandRange(String text) {
    String[] ends = text.split("-", 2);
    Optional<IpAddress> first = IpAddress.parse(ends[0]);
    if (ends.length < 2 || first.isEmpty() || !ends[1].matches("[0-9A-Fa-f.:]+")) {
      return List.of();
    }
    String stem = ends[0].replaceFirst("[0-9A-Fa-f]*$", "");
    Optional<IpAddress> last =
        IpAddress.parse(ends[1].matches(".*[.:].*") ? ends[1] : stem + ends[1]);
    if (last.isEmpty() || last.get().v4() != first.get().v4()) {
      return List.of();
    }
    List<IpAddress> all = new ArrayList<>(List.of(first.get()));
    while (!all.getLast().equals(last.get())) {
      if (all.size() == RANGE_MAX) {
        return List.of();
      }
      all.add(all.getLast().next());
    }
    return List.copyOf(all);
  }
}
