package heartbeat4j.tools.migrate.keepalived;

import heartbeat4j.config.diagnostics.Problems;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.tools.migrate.keepalived.ServerPool.Setting;
import heartbeat4j.tools.migrate.syntax.Remarks;
import heartbeat4j.tools.migrate.syntax.Statement;
import heartbeat4j.tools.migrate.syntax.StatementValues;
import heartbeat4j.tools.migrate.syntax.Word;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Reads the block of a virtual_server. */
public final class ServerPoolReader {
  private static final int PERSISTENT_DEFAULT = 360;
  private static final int WEIGHT_MAX = 65_535;
  private static final int PERSISTENT_MAX = 2_678_400;

  private static final Map<String, String> FORWARDS =
      Map.of("NAT", "masq", "DR", "gate", "TUN", "ipip");

  private static final List<String> SCHEDULERS =
      List.of("rr wrr lc wlc lblc lblcr sh mh dh fo ovf sed nq twos".split(" "));

  private final ServerPool pool;
  private final Statement block;
  private final StatementValues values;

  private final Remarks remarks;
  private final ServerCommandReader commands;
  private final Set<String> serverAddresses = new HashSet<>();

  /** The forwarding method that the lines read so far have set. */
  private Optional<String> currentForward = Optional.empty();

  public ServerPoolReader(Statement block, GlobalDefs globals, Problems problems, Remarks remarks) {

    this.pool = new ServerPool(block.place());
    this.block = block;
    this.values = new StatementValues(problems, remarks);
    this.commands = new ServerCommandReader(globals, values, remarks);

    this.remarks = remarks;
  }

  public ServerPool read() {
    // Real servers inherit the service's settings, wherever those are in the block.
    List<Statement> lines = block.children();
    lines.stream().filter(l -> !l.keyword().equals("real_server")).forEach(this::readSetting);
    for (Statement line : lines) {
      if (line.keyword().equals("real_server")) {
        readRealServer(line);
      } else if (line.keyword().matches("lvs_method|lb_kind")) {
        currentForward = readForwardingMethod(line).or(() -> currentForward);
      }
    }
    for (Setting setting : pool.settings.values()) {
      boolean effective =
          pool.servers.isEmpty()
              || pool.servers.stream().anyMatch(s -> s.settings.containsValue(setting));
      if (!effective) {
        remarks.note(setting.place(), "%s: every real server overrides it", setting.original());
      }
    }
    return pool;
  }

  private void readSetting(Statement line) {
    switch (line.keyword()) {
      case "lvs_sched", "lb_algo" ->
          values.requireFirst(line, "a scheduler").ifPresent(this::readScheduler);
      case "lvs_method", "lb_kind" ->
          readForwardingMethod(line).ifPresent(word -> pool.forward = word);
      case "sorry_server_lvs_method" -> readFallbackMethod(line);
      case "weight" -> readWeight(line, 1).ifPresent(n -> pool.weight = n);
      case "protocol" -> readProtocol(line);
      case "persistence_timeout" -> readPersistence(line);
      case "persistence_granularity" -> readNetmask(line);
      case "sorry_server" -> readFallback(line);
      case "inhibit_on_failure" -> putQuiescent(pool.settings, line, true);
      case "ops" -> pool.onePacket = true;
      case "quorum" -> readQuorum(line, 1);
      case "hysteresis" -> readQuorum(line, 0);
      case "omega" -> pool.quorum.put("omega", "yes");
      case "alpha" -> pool.alpha = true;
      case "quorum_up", "quorum_down" -> readQuorumCommand(line);
      case "flag-1", "flag-2", "flag-3" -> pool.flags.add(line.keyword());
      case "sh-port", "sh-fallback", "mh-port", "mh-fallback" -> readSchedulerFlag(line);
      default -> {
        if (!CheckReader.readCommonSetting(line, pool.settings, values)) {
          remarks.reportUnhandled(line);
        }
      }
    }
  }

  private void readScheduler(Word name) {
    if (SCHEDULERS.contains(name.text())) {
      pool.scheduler = name.text();
    } else {
      remarks.reportTolerated(
          name.place(),
          "unknown scheduler %s is ignored, as in keepalived, whose default is wlc%s",
          ConfigText.quoted(name.text()),
          ConfigText.didYouMean(name.text(), SCHEDULERS));
    }
  }

  private void readSchedulerFlag(Statement line) {
    if (line.keyword().startsWith(pool.scheduler + "-")) {
      pool.flags.add(line.keyword());
    } else {
      remarks.reportIgnored(line, "no earlier line selects its scheduler");
    }
  }

  private Optional<Integer> readWeight(Statement line, int min) {
    Optional<Integer> weight = values.parseNumber(line, min, Integer.MAX_VALUE);
    if (weight.orElse(0) > WEIGHT_MAX) {
      remarks.reportDifferent(
          line.place(),
          "%s: lowered to %d, the limit of ldirectord.cf",
          line.printable(),
          WEIGHT_MAX);
    }
    return weight.map(it -> Math.min(it, WEIGHT_MAX));
  }

  private void readFallback(Statement line) {
    readEndpoint(line).ifPresent(it -> pool.fallback = Optional.of(it.address()));
  }

  private void readFallbackMethod(Statement line) {
    if (pool.fallback.isEmpty()) {
      remarks.reportIgnored(line, "no sorry_server precedes it");
    } else {
      pool.fallbackForward = readForwardingMethod(line).or(() -> pool.fallbackForward);
    }
  }

  private static void putQuiescent(Map<String, Setting> settings, Statement line, boolean on) {
    settings.put(
        "quiescent", new Setting(on ? "yes" : "no", line.place(), line.textWithoutBlock()));
  }

