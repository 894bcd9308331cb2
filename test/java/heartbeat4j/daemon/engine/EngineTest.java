package heartbeat4j.daemon.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.membership.PeerVersion;
import heartbeat4j.protocol.membership.RestartState;
import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.LinkName;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.NodeUuid;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.policy.ScriptLimits;
import heartbeat4j.protocol.model.policy.Timing;
import heartbeat4j.protocol.model.resource.JobId;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.AdminState;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.model.step.LoadedChange;
import heartbeat4j.protocol.model.step.MemberState;
import heartbeat4j.protocol.model.step.NewerChange;
import heartbeat4j.protocol.model.step.StateChange;
import heartbeat4j.protocol.model.step.TakeoverWaits;
import heartbeat4j.protocol.placement.PlacementFactory;
import heartbeat4j.protocol.replication.wire.ReplicationCodec;
import heartbeat4j.protocol.resources.address.AddressPolicy;
import heartbeat4j.protocol.resources.address.FakeHost;
import heartbeat4j.protocol.wire.Encoded;
import heartbeat4j.protocol.wire.EncodingOptions;
import heartbeat4j.protocol.wire.Envelope;
import heartbeat4j.protocol.wire.Field;
import heartbeat4j.protocol.wire.auth.Key;
import heartbeat4j.protocol.wire.auth.Keyring;
import heartbeat4j.protocol.wire.auth.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What alice's engine puts on the wire for bob. */
class EngineTest {
  private static final NodeName ALICE = NodeName.of("alice");
  private static final NodeName BOB = NodeName.of("bob");
  private static final LinkName LINK = new LinkName("eth0");
  private static final Moment START = new Moment(1_000_000_000_000L);
  private static final Keyring KEYRING =
      Keyring.of(1, List.of(Key.of(1, Method.SHA1, "secret".getBytes(UTF_8))));

  private static final Body ACTIVE =
      new Body.Status("active", OptionalLong.empty(), true, Optional.empty());

  private final RecordingEffects effects = new RecordingEffects();
  private Engine engine;

  @BeforeEach
  void startEngine() {
    engine = Engine.create(START, engineConfig(ALICE, BOB), new Generation(7), List.of(), effects);
    engine.onTimePassed(START);
  }

  static EngineConfig engineConfig(NodeName self, NodeName... peers) {
    Duration second = Duration.ofSeconds(1);
    Timing timing =
        new Timing(
            second,
            second.multipliedBy(3),
            second.multipliedBy(5),
            second.multipliedBy(20),
            Duration.ofMillis(250));
    Policy policy =
        Policy.builder(self, Stream.concat(Stream.of(self), Stream.of(peers)).toList(), timing)
            .links(List.of(LINK))
            .limits(new ScriptLimits(second, second, second, 1, second))
            .build();
    return new EngineConfig(
        policy,
        new AddressPolicy(Optional.empty(), false, false),
        KEYRING,
        EncodingOptions.DEFAULT,
        new NodeUuid(1, 1),
        PlacementFactory.STANDARD);
  }

  private void sendScriptMessage(String type, String value) {
    engine.onScriptMessage(
        START, List.of(new Message.Text("t", type), new Message.Text("word", value)));
  }

  @Test
  void scriptCannotSendReplicationMessages() {
    effects.packets.clear();

    engine.onScriptMessage(
        START,
        List.of(new Message.Text("t", ReplicationCodec.TYPE), new Message.Text("dest", "*")));

    assertEquals(List.of(), effects.messages());
    assertTrue(effects.lines.stream().anyMatch(line -> line.contains("only the daemon may send")));
  }

  /** Heartbeat 3 would request a skipped sequence number four times a second, forever. */
  @Test
  void messageThatCannotBeSentLeavesNoGapInTheNumbering() {
    sendScriptMessage("word", "before");
    sendScriptMessage("word", "no text may hold a \0");
    sendScriptMessage("word", "behind");

    List<Message> sent = effects.messages();
    for (int i = 1; i < sent.size(); i++) {
      assertEquals(sent.get(i - 1).header().sequence() + 1, sent.get(i).header().sequence());
    }
    assertEquals(
        List.of("before", "behind"),
        sent.stream()
            .flatMap(message -> message.extra().stream())
            .map(Message.Text::value)
            .toList());
    assertTrue(effects.lines.stream().anyMatch(line -> line.startsWith("message not sent: ")));
  }

  @Test
  void retransmittedPacketsAreIdenticalToTheOriginals() {
    receive(1, new Body.Status("active", OptionalLong.empty(), true, Optional.empty()));
    for (int i = 0; i < 600; i++) {
      sendScriptMessage("word", "number " + i);
    }
    int size = effects.packets.size();
    List<byte[]> before = List.copyOf(effects.packets.subList(size - 500, size));
    long last = effects.messages().getLast().header().sequence();
    effects.packets.clear();

    for (long first = last - 499; first <= last; first += 50) {
      receive(0, new Body.Retransmit(first, first + 49));
    }

    assertEquals(500, effects.packets.size());
    for (int i = 0; i < 500; i++) {
      assertArrayEquals(before.get(i), effects.packets.get(i));
    }
  }

