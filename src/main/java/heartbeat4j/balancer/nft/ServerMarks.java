package heartbeat4j.balancer.nft;

import static heartbeat4j.protocol.model.Invariants.check;

import heartbeat4j.balancer.model.Endpoint;
import heartbeat4j.balancer.model.ServiceAddress;
import heartbeat4j.balancer.model.VirtualService;
import heartbeat4j.linux.DurableFile;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Assigns the numbers by which nftables knows services and real servers. Connections and persistent
 * clients refer to them, so they are kept across reloads and, in a runtime file, across restarts.
 * Marks are allocated in rows of 16 that belong to one service, so that one map element covers all
 * servers of a row.
 */
final class ServerMarks {
  /** The start of the load balancer's mark range; other programs mark connections too. */
  static final int FIRST = 0x48400000;

  private static final int COUNT = 1 << 22;

  /** The bits that identify that range. */
  static final int MASK = -COUNT;

  private static final int ROW = 16;

  /** The bits that the marks of one row share. */
  static final int ROW_MASK = -ROW;

  private static final int ROWS = COUNT / ROW;

  private static final int FULL = (1 << ROW) - 1;

  static final ServerMarks NONE = new ServerMarks(Map.of());

  /**
   * The assignments of one service.
   *
   * @param number used in the names of its chains
   * @param marks by server, in the order of the file
   */
  private record Service(int number, boolean udp, Map<Endpoint, Integer> marks) {}

  /** By the text of the virtual service, as in the runtime file. */
  private final Map<String, Service> services;

  private ServerMarks(Map<String, Service> services) {
    this.services = services;
  }

  /** The assignments for these services; what is already assigned here stays. */
  ServerMarks withMarksFor(List<VirtualService> wanted) {
    BitSet numbers = new BitSet();
    BitSet rows = new BitSet(ROWS);
    wanted.forEach(it -> findService(it.virtual()).ifPresent(old -> numbers.set(old.number())));
    Map<String, Service> next = new LinkedHashMap<>();
    for (VirtualService service : wanted) {
      Optional<Service> old = findService(service.virtual());
      int number = old.map(Service::number).orElseGet(() -> numbers.nextClearBit(1));
      numbers.set(number);
      Map<Endpoint, Integer> before = old.map(Service::marks).orElse(Map.of());
      Map<Endpoint, Integer> serviceMarks = new LinkedHashMap<>();
      service.servers().forEach(s -> retainMark(serviceMarks, before, s.endpoint(), rows));
      service.fallback().ifPresent(f -> retainMark(serviceMarks, before, f.endpoint(), rows));
      boolean udp = service.virtual().isUdp();
      next.put(service.virtual().toString(), new Service(number, udp, serviceMarks));
    }
    next.forEach((name, service) -> assignMissingMarks(name, service.marks(), rows));
    return new ServerMarks(next);
  }

  private Optional<Service> findService(ServiceAddress virtual) {
    return Optional.ofNullable(services.get(virtual.toString()));
  }

  private static void retainMark(
      Map<Endpoint, Integer> serviceMarks,
      Map<Endpoint, Integer> before,
      Endpoint server,
      BitSet rows) {
    int mark = before.getOrDefault(server, 0);
    serviceMarks.put(server, mark);
    if (mark != 0) {
      rows.set((mark - FIRST) / ROW);
    }
  }

  /** Gives each new server a mark in the last row of its service, or in a new row. */
  private static void assignMissingMarks(
      String service, Map<Endpoint, Integer> serviceMarks, BitSet rows) {
    int row = serviceMarks.values().stream().mapToInt(mark -> mark & ROW_MASK).max().orElse(0);
    int taken = row == 0 ? FULL : 0;
    for (int mark : serviceMarks.values()) {
      taken |= (mark & ROW_MASK) == row ? 1 << (mark & ~ROW_MASK) : 0;
    }
    for (var server : serviceMarks.entrySet()) {
      if (server.getValue() != 0) {
        continue;
      }
      if (taken == FULL) {
        row = allocateRow(service, rows);
        taken = 0;
      }
      Endpoint endpoint = server.getKey();
      int slot = Arrays.hashCode(endpoint.address().getAddress()) * 31 + endpoint.port();
      while ((taken >> (slot & ~ROW_MASK) & 1) != 0) {
        slot++;
      }
      taken |= 1 << (slot & ~ROW_MASK);
      server.setValue(row + (slot & ~ROW_MASK));
    }
  }

  private static int allocateRow(String service, BitSet rows) {
    int wanted = Math.floorMod(service.hashCode() * 0x9E3779B9, ROWS);
    int above = rows.nextClearBit(wanted);
    int row = above < ROWS ? above : rows.nextClearBit(0);
    check(row < ROWS, "all %d rows of connection marks are in use", ROWS);
    rows.set(row);
    return FIRST + row * ROW;
  }

  int serviceNumber(ServiceAddress virtual) {
    return findService(virtual).orElseThrow().number();
  }

  /** By server, in the order of the file. */
  Map<Endpoint, Integer> marksOf(ServiceAddress virtual) {
    return Collections.unmodifiableMap(findService(virtual).orElseThrow().marks());
  }

  /** The marks of UDP servers that are missing from the next assignments. */
  List<Integer> removedUdpMarks(ServerMarks next) {
    List<Integer> removed = new ArrayList<>();
    services.forEach((name, service) -> {
      if (service.udp()) {
        Map<Endpoint, Integer> left = new HashMap<>(service.marks());
        Optional.ofNullable(next.services.get(name))
            .ifPresent(it -> left.keySet().removeAll(it.marks().keySet()));
        removed.addAll(left.values());
      }
    });
    return removed;
  }

  /** A line {@code NUMBER SERVICE} for each service, then {@code -> MARK ADDRESS PORT} lines. */
  void write(Path file) throws IOException {
    List<String> lines = new ArrayList<>();
    for (var service : services.entrySet()) {
      lines.add(service.getValue().number() + " " + service.getKey());
      for (var server : service.getValue().marks().entrySet()) {
        Endpoint endpoint = server.getKey();
        String address = NftTable.formatAddress(endpoint.address());
        lines.add("-> " + server.getValue() + " " + address + " " + endpoint.port());
      }
    }
    DurableFile.replaceLines(file, lines);
  }

  /** Reads what {@link #write} wrote. */
  static ServerMarks read(Path file) throws IOException {
    Map<String, Service> services = new LinkedHashMap<>();
    try (BufferedReader in = Files.newBufferedReader(file)) {
      Map<Endpoint, Integer> marks = new HashMap<>();
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        if (line.matches("\\d{1,6} .+")) {
          String[] fields = line.split(" ", 2);
          marks = new HashMap<>();
          int number = Integer.parseInt(fields[0]);
          services.put(fields[1], new Service(number, line.endsWith(" udp"), marks));
        } else {
          parseServerLine(line, marks);
        }
      }
    }
    return new ServerMarks(services);
  }

  private static void parseServerLine(String line, Map<Endpoint, Integer> marks)
      throws IOException {
    if (line.matches("-> 1\\d{9} [\\p{XDigit}.:]+ \\d{1,5}")) {
      String[] fields = line.split(" ");
      int mark = Integer.parseInt(fields[1]);
      int port = Integer.parseInt(fields[3]);
      var address = Endpoint.parseLiteral(fields[2], fields[2].contains(":"));
      if ((mark & MASK) == FIRST && port <= Endpoint.PORT_MAX && address.isPresent()) {
        marks.put(new Endpoint(address.get(), port), mark);
        return;
      }
    }
    throw new IOException("malformed line: " + line);
  }
}