  private void readQuorum(Statement line, int min) {
    values
        .parseNumber(line, min, Integer.MAX_VALUE)
        .ifPresent(n -> pool.quorum.put(line.keyword(), "" + n));
  }

  private void readQuorumCommand(Statement line) {
    if (pool.quorum.containsKey(line.keyword())) {
      remarks.reportIgnored(line, "only the first one counts");
    } else {
      commands.readQuorum(line).ifPresent(text -> pool.quorum.put(line.keyword(), text));
    }
  }

  private void readProtocol(Statement line) {
    String protocol =
        values
            .requireFirst(line, "TCP or UDP")
            .map(word -> word.text().toLowerCase(Locale.ROOT))
            .orElse("");
    if (protocol.matches("tcp|udp")) {
      pool.protocol = Optional.of(protocol);
    } else if (protocol.equals("sctp")) {
      pool.protocol = Optional.empty();
      remarks.reportOmitted(
          line.place(),
          "%s: only TCP and UDP are supported; this virtual_server is not imported",
          line.textWithoutBlock());
      block.markReported();
    } else {
      remarks.reportIgnored(line, "it is not TCP, UDP or SCTP");
    }
  }

  private void readPersistence(Statement line) {
    if (line.valueCount() == 0) {
      pool.persistent = Optional.of(PERSISTENT_DEFAULT);
    } else if (line.value(0).orElseThrow().text().matches("0+")) {
      remarks.note(line.place(), "persistence_timeout 0: persistence stays off, as in keepalived");
    } else {
      pool.persistent = values.parseExactNumber(line, 1, PERSISTENT_MAX).or(() -> pool.persistent);
    }
  }

  private void readNetmask(Statement line) {
    pool.netmask =
        values
            .requireFirst(line, "a netmask")
            .map(Word::text)
            .filter(mask -> mask.matches("\\d+(\\.\\d+){3}|\\d{1,3}"));
    if (pool.netmask.isEmpty()) {
      remarks.reportIgnored(line, "it is not a netmask");
    } else {
      // In keepalived, a netmask turns persistence on.
      pool.persistent = pool.persistent.or(() -> Optional.of(PERSISTENT_DEFAULT));
    }
  }

  private Optional<String> readForwardingMethod(Statement line) {
    Optional<Word> word = values.requireFirst(line, "NAT, DR or TUN");
    Optional<String> forward = word.map(w -> FORWARDS.get(w.text()));
    if (forward.isEmpty()) {
      remarks.reportIgnored(line, "it is not NAT, DR or TUN");
      return forward;
    }
    if (line.valueCount() > 1 && !line.textWithoutBlock().endsWith("TUN type ipip")) {
      remarks.reportOmitted(line, "%s: only ipip tunnels are supported", line.textWithoutBlock());
    } else {
      line.consumeAllWords();
    }
    return forward;
  }

  /** Reads the address and the optional port of a real server or a sorry_server. */
  private Optional<ServerPool.Server> readEndpoint(Statement line) {
    Optional<String> port = line.value(1).map(Word::text);
    Optional<String> validPort = port.flatMap(it -> values.parsePort(line, it));
    return values
        .requireFirst(line, "an address")
        .flatMap(word -> values.parseAddress(line, word))
        .filter(_ -> port.isPresent() == validPort.isPresent())
        .map(address -> new ServerPool.Server(line.place(), address, validPort, pool));
  }

  private void readRealServer(Statement line) {
    Optional<ServerPool.Server> found = readEndpoint(line);
    if (found.isEmpty()) {
      return;
    }
    ServerPool.Server server = found.get();
    if (!serverAddresses.add(server.address())) {
      remarks.reportIgnored(line, "an earlier one has the same address and port");
      return;
    }
    server.forward = currentForward.orElse(pool.forward);
    // Checkers inherit the real server's settings, so read those first.
    line.children().stream().filter(l -> !isCheck(l)).forEach(l -> readServerSetting(server, l));
    new CheckReader(server, commands, values, remarks)
        .read(line.children().stream().filter(ServerPoolReader::isCheck).toList());
    pool.servers.add(server);
  }

  private static boolean isCheck(Statement line) {
    return line.keyword().endsWith("_GET") || line.keyword().endsWith("_CHECK");
  }

  private void readServerSetting(ServerPool.Server server, Statement line) {
    switch (line.keyword()) {
      case "weight" -> readWeight(line, 0).ifPresent(n -> server.weight = n);
      case "inhibit_on_failure" ->
          values.parseFlag(line).ifPresent(on -> putQuiescent(server.settings, line, on));
      case "lvs_method" -> readForwardingMethod(line).ifPresent(word -> server.forward = word);
      case "alpha" -> values.parseFlag(line).ifPresent(on -> server.alpha = on);
      case "notify_up", "notify_down" -> readNotify(server, line);
      case "lthreshold" ->
          readThreshold(line).ifPresent(n -> server.limits = " l:" + n + server.limits);
      case "uthreshold" -> readThreshold(line).ifPresent(n -> server.limits += " u:" + n);
      default -> {
        if (!CheckReader.readCommonSetting(line, server.settings, values)) {
          remarks.reportUnhandled(line);
        }
      }
    }
  }

  private void readNotify(ServerPool.Server server, Statement line) {
    if (server.notifyCommands.containsKey(line.keyword())) {
      remarks.reportIgnored(line, "only the first one counts");
      return;
    }
    commands
        .readNotify(line)
        .map(command -> new Setting(command, line.place(), line.textWithoutBlock()))
        .ifPresent(command -> server.notifyCommands.put(line.keyword(), command));
  }

  private Optional<Integer> readThreshold(Statement line) {
    return values.parseNumber(line, 0, 999_999_999);
  }
}
