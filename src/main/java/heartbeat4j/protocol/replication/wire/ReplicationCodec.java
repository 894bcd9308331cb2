package heartbeat4j.protocol.replication.wire;

import static java.util.stream.Collectors.joining;

import heartbeat4j.protocol.model.NextStep;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.OutsideReader;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.replication.model.CatalogFault;
import heartbeat4j.protocol.replication.model.KeptLog;
import heartbeat4j.protocol.replication.model.LogPosition;
import heartbeat4j.protocol.replication.model.ReplicaLag;
import heartbeat4j.protocol.replication.model.ReplicationMessage;
import heartbeat4j.protocol.replication.model.ReplicationRecord;
import heartbeat4j.protocol.replication.model.ServerCondition;
import heartbeat4j.protocol.replication.model.ServerReadiness;
import heartbeat4j.protocol.replication.model.SlotStatus;
import heartbeat4j.protocol.replication.model.StoredCopy;
import heartbeat4j.protocol.replication.model.UnmetCondition;
import heartbeat4j.protocol.replication.model.Voters;
import heartbeat4j.protocol.replication.wire.Words.MalformedException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Converts replication messages to and from message fields, and a stored copy to and from lines of
 * ASCII text. Unknown fields are ignored, and malformed input yields an empty result.
 */
public final class ReplicationCodec {
  /** The type of the out-of-band message. */
  public static final String TYPE = "NS_replication";

  /** The encoded length at which a report's detail is cut. */
  static final int DETAIL_LENGTH_MAX = 300;

  /**
   * Further unmet conditions, which are less severe, and then settings are left out, so that a
   * report fits one packet.
   */
  private static final int UNMET_LENGTH_MAX = 2 * DETAIL_LENGTH_MAX;

  /** Further readers and missing slots are left out. A node has only one of the two kinds. */
  private static final int SLOTS_LENGTH_MAX = 2 * DETAIL_LENGTH_MAX;

  private static final int HASH_DIGITS = 4;

  /** Keeps the names apart from those of the message's header. */
  private static final String MESSAGE_PREFIX = "r_";

  /** A message and the database that it is about. */
  public record Addressed(String database, ReplicationMessage message) {}

  private ReplicationCodec() {}

  public static List<Message.Text> encode(String database, ReplicationMessage message) {
    Fields fields = new Fields(MESSAGE_PREFIX, List.of());
    fields.add("db", Words.of(database));
    switch (message) {
      case ReplicationMessage.Prepare prepare -> {
        fields.add("kind", "prepare");
        fields.add("ballot", Words.of(prepare.ballot()));
      }
      case ReplicationMessage.Accept accept -> {
        fields.add("kind", "accept");
        fields.add("ballot", Words.of(accept.ballot()));
        addRecord(fields, accept.record());
      }
      case ReplicationMessage.Answer answer -> {
        fields.add("kind", "answer");
        addCopy(fields, answer.copy());
      }
      case ReplicationMessage.MoveTarget(NodeName node) -> {
        fields.add("kind", "target");
        fields.add("node", Words.of(node));
      }
      case ReplicationMessage.CheckRequest(long question) -> {
        fields.add("kind", "check");
        fields.add("question", Words.of(question));
      }
      case ReplicationMessage.CheckAnswer(long question, boolean passed) -> {
        fields.add("kind", "checked");
        fields.add("question", Words.of(question));
        fields.add("passed", flag(passed));
      }
      case ReplicationMessage.Report report -> {
        fields.add("kind", "report");
        addReport(fields, report);
      }
    }
    return fields.texts();
  }

  /** Also empty for a kind of message that a later release has added. */
  public static Optional<Addressed> decode(List<Message.Text> texts) {
    Fields fields = new Fields(MESSAGE_PREFIX, texts);
    try {
      ReplicationMessage message =
          switch (fields.text("kind")) {
            case "prepare" -> new ReplicationMessage.Prepare(fields.words("ballot").ballot());
            case "accept" ->
                new ReplicationMessage.Accept(fields.words("ballot").ballot(), readRecord(fields));
            case "answer" -> new ReplicationMessage.Answer(readCopy(fields));
            case "target" -> new ReplicationMessage.MoveTarget(fields.words("node").node());
            case "check" -> new ReplicationMessage.CheckRequest(fields.words("question").number());
            case "checked" ->
                new ReplicationMessage.CheckAnswer(
                    fields.words("question").number(), fields.words("passed").number() != 0);
            case "report" -> readReport(fields);
            default -> throw new MalformedException();
          };
      String database = fields.text("db");
      Words.require(!database.isEmpty());
      return Optional.of(new Addressed(database, message));
    } catch (MalformedException _) {
      return Optional.empty();
    }
  }