  @Test
  void requestForAMessageNoLongerInTheHistoryIsRefused() {
    receive(1, new Body.Status("active", OptionalLong.empty(), true, Optional.empty()));
    for (int i = 0; i < 600; i++) {
      sendScriptMessage("word", "number " + i);
    }
    effects.packets.clear();

    receive(0, new Body.Retransmit(101, 101));

    assertEquals(
        List.of(new Body.CannotRetransmit(101, "seqno too low")),
        effects.messages().stream().map(Message::body).toList());
  }

  @Test
  void senderWithAnotherKeyGetsOneShortAnswerWithTheNextHeartbeat() {
    effects.expectsBadSignatures = true;
    byte[] forged = Envelope.seal("###\n8:(0)t=any,%%%\n".getBytes(UTF_8), "1 forged");
    engine.onPacket(START, forged, LINK, "192.0.2.9");
    engine.onPacket(START, forged, LINK, "192.0.2.9");
    engine.onPacket(START, Envelope.unverifiable(), LINK, "192.0.2.10");

    engine.onTimePassed(START.plus(Duration.ofSeconds(1)));
    engine.onTimePassed(START.plus(Duration.ofSeconds(2)));

    assertEquals(List.of("192.0.2.9 ###\n%%%\n3:0 -,"), effects.answers);
  }

  @Test
  void heartbeatOfARemovedNodeIsAnsweredOnceAndAtOneAddress() {
    RecordingEffects sent = new RecordingEffects();
    EngineConfig config = engineConfig(NodeName.of("carol"), ALICE);
    Engine carol = Engine.create(START, config, new Generation(3), List.of(), sent);

    for (int second = 0; second < 3; second++) {
      Moment now = START.plus(Duration.ofSeconds(second));
      if (second < 2) {
        carol.onTimePassed(now);
      }
      for (String source : List.of("192.0.2.3", "192.0.2.66")) {
        sent.packets.forEach(it -> engine.onPacket(now, it, LINK, source));
      }
      engine.onTimePassed(now.plus(Duration.ofSeconds(1)));
    }

    assertEquals(
        List.of("192.0.2.3", "192.0.2.3"),
        effects.answers.stream().map(it -> it.substring(0, it.indexOf(' '))).toList());
  }

  @ParameterizedTest
  @CsvSource({"true, 5.0.0, true", "true, 4.5.0, false", "false, 5.0.0, false"})
  void heartbeatsAreEncryptedIfTheFilesHavePasswordsAndThePeerCanDecrypt(
      boolean passwords, String version, boolean encrypted) {
    engine.protectPasswordsOf(filesWith(passwords));
    engine.onTimePassed(START.plus(Duration.ofSeconds(1)));
    assertEquals(passwords, isLastPacketEncrypted());

    receive(1, ACTIVE, PeerVersion.toMessageField(version));
    engine.onTimePassed(START.plus(Duration.ofSeconds(2)));

    assertEquals(encrypted, isLastPacketEncrypted());
  }

  @Test
  void encryptionResumesWhenTheOlderPeerHasBeenUpgraded() {
    engine.protectPasswordsOf(filesWith(true));
    receive(1, ACTIVE, PeerVersion.toMessageField("4.5.0"));
    receive(2, ACTIVE, PeerVersion.toMessageField("5.0.0"));

    engine.onTimePassed(START.plus(Duration.ofSeconds(1)));

    assertTrue(isLastPacketEncrypted());
  }

  /** It repeats the names and checksums of that peer, for example in its votes. */
  @Test
  void nodeWithoutPasswordsEncryptsOnceAPeerDoes() {
    RecordingEffects sent = new RecordingEffects();
    Engine bob = Engine.create(START, engineConfig(BOB, ALICE), new Generation(3), List.of(), sent);
    bob.protectPasswordsOf(filesWith(true));
    bob.onTimePassed(START);

    sent.packets.forEach(it -> engine.onPacket(START, it, LINK, "192.0.2.2"));
    engine.onTimePassed(START.plus(Duration.ofSeconds(1)));

    assertTrue(isLastPacketEncrypted());
  }

  /** It would otherwise consider this node dead, and take its groups. */
  @Test
  void removedNodeOfAnOlderReleaseGetsAnAnswerThatItCanRead() {
    RecordingEffects sent = new RecordingEffects();
    sent.hostFields = List.of(PeerVersion.toMessageField("4.5.0"));
    EngineConfig config = engineConfig(NodeName.of("carol"), ALICE);
    Engine.create(START, config, new Generation(3), List.of(), sent).onTimePassed(START);
    engine.protectPasswordsOf(filesWith(true));

    sent.packets.forEach(it -> engine.onPacket(START, it, LINK, "192.0.2.3"));
    engine.onTimePassed(START.plus(Duration.ofSeconds(1)));
    engine.onTimePassed(START.plus(Duration.ofSeconds(2)));

    assertTrue(effects.answers.getFirst().contains("h4j_files=auto_failback="));
    assertTrue(isLastPacketEncrypted());
  }

