package heartbeat4j.protocol.replication.status;

import heartbeat4j.config.model.DatabaseResource;
import heartbeat4j.daemon.control.status.StatusEditor;
import heartbeat4j.protocol.model.NextStep;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.replication.model.Ballot;
import heartbeat4j.protocol.replication.model.KeptLog;
import heartbeat4j.protocol.replication.model.LogPosition;
import heartbeat4j.protocol.replication.model.ReplicaLag;
import heartbeat4j.protocol.replication.model.ReplicationMessage.Report;
import heartbeat4j.protocol.replication.model.ReplicationRecord;
import heartbeat4j.protocol.replication.model.ReplicationRecord.Lineage;
import heartbeat4j.protocol.replication.model.ReplicationSettings;
import heartbeat4j.protocol.replication.model.ReplicationView;
import heartbeat4j.protocol.replication.model.ServerCondition;
import heartbeat4j.protocol.replication.model.ServerReadiness;
import heartbeat4j.protocol.replication.model.SlotStatus;
import heartbeat4j.protocol.replication.model.UnmetCondition;
import heartbeat4j.protocol.replication.model.Voters;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The status of the primary alice, its synchronous replica bob and the witness carol, as bob sees
 * it. The methods introduce faults.
 */
public final class DatabaseFixture {
  public static final NodeName ALICE = NodeName.of("alice");
  public static final NodeName BOB = NodeName.of("bob");
  public static final NodeName CAROL = NodeName.of("carol");
  public static final String NAME = "primary::postgresql::15/main";
  public static final long VERSION = 7;

  private static final List<NodeName> MEMBERS = List.of(ALICE, BOB, CAROL);
  private static final LogPosition FLOOR = new LogPosition(1, 3 << 20);
  private static final LogPosition SECURED = new LogPosition(1, 1 << 20);

  private final Map<NodeName, ServerCondition> conditions =
      new TreeMap<>(
          Map.of(
              ALICE, ServerCondition.PRIMARY,
              BOB, ServerCondition.STREAMING,
              CAROL, ServerCondition.WITNESS));
  private final Map<NodeName, String> details = new TreeMap<>();
  private final Map<NodeName, List<UnmetCondition>> unmet = new TreeMap<>();
  private final Map<NodeName, SortedMap<ServerReadiness.Aspect, Long>> checksums = new TreeMap<>();
  private final Map<NodeName, SortedMap<Integer, String>> settings = new TreeMap<>();
  private final Set<NodeName> dead = new TreeSet<>();
  private final Set<NodeName> blank = new TreeSet<>();
  private final Set<NodeName> emptied = new TreeSet<>();
  private final Set<NodeName> ineligible = new TreeSet<>();
  private final SortedSet<NodeName> incomplete = new TreeSet<>();
  private final StatusEditor editor = new StatusEditor();
  private List<NodeName> dataNodes = List.of(ALICE, BOB);
  private List<NodeName> readOnly = List.of();
  private Optional<NodeName> replica = Optional.of(BOB);
  private NodeName self = BOB;
  private String group = "192.0.2.10";
  private String owner = "alice";
  private boolean confirmed = true;
  private boolean listsReplicas = true;
  private final Map<NodeName, SlotStatus> slots = new TreeMap<>();
  private long lag;
  private OptionalLong lagMillis = OptionalLong.empty();
  private OptionalLong unarchivedFiles = OptionalLong.empty();
  private KeptLog keptLog = KeptLog.NONE;

  public DatabaseFixture seenBy(NodeName node) {
    self = node;
    return this;
  }

  public DatabaseFixture readOnly(NodeName node) {
    readOnly = List.of(node);
    return this;
  }

  public DatabaseFixture inGroup(String firstResource) {
    group = firstResource;
    return this;
  }

  public DatabaseFixture report(NodeName node, ServerCondition condition, String detail) {
    conditions.put(node, condition);
    details.put(node, detail);
    return this;
  }

  public DatabaseFixture unmet(
      NodeName node, UnmetCondition.Kind kind, String cause, String advice) {
    return unmet(node, kind, cause, new NextStep(advice));
  }

  public DatabaseFixture unmet(
      NodeName node, UnmetCondition.Kind kind, String cause, NextStep remedy) {
    unmet
        .computeIfAbsent(node, _ -> new ArrayList<>())
        .add(new UnmetCondition(kind, cause, remedy));
    return this;
  }

  DatabaseFixture checksum(NodeName node, ServerReadiness.Aspect aspect, long value) {
    checksums.computeIfAbsent(node, _ -> new TreeMap<>()).put(aspect, value);
    return this;
  }

  DatabaseFixture settings(NodeName node, ServerReadiness readiness) {
    checksums.put(node, readiness.checksums());
    settings.put(node, readiness.settings());
    return this;
  }

  DatabaseFixture emptied(NodeName node) {
    emptied.add(node);
    return report(node, ServerCondition.NEEDS_COPY, "its data directory is empty");
  }

  public DatabaseFixture slots(NodeName node, SlotStatus status) {
    slots.put(node, status);
    return this;
  }

  public DatabaseFixture lagging(long bytes) {
    lag = bytes;
    return this;
  }

  public DatabaseFixture lagging(long bytes, long millis) {
    lagMillis = OptionalLong.of(millis);
    return lagging(bytes);
  }

