package heartbeat4j.protocol.replication.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.model.NextStep;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.OutsideReader;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.replication.model.Ballot;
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
import heartbeat4j.protocol.wire.Segment;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The text of messages and stored copies, with seeded random values. */
class ReplicationCodecTest {
  private static final String DATABASE = "primary::postgresql::15/main";
  private static final int RUNS = 500;

  /** A generous size of the header and the signature. */
  private static final int HEADER_BYTES = 300;

  private final Random random = new Random(1);

  @Test
  void everyMessageSurvivesEncodingAsPrintableAscii() {
    for (int i = 0; i < RUNS; i++) {
      ReplicationMessage message = message();

      List<Message.Text> fields = ReplicationCodec.encode(DATABASE, message);

      assertEquals(addressed(message), ReplicationCodec.decode(fields));
      fields.forEach(field -> assertTrue(field.value().matches("[ -~]+"), field::toString));
    }
  }

  @Test
  void everyCopySurvivesEncoding() {
    for (int i = 0; i < RUNS; i++) {
      StoredCopy copy = copy();

      assertEquals(
          Optional.of(copy), ReplicationCodec.decodeCopy(ReplicationCodec.encodeCopy(copy)));
    }
  }

  @Test
  void fieldsOfLaterReleasesAreIgnored() {
    ReplicationMessage message = new ReplicationMessage.Answer(copy());
    List<Message.Text> fields = new ArrayList<>(ReplicationCodec.encode(DATABASE, message));
    fields.add(new Message.Text("r_later", "% 1 2"));
    fields.replaceAll(
        it -> it.name().equals("r_id") ? new Message.Text("r_id", it.value() + " more") : it);

    assertEquals(addressed(message), ReplicationCodec.decode(fields));
  }

  @Test
  void damagedFieldsAreRejectedOrYieldValidMessages() {
    int rejected = 0;
    for (int i = 0; i < 10 * RUNS; i++) {
      List<Message.Text> fields = new ArrayList<>(ReplicationCodec.encode(DATABASE, message()));
      Message.Text field = fields.remove(random.nextInt(fields.size()));
      String start = field.value().substring(0, random.nextInt(field.value().length()));
      List<String> ends = List.of("", "%", "%00", "%0000", " ", "-1", "f".repeat(16), text());
      fields.add(new Message.Text(field.name(), start + ends.get(random.nextInt(ends.size()))));

      Optional<ReplicationCodec.Addressed> decoded = ReplicationCodec.decode(fields);

      rejected += decoded.isEmpty() ? 1 : 0;
      decoded.ifPresent(it ->
          assertEquals(
              decoded,
              ReplicationCodec.decode(ReplicationCodec.encode(it.database(), it.message()))));
    }
    assertTrue(rejected > RUNS, "rejected " + rejected);
  }

  @Test
  void reportWithoutChecksOrWithThoseOfALaterReleaseIsRead() {
    List<Message.Text> fields = new ArrayList<>(ReplicationCodec.encode(DATABASE, report("")));
    fields.removeIf(it ->
        it.name().matches("r_(unmet.|cause.|remedy.|command.|checksums|faults|objects|settings)"));
    assertEquals(ServerReadiness.NONE, readinessIn(fields));

    fields.add(new Message.Text("r_unmet0", "LATER"));
    fields.add(new Message.Text("r_checksums", "LATER 1 LISTENER 2"));

    assertEquals(
        new ServerReadiness(
            List.of(new UnmetCondition(UnmetCondition.Kind.OTHER, "", "")),
            new TreeMap<>(Map.of(ServerReadiness.Aspect.LISTENER, 2L)),
            List.of(),
            new TreeMap<>()),
        readinessIn(fields));
  }

  @Test
  void faultsOfThePreviousReleaseAreComparedByTheirSentences() {
    List<Message.Text> fields = new ArrayList<>(ReplicationCodec.encode(DATABASE, report("")));
    fields.removeIf(it -> it.name().matches("r_(faults|objects)"));
    fields.add(new Message.Text("r_faults", "2a"));

    CatalogFault fault = readinessIn(fields).catalogFaults().getFirst();

    assertTrue(fault.isSameAs(new CatalogFault(7, 0x2a)));
    assertFalse(fault.isSameAs(new CatalogFault(7, 8)));
  }