  private static LoadedChange filesWith(boolean passwords) {
    return new LoadedChange(
        Optional.empty(), List.of(), "", new TreeMap<>(), new TreeMap<>(), passwords);
  }

  private boolean isLastPacketEncrypted() {
    return effects.packets.stream()
        .map(it -> new String(it, UTF_8))
        .filter(it -> it.contains("t=status"))
        .toList()
        .getLast()
        .contains("h4j_encrypted");
  }

  private void receive(long sequence, Body body, Message.Text... extra) {
    Message.Header header =
        new Message.Header(
            BOB,
            new NodeUuid(2, 2),
            sequence,
            new Generation(9),
            1,
            "",
            3,
            Optional.of(ALICE),
            NodeUuid.UNKNOWN);
    SignedMessageCodec codec = new SignedMessageCodec(KEYRING, EncodingOptions.DEFAULT);
    if (codec.encodeBody(new Message(header, body, List.of(extra)))
        instanceof Encoded.Body(byte[] text)) {
      engine.onPacket(START, codec.signPacket(text), LINK, "192.0.2.2");
    }
  }

  /** Records the packets and log lines of the engine. */
  private static final class RecordingEffects implements Effects {
    private final List<byte[]> packets = new ArrayList<>();
    private final List<String> answers = new ArrayList<>();
    private final List<String> lines = new ArrayList<>();
    private boolean expectsBadSignatures;
    private List<Message.Text> hostFields = List.of();

    private List<Message> messages() {
      SignedMessageCodec codec = new SignedMessageCodec(KEYRING, EncodingOptions.DEFAULT);
      return packets.stream()
          .map(codec::verifyAndDecodePacket)
          .map(result -> ((SignedMessageCodec.Result.Accepted) result).message())
          .toList();
    }

    @Override
    public void transmit(byte[] packet) {
      packets.add(packet);
    }

    @Override
    public void transmitToUnlisted(LinkName link, String address, byte[] packet) {
      answers.add(address + " " + new String(packet, UTF_8));
    }

    @Override
    public void ping(NodeName node, byte[] packet) {}

    @Override
    public void runScript(Action.RunScript job) {}

    @Override
    public void perform(Action.HostAction action) {}

    @Override
    public void onHeartbeatSent(OptionalInt lease) {}

    @Override
    public AddressEffects addressEffects() {
      return new FakeHost();
    }

    @Override
    public void exitLeavingResourcesRunning(Moment until) {}

    @Override
    public void runHandler(String type, List<Message.Text> fields, String ownState) {}

    @Override
    public void log(Notice notice) {
      lines.add(notice.line());
    }

    @Override
    public void onPacketDropped(LinkName link, DropReason reason, String text) {
      if (!expectsBadSignatures || reason != DropReason.BAD_SIGNATURE) {
        throw new AssertionError(text);
      }
    }

    @Override
    public Optional<Generation> allocateNextGeneration(Generation floor) {
      return Optional.empty();
    }

    @Override
    public long wallSeconds() {
      return 1_700_000_000L;
    }

    @Override
    public String loadAverage() {
      return "";
    }

    @Override
    public void exit(String reason) {
      throw new AssertionError(reason);
    }

    @Override
    public void transmitSerial(byte[] body, boolean heartbeat, boolean background) {}

    @Override
    public void abortScript(JobId job) {}

    @Override
    public void keepWatchdogArmed() {}

    @Override
    public SortedMap<NodeName, Generation> storedPeerGenerations() {
      return new TreeMap<>();
    }

    @Override
    public AdminState storedAdminState() {
      return AdminState.NONE;
    }

    @Override
    public Optional<NewerChange> storedNewerChange() {
      return Optional.empty();
    }

    @Override
    public TakeoverWaits storedTakeoverWait() {
      return TakeoverWaits.NONE;
    }

    @Override
    public MemberState storedMembers() {
      return MemberState.NONE;
    }

    @Override
    public void storeRestartState(RestartState state) {}

    @Override
    public Optional<RestartState> takeRestartState() {
      return Optional.empty();
    }

    @Override
    public void observePeers(List<Peer> peers) {}

    @Override
    public List<Message.Text> extraHeartbeatFields() {
      return hostFields;
    }

    @Override
    public void notifyClients(Supplier<List<Field>> message, boolean changed) {}

    @Override
    public void onStep(Moment now, Event input, List<StateChange> changes, List<Action> actions) {}

    @Override
    public void onOutOfBandMessage(Message message) {}
  }
}