  /** The node that shows the status has checked its server. */
  public DatabaseFixture checked(long unarchived) {
    unarchivedFiles = OptionalLong.of(unarchived);
    return checksum(self, ServerReadiness.Aspect.PASSWORD, 1);
  }

  public DatabaseFixture keepingLogFor(NodeName node, long bytes) {
    keptLog = new KeptLog(List.of(node), bytes);
    return this;
  }

  public DatabaseFixture withoutReplica() {
    replica = Optional.empty();
    return this;
  }

  /** Bob was dropped from the record, and then alice died. */
  public DatabaseFixture withOnlyStaleNode() {
    return withoutReplica().report(BOB, ServerCondition.NOT_STREAMING, "").dead(ALICE).unowned();
  }

  public DatabaseFixture withThirdDataNode() {
    dataNodes = MEMBERS;
    return report(CAROL, ServerCondition.STREAMING, "");
  }

  /** Its last report is still recent. */
  public DatabaseFixture dead(NodeName node) {
    dead.add(node);
    return this;
  }

  DatabaseFixture silent(NodeName node) {
    conditions.remove(node);
    return this;
  }

  /** It has lost its copy of the record. */
  public DatabaseFixture blank(NodeName node) {
    blank.add(node);
    return incomplete(node);
  }

  DatabaseFixture incomplete(NodeName node) {
    incomplete.add(node);
    return this;
  }

  public DatabaseFixture ineligible(NodeName node) {
    ineligible.add(node);
    return this;
  }

  DatabaseFixture unconfirmed() {
    confirmed = false;
    return this;
  }

  DatabaseFixture withoutSessions() {
    listsReplicas = false;
    return this;
  }

  public DatabaseFixture unowned() {
    owner = "";
    return this;
  }

  /** For the facts of the core. */
  StatusEditor editor() {
    return editor;
  }

  public StatusDocument document() {
    String node =
        "{name:%s,type:normal,self:%s,state:%s,generation:7,silentMillis:420,links:[],witness:%s}";
    List<String> nodes = new ArrayList<>();
    for (NodeName it : MEMBERS) {
      String state = dead.contains(it) ? "dead" : "active";
      nodes.add(node.formatted(it, it.equals(self), state, !dataNodes.contains(it)));
    }
    editor.set("self", self.text()).set("nodes", nodes.toString()).set("addresses", "[]");
    editor.set("groups", "[]").group(owner, group + " " + NAME).set("checks", checks());
    if (owner.equals(self.text())) {
      editor.set("groups.0.state", "running").set("groups.0.claimed", "true");
    }
    return ReplicatedStatus.addTo(editor.document(), List.of(view()), _ -> "10:12:31");
  }

  private String checks() {
    String check =
        "[{name:'%s',good:%s,row:0,fall:1,rise:1,required:true,groups:['%s'],words:''}]"
            .formatted(
                new DatabaseResource("postgresql", "15/main").checkName(), isEligible(self), group);
    return dataNodes.contains(self) ? check : "[]";
  }

  private boolean isEligible(NodeName node) {
    return (node.equals(ALICE) || replica.equals(Optional.of(node)))
        && !ineligible.contains(node)
        && conditions.get(node) != ServerCondition.NEEDS_COPY;
  }

  public ReplicationView view() {
    SortedMap<NodeName, Report> reports = new TreeMap<>();
    conditions.keySet().forEach(it -> reports.put(it, reportOf(it)));
    var record =
        new ReplicationRecord(
            VERSION,
            ALICE,
            "192.0.2.1:5432",
            replica,
            Lineage.of(1, "4711", dataNodes),
            SECURED,
            Voters.of(Map.of(ALICE, 1L, BOB, 1L, CAROL, 1L)),
            1_790_000_000);
    return new ReplicationView(
        new ReplicationSettings(
            NAME,
            self,
            MEMBERS,
            dataNodes,
            readOnly,
            /* alone= */ true,
            Duration.ofSeconds(3),
            Duration.ofSeconds(30),
            /* rewind= */ true,
            /* suspended= */ false),
        Optional.of(record).filter(_ -> !blank.contains(self)),
        confirmed && !blank.contains(self),
        reports,
        incomplete,
        conditions.get(self) == ServerCondition.STREAMING);
  }

  private Report reportOf(NodeName node) {
    List<ReplicaLag> lags =
        dataNodes.stream()
            .filter(it -> listsReplicas && node.equals(ALICE) && !dead.contains(it))
            .filter(it -> conditions.get(it) == ServerCondition.STREAMING)
            .map(it -> new ReplicaLag(it, true, lag, lagMillis))
            .toList();
    return new Report(
        blank.contains(node) ? 2 : 1,
        blank.contains(node) ? Ballot.NONE : new Ballot(5, 1),
        1,
        FLOOR,
        conditions.get(node),
        details.getOrDefault(node, ""),
        Optional.of(isEligible(node)),
        dataNodes.contains(node) && !emptied.contains(node) ? SECURED : LogPosition.NONE,
        lags,
        new ServerReadiness(
            unmet.getOrDefault(node, List.of()),
            checksums.getOrDefault(node, new TreeMap<>()),
            List.of(),
            settings.getOrDefault(node, new TreeMap<>()),
            slots.getOrDefault(node, SlotStatus.NONE),
            node.equals(self) ? unarchivedFiles : OptionalLong.empty()),
        node.equals(ALICE) ? keptLog : KeptLog.NONE,
        node + ":5432");
  }
}
