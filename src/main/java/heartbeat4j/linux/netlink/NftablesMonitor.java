package heartbeat4j.linux.netlink;

import heartbeat4j.linux.NativeCallException;
import heartbeat4j.protocol.model.ControlCharacters;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Counts the nftables transactions in this network namespace, from netlink notifications. */
public final class NftablesMonitor implements AutoCloseable {
  private static final int GROUP_NFTABLES = 1 << 6;
  private static final int NEW_GENERATION = (10 << 8) | 15;
  private static final int GET_GENERATION = (10 << 8) | 16;
  private static final int FIXED_BYTES = 4;

  /** The same attribute in notifications of tables, chains, rules, sets and elements. */
  private static final int TABLE_NAME = 1;

  private static final int GENERATION_ID = 1;
  private static final int PROCESS_ID = 2;
  private static final int PROCESS_NAME = 3;

  /**
   * For some 300,000 set elements; the kernel uses it only while notifications are queued. On
   * overflow, the generation counter still shows how many transactions were missed.
   */
  private static final int BUFFER_BYTES = 1 << 25;

  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /**
   * The transactions since the previous poll.
   *
   * @param ofTable how many changed the monitored table, or may have
   * @param process the last known process that changed it, as "nft (pid 812)"
   */
  public record Transactions(int all, int ofTable, Optional<String> process) {}

  private final String table;
  private final NetlinkSocket socket;
  private int generation;

  /** The transaction that is being read has changed the table. */
  private boolean changed;

  private int all;
  private int ofTable;
  private Optional<String> process = Optional.empty();

  /** Monitors the tables of this name in all families. */
  public NftablesMonitor(String table) throws IOException {
    this.table = table;
    this.generation = queryRulesetGeneration();
    this.socket = openSocket(GROUP_NFTABLES);
  }

  /** Does not wait. A transaction is included as soon as its commit has returned. */
  public Transactions pollTransactions() throws IOException {
    boolean overflow = false;
    while (socket.isReadable()) {
      try {
        socket.receive().forEach(this::handleNotification);
      } catch (NativeCallException e) {
        if (e.errno() != NativeCallException.ENOBUFS) {
          throw e;
        }
        overflow = true;
      }
    }
    if (overflow) {
      changed = true;
      advanceToGeneration(queryRulesetGeneration());
    }
    Transactions seen = new Transactions(all, ofTable, process);
    all = 0;
    ofTable = 0;
    process = Optional.empty();
    return seen;
  }

  private void handleNotification(NetlinkMessage message) {
    Map<Integer, byte[]> attributes = message.attributes(FIXED_BYTES);
    if (message.type() != NEW_GENERATION) {
      changed |= table.equals(stringAttribute(attributes, TABLE_NAME));
      return;
    }
    if (changed && attributes.containsKey(PROCESS_ID)) {
      String name = ControlCharacters.toSpaces(stringAttribute(attributes, PROCESS_NAME));
      process = Optional.of(name + " (pid " + intAttribute(attributes, PROCESS_ID) + ")");
    }
    advanceToGeneration(intAttribute(attributes, GENERATION_ID));
  }

  /** Transactions whose notifications were lost count as changes of the table. */
  private void advanceToGeneration(int next) {
    int count = next - generation;
    if (count > 0) {
      all += count;
      ofTable += changed ? count : count - 1;
      generation = next;
    }
    changed = false;
  }

  private static int queryRulesetGeneration() throws IOException {
    try (NetlinkSocket query = openSocket(NetlinkSocket.NO_GROUPS)) {
      query.send(
          new NetlinkMessage.Body()
              .bytes(0, 0, 0, 0)
              .toMessage(GET_GENERATION, NetlinkMessage.REQUEST));
      List<NetlinkMessage> answer = query.receive();
      if (answer.isEmpty() || answer.getFirst().type() != NEW_GENERATION) {
        throw new IOException("the kernel does not report the nftables generation");
      }
      return intAttribute(answer.getFirst().attributes(FIXED_BYTES), GENERATION_ID);
    }
  }

  private static NetlinkSocket openSocket(int groups) throws IOException {
    return NetlinkSocket.open(NetlinkSocket.NETLINK_NETFILTER, groups, BUFFER_BYTES, TIMEOUT);
  }

  private static String stringAttribute(Map<Integer, byte[]> attributes, int type) {
    return NetlinkMessage.decodeCString(attributes.getOrDefault(type, new byte[0]));
  }

  private static int intAttribute(Map<Integer, byte[]> attributes, int type) {
    return ByteBuffer.wrap(attributes.getOrDefault(type, new byte[Integer.BYTES])).getInt();
  }

  @Override
  public void close() {
    socket.close();
  }
}