  @Test
  void lagsOfAReleaseWithoutTheirTimesAreRead() {
    List<Message.Text> fields = new ArrayList<>(ReplicationCodec.encode(DATABASE, report("")));
    fields.removeIf(it -> it.name().matches("r_(lags|delays)"));
    fields.add(new Message.Text("r_lags", "bob 1 2a"));

    var decoded =
        (ReplicationMessage.Report) ReplicationCodec.decode(fields).orElseThrow().message();

    assertEquals(
        List.of(new ReplicaLag(NodeName.of("bob"), true, 0x2a, OptionalLong.empty())),
        decoded.lags());
  }

  @Test
  void reportOfAReleaseWithoutKeptLogIsRead() {
    List<Message.Text> fields = new ArrayList<>(ReplicationCodec.encode(DATABASE, report("")));
    fields.removeIf(it -> it.name().matches("r_(kept|awaited)"));

    var decoded =
        (ReplicationMessage.Report) ReplicationCodec.decode(fields).orElseThrow().message();

    assertEquals(KeptLog.NONE, decoded.keptLog());
  }

  @Test
  void readersThatDoNotFitAreCounted() {
    List<OutsideReader> readers =
        IntStream.range(0, 100)
            .mapToObj(i ->
                i % 2 == 0
                    ? new OutsideReader("slot" + i, "", true, false, OptionalLong.empty())
                    : new OutsideReader("", "dave at ::1", false, true, OptionalLong.of(i)))
            .toList();
    var report =
        new ReplicationMessage.Report(
            1,
            Ballot.NONE,
            0,
            LogPosition.NONE,
            ServerCondition.PRIMARY,
            "",
            Optional.empty(),
            LogPosition.NONE,
            List.of(),
            ServerReadiness.NONE.withSlots(new SlotStatus(readers, 0, List.of("feed", "site"))),
            KeptLog.NONE,
            "");

    SlotStatus slots = readinessIn(ReplicationCodec.encode(DATABASE, report)).slots();

    assertTrue(slots.readers().size() > 10 && slots.omittedReaders() > 0, slots.toString());
    assertEquals(readers.subList(0, 100 - slots.omittedReaders()), slots.readers());
    assertEquals(List.of("feed", "site"), slots.missing());
  }

  private static ServerReadiness readinessIn(List<Message.Text> fields) {
    return ((ReplicationMessage.Report) ReplicationCodec.decode(fields).orElseThrow().message())
        .readiness();
  }

  @Test
  void longDetailIsCut() {
    List<Message.Text> fields = ReplicationCodec.encode(DATABASE, report("x".repeat(5000)));

    var decoded =
        (ReplicationMessage.Report) ReplicationCodec.decode(fields).orElseThrow().message();

    assertEquals("x".repeat(ReplicationCodec.DETAIL_LENGTH_MAX), decoded.detail());
  }

  @Test
  void answerWithNineChangingVotersFitsOnePacket() {
    SortedMap<NodeName, Long> voters = new TreeMap<>();
    IntStream.range(0, 9).forEach(i -> voters.put(NodeName.of("database" + i), -1L));
    ReplicationRecord record =
        new ReplicationRecord(
            1000,
            voters.firstKey(),
            "198.51.100.101:5432",
            Optional.of(voters.lastKey()),
            ReplicationRecord.Lineage.of(1, "7312345678901234567", voters.keySet()),
            new LogPosition(100, 1L << 44),
            new Voters(voters, voters),
            1_800_000_000);
    Ballot ballot = new Ballot(1_800_000_000_000L, -1);
    StoredCopy copy = new StoredCopy(-1, ballot, ballot, Optional.of(record));

    int bytes =
        ReplicationCodec.encode(DATABASE, new ReplicationMessage.Answer(copy)).stream()
            .mapToInt(it -> (it.name() + "=" + it.value() + "\n").length())
            .sum();

    assertTrue(bytes + HEADER_BYTES <= 1472, bytes + " bytes");
    assertTrue(bytes <= Segment.PAYLOAD_BYTES_MAX, bytes + " bytes");
  }