  /** Returns one line for each field: its name, a space and its value. */
  public static String encodeCopy(StoredCopy copy) {
    Fields fields = new Fields("", List.of());
    addCopy(fields, copy);
    return fields.texts().stream()
        .map(it -> it.name() + " " + it.value() + "\n")
        .collect(joining());
  }

  public static Optional<StoredCopy> decodeCopy(String text) {
    List<Message.Text> texts = new ArrayList<>();
    for (String line : text.lines().toList()) {
      int space = line.indexOf(' ');
      if (space > 0) {
        texts.add(new Message.Text(line.substring(0, space), line.substring(space + 1)));
      }
    }
    try {
      return Optional.of(readCopy(new Fields("", texts)));
    } catch (MalformedException _) {
      return Optional.empty();
    }
  }

  private static void addCopy(Fields fields, StoredCopy copy) {
    fields.add("id", Words.of(copy.id()));
    fields.add("promised", Words.of(copy.promised()));
    fields.add("accepted", Words.of(copy.accepted()));
    copy.record().ifPresent(record -> addRecord(fields, record));
  }

  private static StoredCopy readCopy(Fields fields) throws MalformedException {
    return new StoredCopy(
        fields.words("id").number(),
        fields.words("promised").ballot(),
        fields.words("accepted").ballot(),
        fields.has("version") ? Optional.of(readRecord(fields)) : Optional.empty());
  }

  private static void addRecord(Fields fields, ReplicationRecord record) {
    fields.add("version", Words.of(record.version()), Words.of(record.changedAt()));
    fields.add("primary", Words.of(record.primary()));
    fields.add("address", Words.of(record.address()));
    record.replica().ifPresent(replica -> fields.add("replica", Words.of(replica)));
    fields.add("lineage", Words.of(record.lineage().number()));
    fields.add("system", Words.of(record.lineage().systemId()));
    fields.add("nodes", record.lineage().nodes().stream().map(Words::of).collect(joining(" ")));
    fields.add("position", Words.of(record.position()));
    fields.add("voters", formatVoters(record.voters().current()));
    fields.add("former", formatVoters(record.voters().former()));
  }

  private static ReplicationRecord readRecord(Fields fields) throws MalformedException {
    Words versionAndTime = fields.words("version");
    long version = versionAndTime.number();
    NodeName primary = fields.words("primary").node();
    Optional<NodeName> replica =
        fields.has("replica") ? Optional.of(fields.words("replica").node()) : Optional.empty();
    Words.require(!replica.equals(Optional.of(primary)));
    List<NodeName> nodes = readNodes(fields.words("nodes"));
    return new ReplicationRecord(
        version,
        primary,
        fields.text("address"),
        replica,
        ReplicationRecord.Lineage.of(
            fields.words("lineage").number(), fields.text("system"), nodes),
        fields.words("position").position(),
        new Voters(readVoters(fields.words("voters")), readVoters(fields.words("former"))),
        versionAndTime.number());
  }

  private static List<NodeName> readNodes(Words words) throws MalformedException {
    List<NodeName> nodes = new ArrayList<>();
    while (words.hasNext()) {
      nodes.add(words.node());
    }
    return nodes;
  }

  private static String formatVoters(SortedMap<NodeName, Long> voters) {
    return voters.entrySet().stream()
        .map(voter -> Words.of(voter.getKey()) + " " + Words.of(voter.getValue()))
        .collect(joining(" "));
  }

  private static SortedMap<NodeName, Long> readVoters(Words words) throws MalformedException {
    SortedMap<NodeName, Long> voters = new TreeMap<>();
    while (words.hasNext()) {
      voters.put(words.node(), words.number());
    }
    return voters;
  }

