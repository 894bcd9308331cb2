package heartbeat4j.balancer.ipvs;

import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An in-memory ipvsadm and kernel, with the output formats of ipvsadm 1.31. */
final class FakeIpvs implements IpvsKernel {
  private static final Pattern COMMAND =
      Pattern.compile("-([AEDaed]) (-[tuf] \\S+(?: -6)?)(?: -r (\\S+))? ?(.*)");

  private final Map<String, String> options = new TreeMap<>();
  private final Map<String, Map<String, String>> servers = new TreeMap<>();
  final Map<String, String> daemons = new TreeMap<>();

  /** The commands that changed something, or tried to. */
  final List<String> changes = new ArrayList<>();

  final List<Address> addresses =
      new ArrayList<>(
          List.of(
              new Address("eth0", InetAddress.ofLiteral("198.51.100.5"), 24),
              new Address("eth1", InetAddress.ofLiteral("192.0.2.5"), 24)));

  Predicate<String> rejects = _ -> false;
  int interfaceIndex = 2;
  int processes;
  int connections;
  boolean ftp;

  @Override
  public void runIpvsadm(List<String> commands, Consumer<String> output) throws IOException {
    processes++;
    boolean failed = false;
    for (String command : commands) {
      if (command.equals("-S -n")) {
        saved().forEach(output);
      } else if (command.equals("-L -n --thresholds")) {
        thresholds(output);
      } else if (command.equals("-L --daemon")) {
        daemons.forEach((role, it) -> output.accept(role + " sync daemon (" + it + ", ttl=1)"));
      } else {
        changes.add(command);
        failed |= rejects.test(command) || !execute(command);
      }
    }
    if (failed) {
      throw new IOException("ipvsadm: Memory allocation problem");
    }
  }

  /** Returns whether the kernel would accept the command. */
  boolean execute(String command) {
    String[] words = command.split(" ");
    if (words[0].equals("-C")) {
      options.clear();
      servers.clear();
      return true;
    }
    if (words[0].equals("--start-daemon")) {
      return daemons.putIfAbsent(words[1], "mcast=" + words[3] + ", syncid=" + words[5]) == null;
    }
    if (words[0].equals("--stop-daemon")) {
      return daemons.remove(words[1]) != null;
    }
    Matcher match = COMMAND.matcher(command);
    if (!match.matches()) {
      throw new AssertionError("unknown command: " + command);
    }
    String key = match.group(2);
    String rest = match.group(4);
    return switch (match.group(1)) {
      case "A" ->
          servers.putIfAbsent(key, new LinkedHashMap<>()) == null && options.put(key, rest) == null;
      case "E" -> options.replace(key, rest) != null;
      case "D" -> options.remove(key) != null && servers.remove(key) != null;
      case "a" -> servers.get(key).putIfAbsent(match.group(3), rest) == null;
      case "e" -> servers.get(key).replace(match.group(3), rest) != null;
      default -> servers.get(key).remove(match.group(3)) != null;
    };
  }

  /** The output of {@code ipvsadm -Sn}. */
  List<String> saved() {
    List<String> lines = new ArrayList<>();
    options.forEach((key, its) -> {
      lines.add("-A " + key + " " + its);
      servers
          .get(key)
          .forEach((server, rest) ->
              lines.add("-a %s -r %s %s".formatted(key, server, rest.replaceFirst(" -x.*", ""))));
    });
    return lines;
  }

  private void thresholds(Consumer<String> output) {
    Map<String, String> names = Map.of("-t", "TCP  ", "-u", "UDP  ", "-f", "FWM  ");
    servers.forEach((key, its) -> {
      output.accept(
          names.get(key.substring(0, 2)) + key.substring(3).replace("-6", "IPv6") + " wrr");
      its.forEach((server, rest) ->
          output.accept(
              "  -> %s  %s  %d  0  "
                  .formatted(server, rest.replaceFirst(".*-x (\\d+) -y", "$1 "), connections)));
    });
  }

  @Override
  public long serviceTableChecksum() {
    return saved().hashCode();
  }

  @Override
  public void loadFtpHelper() {
    ftp = true;
  }

  @Override
  public List<Address> interfaceAddresses() {
    return addresses;
  }

  @Override
  public int interfaceIndex(String device) {
    return interfaceIndex;
  }
}