  private static Optional<ReplicationCodec.Addressed> addressed(ReplicationMessage message) {
    return Optional.of(new ReplicationCodec.Addressed(DATABASE, message));
  }

  private ReplicationMessage message() {
    return switch (random.nextInt(7)) {
      case 0 -> new ReplicationMessage.Prepare(ballot());
      case 1 -> new ReplicationMessage.Accept(ballot(), record());
      case 2 -> new ReplicationMessage.Answer(copy());
      case 3 -> new ReplicationMessage.CheckRequest(random.nextLong());
      case 4 -> new ReplicationMessage.CheckAnswer(random.nextLong(), random.nextBoolean());
      case 5 -> new ReplicationMessage.MoveTarget(record().primary());
      default -> report(text());
    };
  }

  private ReplicationMessage.Report report(String detail) {
    ServerCondition[] conditions = ServerCondition.values();
    return new ReplicationMessage.Report(
        random.nextLong(),
        ballot(),
        random.nextLong(),
        position(),
        conditions[random.nextInt(conditions.length)],
        detail,
        Optional.of(random.nextBoolean()).filter(_ -> random.nextBoolean()),
        position(),
        voters().keySet().stream()
            .map(node ->
                new ReplicaLag(
                    node,
                    random.nextBoolean(),
                    random.nextLong(),
                    random.longs(random.nextInt(2), 0, 1L << 40).findAny()))
            .toList(),
        readiness(),
        new KeptLog(List.copyOf(voters().keySet()), random.nextLong()),
        random.nextBoolean() ? "" : "[2001:db8::1]:5432");
  }

  private ServerReadiness readiness() {
    UnmetCondition.Kind[] kinds = UnmetCondition.Kind.values();
    SortedMap<ServerReadiness.Aspect, Long> checksums = new TreeMap<>();
    Stream.of(ServerReadiness.Aspect.values())
        .filter(_ -> random.nextBoolean())
        .forEach(it -> checksums.put(it, random.nextLong()));
    SortedMap<Integer, String> settings = new TreeMap<>();
    random
        .ints(random.nextInt(4), 0, 1 << 16)
        .forEach(it -> settings.put(it, it % 2 == 0 ? "" : "work_mem"));
    return new ServerReadiness(
        Stream.generate(() ->
                new UnmetCondition(
                    kinds[random.nextInt(kinds.length)], text(), new NextStep(text(), text())))
            .limit(random.nextInt(3))
            .toList(),
        checksums,
        random.ints(random.nextInt(3)).mapToObj(it -> new CatalogFault(it, ~it)).toList(),
        settings);
  }

  private StoredCopy copy() {
    return new StoredCopy(
        random.nextLong(),
        ballot(),
        ballot(),
        Optional.of(record()).filter(_ -> random.nextBoolean()));
  }

  private ReplicationRecord record() {
    return new ReplicationRecord(
        random.nextLong(),
        new NodeName("a" + text()),
        text(),
        Optional.of(new NodeName("b" + text())).filter(_ -> random.nextBoolean()),
        ReplicationRecord.Lineage.of(random.nextLong(), text(), voters().keySet()),
        position(),
        new Voters(voters(), voters()),
        random.nextLong());
  }

  private SortedMap<NodeName, Long> voters() {
    SortedMap<NodeName, Long> voters = new TreeMap<>();
    for (int i = random.nextInt(4); i > 0; i--) {
      voters.put(new NodeName("n" + text()), random.nextLong());
    }
    return voters;
  }

  private Ballot ballot() {
    return new Ballot(random.nextLong(), random.nextLong());
  }

  private LogPosition position() {
    return new LogPosition(random.nextInt(100), random.nextLong(Long.MAX_VALUE));
  }

  private String text() {
    String alphabet = "aZ0 +%:,\t\r\u00e4\u20ac";
    StringBuilder text = new StringBuilder();
    random
        .ints(random.nextInt(6), 0, alphabet.length())
        .forEach(i -> text.append(alphabet.charAt(i)));
    return text.toString();
  }
}