  private static void addReport(Fields fields, ReplicationMessage.Report report) {
    fields.add("id", Words.of(report.copyId()));
    fields.add("accepted", Words.of(report.accepted()));
    fields.add("floor", Words.of(report.lineage()), Words.of(report.floor()));
    fields.add("condition", report.condition().name());
    fields.add("detail", Words.escape(report.detail(), DETAIL_LENGTH_MAX));
    report.eligible().ifPresent(eligible -> fields.add("eligible", flag(eligible)));
    fields.add("secured", Words.of(report.secured()));
    fields.add(
        "lags",
        report.lags().stream()
            .map(
                it -> Words.of(it.node()) + " " + flag(it.streaming()) + " " + Words.of(it.bytes()))
            .collect(joining(" ")));
    fields.add(
        "delays",
        report.lags().stream().map(it -> Words.of(it.millis().orElse(-1))).collect(joining(" ")));
    addReadiness(fields, report.readiness());
    fields.add("awaited", report.keptLog().nodes().stream().map(Words::of).collect(joining(" ")));
    fields.add("kept", Words.of(report.keptLog().bytes()));
    fields.add("address", Words.of(report.address()));
  }

  private static void addReadiness(Fields fields, ServerReadiness readiness) {
    int length = 0;
    for (int i = 0; i < readiness.unmet().size(); i++) {
      UnmetCondition condition = readiness.unmet().get(i);
      String cause = Words.escape(condition.cause(), DETAIL_LENGTH_MAX);
      String advice = Words.escape(condition.remedy().advice(), DETAIL_LENGTH_MAX);
      String command =
          Words.escape(condition.remedy().command(), DETAIL_LENGTH_MAX - advice.length());
      int added = cause.length() + advice.length() + command.length();
      if (length + added > UNMET_LENGTH_MAX) {
        break;
      }
      length += added;
      fields.add("unmet" + i, condition.kind().name());
      fields.add("cause" + i, cause);
      fields.add("remedy" + i, advice);
      fields.add("command" + i, command);
    }
    fields.add("settings", formatSettings(readiness.settings(), UNMET_LENGTH_MAX - length));
    addSlots(fields, readiness.slots());
    fields.add("faults", formatHashes(readiness.catalogFaults(), CatalogFault::sentenceHash));
    fields.add("objects", formatHashes(readiness.catalogFaults(), CatalogFault::objectHash));
    fields.add(
        "checksums",
        readiness.checksums().entrySet().stream()
            .map(it -> it.getKey().name() + " " + Words.of(it.getValue()))
            .collect(joining(" ")));
  }

  private static void addSlots(Fields fields, SlotStatus slots) {
    List<String> readers =
        fit(slots.readers().stream().map(ReplicationCodec::formatReader).toList());
    int omitted = slots.omittedReaders() + slots.readers().size() - readers.size();
    fields.add("readers", String.join(" ", readers));
    fields.add("omitted", omitted > 0 ? Words.of(omitted) : "");
    fields.add("missing", String.join(" ", fit(slots.missing().stream().map(Words::of).toList())));
  }

  private static List<String> fit(List<String> entries) {
    int count = 0;
    for (int length = 0; count < entries.size(); count++) {
      length += entries.get(count).length() + 1;
      if (length > SLOTS_LENGTH_MAX) {
        break;
      }
    }
    return entries.subList(0, count);
  }

  /** The words that may be empty are in the middle. */
  private static String formatReader(OutsideReader reader) {
    return String.join(
        " ",
        flag(reader.logical()),
        Words.of(reader.slot()),
        Words.of(reader.client()),
        flag(reader.connected()),
        Words.of(reader.behindBytes().orElse(-1)));
  }

  private static SlotStatus readSlots(Fields fields) throws MalformedException {
    List<OutsideReader> readers = new ArrayList<>();
    for (Words words = fields.words("readers"); words.hasNext(); ) {
      boolean logical = words.number() != 0;
      String slot = words.text();
      String client = words.text();
      boolean connected = words.number() != 0;
      readers.add(new OutsideReader(slot, client, logical, connected, readOptional(words)));
    }
    List<String> missing = new ArrayList<>();
    for (Words words = fields.words("missing"); words.hasNext(); ) {
      missing.add(words.text());
    }
    return new SlotStatus(
        readers, fields.has("omitted") ? (int) fields.words("omitted").number() : 0, missing);
  }

  private static OptionalLong readOptional(Words words) throws MalformedException {
    long number = words.number();
    return number < 0 ? OptionalLong.empty() : OptionalLong.of(number);
  }

  private static String formatHashes(
      List<CatalogFault> faults, Function<CatalogFault, Integer> hash) {
    return faults.stream().map(hash).map(Integer::toHexString).collect(joining(" "));
  }

  /** One word with all hashes, and then a hash and a name for each name that there is room for. */
  private static String formatSettings(SortedMap<Integer, String> settings, int lengthMax) {
    StringBuilder text = new StringBuilder();
    settings.forEach((hash, _) -> text.append(HexFormat.of().toHexDigits(hash, HASH_DIGITS)));
    settings.forEach((hash, name) -> {
      String pair = " " + Words.of(hash) + " " + Words.of(name);
      text.append(name.isEmpty() || text.length() + pair.length() > lengthMax ? "" : pair);
    });
    return text.length() > lengthMax ? "" : text.toString();
  }

  private static SortedMap<Integer, String> readSettings(Words words) throws MalformedException {
    SortedMap<Integer, String> settings = new TreeMap<>();
    String hashes = words.hasNext() ? words.text() : "";
    for (int end = HASH_DIGITS; end <= hashes.length(); end += HASH_DIGITS) {
      settings.put((int) new Words(hashes.substring(end - HASH_DIGITS, end)).number(), "");
    }
    while (words.hasNext()) {
      settings.replace((int) words.number(), words.text());
    }
    return settings;
  }

  private static String flag(boolean value) {
    return value ? "1" : "0";
  }

  private static ReplicationMessage.Report readReport(Fields fields) throws MalformedException {
    Words lineageAndFloor = fields.words("floor");
    long lineage = lineageAndFloor.number();
    LogPosition floor = lineageAndFloor.position();
    List<ReplicaLag> lags = new ArrayList<>();
    Words words = fields.words("lags");
    Words delays = fields.words("delays");
    while (words.hasNext()) {
      OptionalLong millis = delays.hasNext() ? readOptional(delays) : OptionalLong.empty();
      lags.add(new ReplicaLag(words.node(), words.number() != 0, words.number(), millis));
    }
    return new ReplicationMessage.Report(
        fields.words("id").number(),
        fields.words("accepted").ballot(),
        lineage,
        floor,
        constantNamed(ServerCondition.values(), fields.text("condition"))
            .orElse(ServerCondition.UNKNOWN),
        fields.text("detail"),
        fields.has("eligible")
            ? Optional.of(fields.words("eligible").number() != 0)
            : Optional.empty(),
        fields.words("secured").position(),
        lags,
        readReadiness(fields),
        fields.has("kept")
            ? new KeptLog(readNodes(fields.words("awaited")), fields.words("kept").number())
            : KeptLog.NONE,
        fields.has("address") ? fields.text("address") : "");
  }

  private static ServerReadiness readReadiness(Fields fields) throws MalformedException {
    List<UnmetCondition> unmet = new ArrayList<>();
    for (int i = 0; fields.has("unmet" + i); i++) {
      UnmetCondition.Kind kind =
          constantNamed(UnmetCondition.Kind.values(), fields.text("unmet" + i))
              .orElse(UnmetCondition.Kind.OTHER);
      var remedy = new NextStep(fields.text("remedy" + i), fields.text("command" + i));
      unmet.add(new UnmetCondition(kind, fields.text("cause" + i), remedy));
    }
    SortedMap<ServerReadiness.Aspect, Long> checksums = new TreeMap<>();
    Words words = fields.words("checksums");
    while (words.hasNext()) {
      Optional<ServerReadiness.Aspect> aspect =
          constantNamed(ServerReadiness.Aspect.values(), words.text());
      long checksum = words.number();
      aspect.ifPresent(it -> checksums.put(it, checksum));
    }
    List<CatalogFault> faults = new ArrayList<>();
    Words sentences = fields.words("faults");
    Words objects = fields.words(fields.has("objects") ? "objects" : "faults");
    while (sentences.hasNext()) {
      faults.add(new CatalogFault((int) objects.number(), (int) sentences.number()));
    }
    return new ServerReadiness(unmet, checksums, faults, readSettings(fields.words("settings")))
        .withSlots(readSlots(fields));
  }

  /** A later release may report a constant that this one lacks. */
  private static <E extends Enum<E>> Optional<E> constantNamed(E[] constants, String name) {
    return Stream.of(constants).filter(it -> it.name().equals(name)).findFirst();
  }
}
